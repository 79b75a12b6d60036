// dwcp cluster rules: what must hold of where guests are, as it is set, shown and taken back.
#pragma once

#include <string>
#include <vector>

#include "cli/exit_codes.hpp"

namespace dwcp::cli {

struct RuleRequest {
  std::string socket;
  std::vector<std::string> words;  // none: show them; "remove" and a number; else a rule
  bool json = false;
};

ExitCode rules(const RuleRequest& request);

}  // namespace dwcp::cli
