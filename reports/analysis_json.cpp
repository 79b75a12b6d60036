#include "reports/analysis_json.hpp"

#include <nlohmann/json.hpp>

#include "reports/answer.hpp"

namespace dwcp::reports {

void write_analysis(const Result& result, nlohmann::ordered_json& json) {
  if (const Answer answer = answer_of(result); answer.time > Duration(0))
    json["answer"] = {{"what", answer.what},
                      {"time_s", to_seconds(answer.time)},
                      {"text", answer.text},
                      {"problem", answer.problem},
                      {"limited_by", limits_text(copy_limits(result))}};
  if (!result.assumptions.empty()) json["assumptions"] = result.assumptions;
  for (const PhaseLimit& one : result.limits)
    json["limits"].push_back(
        {{"phase", one.phase}, {"limit", one.limit}, {"time_s", to_seconds(one.time)}, {"where", one.where}});
  for (const Alternative& one : result.alternatives)
    json["alternatives"].push_back({{"kind", one.kind},
                                    {"name", one.name},
                                    {"about", one.about},
                                    {"time_s", to_seconds(one.time)},
                                    {"downtime_s", to_seconds(one.downtime)},
                                    {"bytes_wire", one.wire.value},
                                    {"problem", one.problem}});
}

void write_analysis(const MigrationResult& migration, nlohmann::ordered_json& json) {
  if (migration.waited) json["waited_s"] = to_seconds(*migration.waited);
  for (const auto& [method, with] : migration.qemu)
    json["qemu"][method] = {{"completed", with.completed},
                            {"total_time_s", to_seconds(with.total_time)},
                            {"downtime_s", to_seconds(with.downtime)},
                            {"bytes_wire", with.wire.value}};
}

void read_analysis(const nlohmann::ordered_json& json, Result& result) {
  const auto list = [&](const char* key) { return json.value(key, nlohmann::ordered_json::array()); };
  result.assumptions = json.value("assumptions", result.assumptions);
  for (const auto& one : list("limits"))
    result.limits.push_back({one.at("phase"), one.at("limit"), from_seconds(one.at("time_s")), one.at("where")});
  for (const auto& one : list("alternatives"))
    result.alternatives.push_back({one.at("kind"), one.at("name"), one.at("about"), one.at("problem"),
                                   from_seconds(one.at("time_s")), from_seconds(one.at("downtime_s")),
                                   Bytes(one.at("bytes_wire").get<std::uint64_t>())});
}

void read_analysis(const nlohmann::ordered_json& json, MigrationResult& migration) {
  if (json.contains("waited_s")) migration.waited = from_seconds(json.at("waited_s"));
  if (!json.contains("qemu")) return;
  for (const auto& [method, with] : json.at("qemu").items())
    migration.qemu[method] = {with.at("completed"), from_seconds(with.at("total_time_s")),
                              from_seconds(with.at("downtime_s")), Bytes(with.at("bytes_wire").get<std::uint64_t>())};
}

}  // namespace dwcp::reports
