// Starts other programs. Blocking.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <vector>

namespace dwcp::platform::native {

struct Launch {
  static constexpr int null_device = -1;

  std::vector<std::string> command;  // a program without a slash is looked up in PATH
  // The child's descriptors by their number, in addition to the first three. It inherits no others.
  std::map<int, int> descriptors = {};
  std::map<std::string, std::string> variables = {};  // added to the environment
  bool own_group = false;                             // so that all that it starts can be killed with it
};

// The child has no blocked or ignored signals. Throws Error(not_found) with the reason if it cannot be started.
pid_t start_program(Launch launch);

struct ProgramResult {
  int status = -1;  // as waitpid() reports it
  std::string output;
};
// Runs it to its end, and returns what it wrote to the descriptor `captured`. Throws as start_program().
ProgramResult run_program(Launch launch, int captured);

// Replaces this process. Throws Error(not_found) if that fails.
[[noreturn]] void exec_program(const std::string& program, std::vector<std::string> arguments);

}  // namespace dwcp::platform::native
