#include "engine/node/control_report.hpp"

#include <nlohmann/json.hpp>

namespace dwcp::node {

std::optional<PastMove> past_move_in(const ClusterMigration& migration) {
  const auto json = nlohmann::json::parse(migration.report, nullptr, false);
  if (!json.is_object() || !json.contains("classes") || !json["classes"].is_object()) return {};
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

}  // namespace dwcp::node
