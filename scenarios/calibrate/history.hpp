// Past migrations, from the JSON that agents and commands print.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/units.hpp"

namespace dwcp::calibration {

constexpr Bytes history_size_max = MiB(64);
constexpr std::size_t history_records_max = 10'000;
constexpr double payload_share = 0.95;  // of a link's rate, with an MTU of 1500

struct Timing {
  double total_s = 0, downtime_s = 0;
  double transfer_s = 0;  // from the first byte until the guest is paused
};

struct PastMigration {
  std::string vm, from, to, movement;
  Timing measured;
  unsigned source_cores = 0, destination_cores = 0;
  bool tls = true;
  double rate_bps = 0, rtt_s = 0, loss = 0;  // the rate is that of TCP payload
  double downtime_max_s = 0;
  double memory_bytes = 0, disk_bytes = 0;
  double filled = 0;      // the share of memory that is not zero
  double compressed = 1;  // the size of that memory on the wire, as a share
  double dirty_bps = 0, working_set_bytes = 0;
  double changed = 1;  // the share of a page that a write changes
};

struct HistoryFile {
  std::string name, bytes;
};

struct HistoryOptions {
  std::vector<std::string> hosts;  // if not empty, both hosts of a migration must be among them
  std::optional<unsigned> cores;
  std::optional<BitRate> port_rate;
  std::size_t last = 24;
};

struct History {
  std::vector<PastMigration> migrations;  // oldest first
  std::vector<std::string> notes;
};

// Throws Error(bad_value) for a file that holds no history.
History read_history(const std::vector<HistoryFile>& files, const HistoryOptions& options);

}  // namespace dwcp::calibration
