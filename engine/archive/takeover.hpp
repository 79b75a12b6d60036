// An operator's decision that this host writes an archive from now on.
#pragma once

#include "engine/archive/heartbeat.hpp"

namespace dwcp::archive {

struct Takeover {
  WriterId writer;
  // This cluster replicates the guest to the bucket already, so points that name no writer are its own.
  bool has_policy = false;
  // What the caller has seen when it watched the previous writer fall silent. Without that, a recent heartbeat of
  // another cluster refuses the takeover.
  std::optional<Activity> watched = {};
};

// Makes all other writers stale. Returns a warning if agents of dwcp 0.3.0, which know no claims, could not be locked
// out. Throws Error(ownership_conflict) if another writer is active, or was faster.
Task<std::string> take_over(const Repository& repository, Takeover takeover);

}  // namespace dwcp::archive
