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

std::vector<PastMove> PastReports::read_new(std::span<const ClusterMigration> migrations) {
  if (parsed_.size() >= capacity_ + migrations.size()) parsed_.clear();
  std::vector<PastMove> moves;
  for (const ClusterMigration& migration : migrations) {
    if (migration.report.empty()) continue;
    if (!parsed_.insert(migration.id + ' ' + migration.ended_at).second) continue;
    if (auto shown = past_move_in(migration)) moves.push_back(std::move(*shown));
  }
  return moves;
}

}  // namespace dwcp::node
