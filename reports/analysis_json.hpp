// The keys of result.json that explain a run: answer, assumptions, limits and alternatives.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "reports/result.hpp"

namespace dwcp::reports {

void write_analysis(const Result& result, nlohmann::ordered_json& json);
void write_analysis(const MigrationResult& migration, nlohmann::ordered_json& json);
// These throw nlohmann's exceptions.
void read_analysis(const nlohmann::ordered_json& json, Result& result);
void read_analysis(const nlohmann::ordered_json& json, MigrationResult& migration);

}  // namespace dwcp::reports
