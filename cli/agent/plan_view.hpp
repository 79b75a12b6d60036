// What a person sees of a plan.
#pragma once

#include <map>
#include <string>

#include "engine/api/messages/plans.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// Who goes where and why, and who stays.
std::string render_plan(const node::Plan& plan, const reports::Style& style);

// What it took beside its forecast, and what became of it; lines with their ends.
std::string render_end(const node::Plan& plan);

// Tells of each move once when it begins and once when it has ended, and what is left whenever that is planned again.
class PlanNews {
 public:
  // Lines, empty when there is nothing new.
  std::string of(const node::Plan& plan, const reports::Style& style);

 private:
  std::map<std::string, std::string> told_;  // state and destination by UUID
  std::size_t planned_again_ = 0;
};

// Whether every guest that was to go has arrived, and none that runs was left out.
bool all_went(const node::Plan& plan);

}  // namespace dwcp::cli
