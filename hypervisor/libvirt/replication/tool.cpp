#include "hypervisor/libvirt/replication/tool.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <list>

#include "engine/base/error.hpp"

namespace dwcp::libvirt::replicas {

Tool::Tool(std::vector<std::string> command, const std::vector<std::string>& passphrases)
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
  std::vector<char*> arguments(command.size() + 1);
  std::ranges::transform(command, arguments.begin(), [](std::string& word) { return word.data(); });

  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, errors_.get(), STDERR_FILENO);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  int next = first_secret;
  for (const Descriptor& secret : secrets) posix_spawn_file_actions_adddup2(&actions, secret.get(), next++);
  posix_spawn_file_actions_addclosefrom_np(&actions, first_unused);
  const int error = ::posix_spawnp(&pid_, arguments.front(), &actions, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) throw_io_error("starting " + name_ + " with setpriv (package util-linux)", error);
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
  throw Error(message.find("No space left") == std::string::npos ? Errc::storage_failed : Errc::storage_full, message);
}

}  // namespace dwcp::libvirt::replicas
