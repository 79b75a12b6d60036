#include "engine/node/messages/control_report.hpp"

#include "engine/node/messages/report.hpp"

namespace dwcp::node {

std::string staging_of(const ClusterMigration& migration) {
  const auto progress = fields::try_decode<messages::Progress>(migration.progress);
  return progress && progress->staging ? fields::word(progress->staging->state) : "";
}

MoveLeft left_of(const ClusterMigration& migration) {
  constexpr Duration longest = std::chrono::days(7);
  const auto progress = fields::try_decode<messages::Progress>(migration.progress);
  if (!progress) return {};
  MoveLeft left{.silent_for = std::min(longest, progress->silent_for), .sent = progress->bytes_wire};
  if (progress->goodput == BitRate(0) || left.silent_for > Duration(0)) return left;
  const auto seconds_for = [&](Bytes size) {
    return 8 * static_cast<double>(size.value) / static_cast<double>(progress->goodput.value);
  };
  // One that writes more than it sends has no `eta_s`, and takes as long as its present round at least.
  const double memory_s =
      progress->eta > Duration(0) ? to_seconds(*progress->eta) : seconds_for(progress->bytes_remaining);
  const Bytes disks = progress->disk_bytes_total - std::min(progress->disk_bytes_total, progress->disk_bytes_copied);
  left.time = from_seconds(std::min(to_seconds(longest), memory_s + seconds_for(disks)));
  return left;
}

}  // namespace dwcp::node
