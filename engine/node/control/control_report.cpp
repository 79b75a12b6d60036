#include "engine/node/control/control_report.hpp"

#include <nlohmann/json.hpp>

namespace dwcp::node {

std::optional<PastMove> past_move_in(const ClusterMigration& migration) {
  const auto json = nlohmann::json::parse(migration.report, nullptr, false);
  if (!json.is_object() || !json.contains("classes") || !json["classes"].is_object()) return {};
  if (json.contains("staging") && json["staging"].is_object()) return {};  // hours of rewritten pages are not typical
  hde::ClassStats classes;
  for (std::size_t i = 0; i < hde::page_class_count; ++i) {
    const auto page_class = static_cast<hde::PageClass>(i);
    const auto one = json["classes"].find(std::string(hde::to_string(page_class)));
    if (one == json["classes"].end() || !one->is_object()) continue;
    const auto bytes = [&](const char* key) {
      const auto found = one->find(key);
      return Bytes(found != one->end() && found->is_number_unsigned() ? found->template get<std::uint64_t>() : 0);
    };
    classes[page_class].in = bytes("bytes_in");
    classes[page_class].out = bytes("bytes_out");
  }
  const auto memory = json.find("bytes_memory");
  const bool has_memory = memory != json.end() && memory->is_number_unsigned();
  auto shown = shown_by(classes, Bytes(has_memory ? memory->get<std::uint64_t>() : 0));
  if (!shown) return {};
  shown->id = migration.id;
  shown->guest = migration.guest;
  shown->uuid = migration.uuid;
  shown->ended_at = migration.ended_at;
  return shown;
}

std::string staging_of(const ClusterMigration& migration) {
  const auto json = nlohmann::json::parse(migration.progress, nullptr, false);
  const nlohmann::json::json_pointer state("/staging/state");
  return json.is_object() && json.contains(state) && json[state].is_string() ? json[state].get<std::string>() : "";
}

MoveLeft left_of(const ClusterMigration& migration) {
  constexpr double longest_s = 7 * 24 * 3600, most_bytes = 1e18;
  const auto json = nlohmann::json::parse(migration.progress, nullptr, false);
  if (!json.is_object()) return {};
  const auto number = [&](const char* key) {
    const auto found = json.find(key);
    return found != json.end() && found->is_number() ? std::max(0.0, found->template get<double>()) : 0;
  };
  MoveLeft left{.silent_for = from_seconds(std::min(longest_s, number("silent_for_s"))),
                .sent = Bytes(static_cast<std::uint64_t>(std::min(most_bytes, number("bytes_wire"))))};
  const double rate = number("goodput_bps");
  if (rate == 0 || left.silent_for > Duration(0)) return left;
  // One that writes more than it sends has no `eta_s`, and takes as long as its present round at least.
  const double memory_s = number("eta_s") > 0 ? number("eta_s") : 8 * number("bytes_remaining") / rate;
  const double disks = std::max(0.0, number("disk_bytes_total") - number("disk_bytes_copied"));
  left.time = from_seconds(std::min(longest_s, memory_s + 8 * disks / rate));
  return left;
}

}  // namespace dwcp::node
