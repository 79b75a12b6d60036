// The parts of a run's summary that explain it. Each is whole lines after an empty one, or nothing.
#pragma once

#include "reports/result.hpp"
#include "reports/text.hpp"

namespace dwcp::reports {

// The answer, its limit, the guests that exceeded their downtime limit, and the alternatives.
std::string render_answer(const Result& result, const Style& style);
std::string render_limits(const Result& result, const Style& style);
std::string render_assumptions(const Result& result, const Style& style);

}  // namespace dwcp::reports
