// What a finished migration's report tells of its guest's memory, also if another host wrote it.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "engine/node/forecasts/past_moves.hpp"
#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

// Nothing if it encoded no memory, or has no valid report.
std::optional<PastMove> past_move_in(const ClusterMigration& migration);

// Parses each report once. Every merge of the cluster's state lists the same ended migrations again, and parsing them
// all would stall the control thread, which also drives running migrations.
class PastReports {
 public:
  // Starts over once it remembers `capacity` more migrations than a call lists, so a list of any length fits.
  explicit PastReports(std::size_t capacity = 65'536) : capacity_(capacity) {}

  // What the reports show that no earlier call has parsed.
  std::vector<PastMove> read_new(std::span<const ClusterMigration> migrations);

 private:
  std::size_t capacity_;
  std::unordered_set<std::string> parsed_;  // by ID and end time
};

}  // namespace dwcp::node
