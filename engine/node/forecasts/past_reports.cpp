#include "engine/node/forecasts/past_reports.hpp"

#include "engine/node/messages/report.hpp"

namespace dwcp::node {

std::optional<PastMove> past_move_in(const ClusterMigration& migration) {
  const auto report = fields::try_decode<messages::Report>(migration.report);
  if (!report || report->staging) return {};  // hours of rewritten pages are not typical
  auto shown = shown_by(report->classes.pages, report->bytes_memory);
  if (!shown) return {};
  shown->id = migration.id;
  shown->guest = migration.guest;
  shown->uuid = migration.uuid;
  shown->ended_at = migration.ended_at;
  return shown;
}

}  // namespace dwcp::node
