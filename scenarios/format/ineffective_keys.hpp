// Keys that are valid but change nothing in the scenario in which they stand.
#pragma once

#include "config/document.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

// One warning per key, with the reason and the remedy. `scenario` must be valid, and read from `document`.
std::vector<Problem> ineffective_keys(const Scenario& scenario, const Document& document);

}  // namespace dwcp::scenarios
