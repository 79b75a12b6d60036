#include "engine/platform/native/child_process.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstring>

#include "engine/base/error.hpp"

namespace dwcp::platform::native {
namespace {

std::vector<std::string> environment_with(const std::map<std::string, std::string>& variables) {
  std::vector<std::string> entries;
  for (char** entry = environ; *entry; ++entry)
    if (!variables.contains(std::string(*entry, std::strcspn(*entry, "=")))) entries.emplace_back(*entry);
  for (const auto& [name, value] : variables) entries.push_back(name + "=" + value);
  return entries;
}

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) pointers[i] = words[i].data();
  return pointers;
}

[[noreturn]] void cannot_run(const std::string& program, int error) {
  throw Error(Errc::not_found, "'" + program + "' cannot be run: " + std::strerror(error));
}

}  // namespace

pid_t start_program(Launch launch) {
  std::vector<std::string> environment = environment_with(launch.variables);
  const std::vector<char*> argv = pointers_to(launch.command), envp = pointers_to(environment);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int first_unused = STDERR_FILENO + 1;
  for (const auto& [number, source] : launch.descriptors) {
    if (source == Launch::null_device)
      posix_spawn_file_actions_addopen(&actions, number, "/dev/null", O_RDWR, 0);
    else
      posix_spawn_file_actions_adddup2(&actions, source, number);
    first_unused = std::max(first_unused, number + 1);
  }
  posix_spawn_file_actions_addclosefrom_np(&actions, first_unused);  // Asio's sockets lack CLOEXEC
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t all, none;
  sigfillset(&all);
  sigemptyset(&none);
  posix_spawnattr_setsigdefault(&attributes, &all);
  posix_spawnattr_setsigmask(&attributes, &none);
  constexpr short clean_signals = POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK;
  posix_spawnattr_setflags(&attributes, launch.own_group ? clean_signals | POSIX_SPAWN_SETPGROUP : clean_signals);
  pid_t pid = -1;
  const int error = ::posix_spawnp(&pid, argv.front(), &actions, &attributes, argv.data(), envp.data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) cannot_run(launch.command.front(), error);
  return pid;
}

ProgramResult run_program(Launch launch, int captured) {
  constexpr std::size_t output_max = 1 << 20;
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) cannot_run(launch.command.front(), errno);
  launch.descriptors[captured] = pipe[1];
  pid_t pid = -1;
  try {
    pid = start_program(std::move(launch));
  } catch (const Error&) {
    for (const int end : pipe) ::close(end);
    throw;
  }
  ::close(pipe[1]);
  ProgramResult result;
  std::array<char, 4096> buffer{};
  for (ssize_t count = 0; (count = TEMP_FAILURE_RETRY(::read(pipe[0], buffer.data(), buffer.size()))) > 0;)
    if (result.output.size() < output_max) result.output.append(buffer.data(), static_cast<std::size_t>(count));
  ::close(pipe[0]);
  TEMP_FAILURE_RETRY(::waitpid(pid, &result.status, 0));
  return result;
}

void exec_program(const std::string& program, std::vector<std::string> arguments) {
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);  // a mask outlives exec
  ::execvp(program.c_str(), pointers_to(arguments).data());
  cannot_run(program, errno);
}

}  // namespace dwcp::platform::native
