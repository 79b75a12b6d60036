// The operator's program that switches a lost host off, run as fence-agents are: parameters on standard input, and exit
// status 0 when the host is off.
#pragma once

#include "agent/config.hpp"
#include "engine/node/state/config.hpp"

namespace dwcp::agent {

// What cannot work, beginning with the key's place: ".program: ..."; empty: nothing is seen.
std::string fence_objection(const FenceSection& wanted);

// The lines that the program reads. Later ones count where a key comes twice.
std::string fence_input(const FenceSection& wanted, const std::string& host, const std::string& action = "off");

// Whether the program is known to take its action from standard input. Any other might power a host off when it is
// only asked for the status.
bool is_standard_fence_agent(const FenceSection& wanted);

node::FenceConfig fence_by(const FenceSection& wanted);

}  // namespace dwcp::agent
