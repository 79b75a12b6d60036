// The result of dwcp capacity, for people and for programs.
#pragma once

#include "reports/text.hpp"
#include "scenarios/capacity/capacity.hpp"

namespace dwcp::capacity {

// One sentence: "All 20 hosts can be drained, the slowest in 46.0 s".
std::string capacity_answer(const Capacity& capacity);
// What the answer rests on that no source has given; empty: nothing that decides it.
std::string capacity_caveat(const Capacity& capacity);
std::string capacity_text(const Capacity& capacity, const reports::Style& style);
// Also the data of the HTML report.
std::string capacity_json(const Capacity& capacity);

}  // namespace dwcp::capacity
