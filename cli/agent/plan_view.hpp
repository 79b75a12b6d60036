// What a person sees of a plan. From the API's JSON, of which unknown fields are passed over.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "reports/text.hpp"

namespace dwcp::cli {

// Who goes where and why, and who stays.
std::string render_plan(const nlohmann::ordered_json& plan, const reports::Style& style);

// What it took beside its forecast, and what became of it; lines with their ends.
std::string render_end(const nlohmann::ordered_json& plan);

// Tells of each move once when it begins and once when it has ended, and what is left whenever that is planned again.
class PlanNews {
 public:
  // Lines, empty when there is nothing new.
  std::string of(const nlohmann::ordered_json& plan, const reports::Style& style);

 private:
  std::map<std::string, std::string> told_;  // state and destination by UUID
  std::size_t planned_again_ = 0;
};

// Whether every guest that was to go has arrived, and none that runs was left out.
bool all_went(const nlohmann::ordered_json& plan);

}  // namespace dwcp::cli
