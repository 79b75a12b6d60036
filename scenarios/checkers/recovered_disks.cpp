#include "scenarios/checkers/recovered_disks.hpp"

#include <algorithm>

namespace dwcp::scenarios {

std::optional<Duration> RecoveredDisks::on_recovery(Duration now, const Recovery& recovery) {
  const std::vector<DiskState>& states = states_[recovery.vm];
  const std::string subject = "VM '" + recovery.vm + "': " + recovery.what;
  const auto match = std::ranges::find(states.rbegin(), states.rend(), recovery.digest, &DiskState::digest);
  if (match == states.rend()) {
    if (!stale_states_[recovery.vm].contains(recovery.digest))
      violated(now, subject + " has disks that the source never had at one instant");
    return {};
  }
  if (recovery.not_before &&
      std::ranges::find(states.rbegin(), match, *recovery.not_before, &DiskState::digest) != match)
    violated(now, subject + " has an older recovery point than the newest intact one");
  if (match == states.rbegin()) return Duration(0);
  const Duration first_missing = match.base()->from, loss = std::max(Duration(0), recovery.as_of - first_missing);
  if (first_missing < recovery.reported)
    violated(now, subject + " lacks a write made at " + dwcp::to_string(first_missing) +
                      ", but reports a recovery point at " + dwcp::to_string(recovery.reported));
  if (recovery.max_data_loss > Duration(0) && loss > recovery.max_data_loss)
    violated(now, subject + " lost " + dwcp::to_string(loss) + " of writes; max_data_loss is " +
                      dwcp::to_string(recovery.max_data_loss));
  return loss;
}

}  // namespace dwcp::scenarios
