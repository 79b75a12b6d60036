#include "hypervisor/libvirt/image_file.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>

#include "engine/base/error.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::size_t words_max = 400;  // of what qemu-img says

// Runs it and returns its status; `said` is what it wrote to its standard error.
int run_command(const char* const* command, std::string& said) {
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return -1;
  const pid_t child = fork();
  if (child == 0) {
    dup2(pipe[1], STDERR_FILENO);
    execvp(command[0], const_cast<char* const*>(command));
    _exit(127);
  }
  ::close(pipe[1]);
  std::array<char, 256> buffer{};
  for (ssize_t count; child > 0 && (count = ::read(pipe[0], buffer.data(), buffer.size())) > 0;)
    if (said.size() < words_max) said.append(buffer.data(), static_cast<std::size_t>(count));
  ::close(pipe[0]);
  int status = -1;
  if (child < 0 || waitpid(child, &status, 0) != child) return -1;
  said.resize(std::min(said.find_last_not_of('\n') + 1, words_max));
  return status;
}

}  // namespace

bool can_make(const std::string& format) { return format == "raw" || format == "qcow2"; }

void make_image(const Disk& disk) {
  const std::string size = std::to_string(disk.capacity.value);
  const std::array command{"qemu-img",          "create",          "-q",         "-f",
                           disk.format.c_str(), disk.path.c_str(), size.c_str(), static_cast<const char*>(nullptr)};
  std::string said;
  if (const int status = run_command(command.data(), said); status != 0)
    throw Error(Errc::refused, "disk " + disk.target + " (" + disk.path +
                                   ") is missing, and qemu-img could not create it" +
                                   (said.empty() ? "" : ": " + said));
}

}  // namespace dwcp::libvirt
