// The commands are a front end of the agent library, and use its names unqualified.
#pragma once

namespace dwcp::agent {}

namespace dwcp::cli {
using namespace dwcp::agent;
}  // namespace dwcp::cli
