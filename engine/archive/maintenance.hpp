// An operator's check or pruning of the archives in a bucket. Both are safe beside a writer.
#pragma once

#include "engine/archive/prune.hpp"

namespace dwcp::archive {

struct MaintenanceRequest {
  enum class Action : std::uint8_t { check, prune };
  Action action = Action::check;
  std::string guest = {};             // name or UUID; empty: all
  bool quick = false;                 // a check downloads no disk data
  std::optional<Duration> keep = {};  // counted back from the newest point; none: no listed point expires
  bool dry_run = false, delete_unreadable = false;
  friend bool operator==(const MaintenanceRequest&, const MaintenanceRequest&) = default;
};

struct DamagedPoint {
  Sequence sequence = 0;
  std::optional<WallTime> time;
  std::string problem;
};

struct GuestReport {
  std::string uuid;
  VmId vm = {};
  std::size_t points = 0;  // that passed the check, or that remain listed
  std::vector<DamagedPoint> damaged = {};
  bool newest_damaged = false;
  PruneResult pruned = {};
  std::vector<std::string> notes = {};
  std::string problem = {};  // why the work on this guest is incomplete

  bool is_well() const { return damaged.empty() && problem.empty(); }
};

struct MaintenanceReport {
  std::vector<GuestReport> guests;  // those that are done
  std::size_t points_done = 0, points_total = 0;
  Bytes downloaded{0};
  std::vector<std::string> notes;
};

// Fills `report` as it goes. Throws Error only if the bucket or the guest cannot be opened.
Task<void> run_maintenance(Client client, MaintenanceRequest request, MaintenanceReport& report);

}  // namespace dwcp::archive
