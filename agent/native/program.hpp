// Runs an operator's program: a fence agent or a hook.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "engine/base/units.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::agent {

struct Program {
  std::string path;
  std::vector<std::string> arguments = {};
  std::map<std::string, std::string> variables = {};  // added to the agent's environment
  std::function<std::string()> input = {};            // may block; the result must fit into a pipe
  Duration timeout{0};
  int also_succeeds_with = 0;  // an exit status
};

// Cancellation kills it. Throws Error, with the end of its output, unless it succeeds in time.
Task<void> run_program(Program program);

}  // namespace dwcp::agent
