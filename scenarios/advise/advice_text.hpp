// What dwcp advise prints.
#pragma once

#include "reports/text.hpp"
#include "scenarios/advise/advice.hpp"

namespace dwcp::advice {

std::string advice_text(const Advice& advice, const reports::Style& style);
std::string advice_json(const Advice& advice);

}  // namespace dwcp::advice
