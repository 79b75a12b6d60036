#include "hypervisor/libvirt/replication/tool.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <list>

#include "engine/base/error.hpp"
#include "engine/platform/native/child_process.hpp"

namespace dwcp::libvirt::replicas {

Tool::Tool(std::vector<std::string> command, const std::vector<std::string>& passphrases,
           const std::vector<std::string>& launcher)
    : name_(command.front()), errors_(::memfd_create("errors", MFD_CLOEXEC), "starting " + name_) {
  constexpr int first_secret = 3;
  const int first_unused = first_secret + static_cast<int>(passphrases.size());
  const auto first_option = name_ == "qemu-img" ? 2 : 1;
  std::list<Descriptor> secrets;
  for (const std::string& passphrase : passphrases) {
    const std::string object = "--object=secret,id=key" + std::to_string(secrets.size()) + ",file=/proc/self/fd/" +
                               std::to_string(first_secret + std::ssize(secrets));
    if (!passphrase.empty()) command.insert(command.begin() + first_option, object);
    const Descriptor memory(::memfd_create("secret", MFD_CLOEXEC), "starting " + name_);
    memory.write(passphrase);
    secrets.emplace_back(::fcntl(memory.get(), F_DUPFD_CLOEXEC, first_unused), "starting " + name_);
  }
  command.insert(command.begin(), {"setpriv", "--pdeathsig", "KILL"});
  command.insert(command.begin(), launcher.begin(), launcher.end());  // a change of user would clear that signal
  using platform::native::Launch;
  Launch launch{std::move(command), {{STDOUT_FILENO, Launch::null_device}, {STDERR_FILENO, errors_.get()}}};
  int next = first_secret;
  for (const Descriptor& secret : secrets) launch.descriptors[next++] = secret.get();
  try {
    pid_ = platform::native::start_program(std::move(launch));
  } catch (const Error& error) {
    throw Error(Errc::storage_failed, "starting " + name_ + " with setpriv (package util-linux): " + error.detail());
  }
}

Tool::~Tool() {
  if (status_) return;
  ::kill(pid_, SIGKILL);
  TEMP_FAILURE_RETRY(::waitpid(pid_, nullptr, 0));
}

bool Tool::has_exited() {
  if (int status = -1; !status_ && ::waitpid(pid_, &status, WNOHANG) != 0) status_ = status;
  return status_.has_value();
}

void Tool::wait() {
  if (int status = -1; !status_) {
    TEMP_FAILURE_RETRY(::waitpid(pid_, &status, 0));
    status_ = status;
  }
  if (*status_ == 0) return;
  std::array<char, 1024> buffer{};
  std::string message = ::pread(errors_.get(), buffer.data(), buffer.size() - 1, 0) > 0
                            ? buffer.data()
                            : name_ + " ended with status " + std::to_string(*status_);
  std::ranges::replace(message, '\n', ' ');
  message.resize(message.find_last_not_of(' ') + 1);
  if (message.starts_with("setpriv: failed to execute")) message += "; install the package qemu-utils";
  throw Error(message.contains("No space left") ? Errc::storage_full : Errc::storage_failed, message);
}

}  // namespace dwcp::libvirt::replicas
