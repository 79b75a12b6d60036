// Who may write an archive. Each new writer creates a claim with the next epoch, which makes all earlier ones stale.
#pragma once

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

// The highest epoch of a stored claim, or `known` if that is higher.
Task<Sequence> newest_epoch(const Repository& repository, Sequence known);
// The claim that holds the archive. `known`, from a point or from memory, stands in if its object is lost.
// None if that claim cannot be read.
Task<std::optional<WriterClaim>> read_claim(const Repository& repository, WriterClaim known);
// Returns false if another writer has taken the epoch.
Task<bool> create_claim(const Repository& repository, WriterClaim claim);

// Stores a claim again if its object is lost.
Task<void> restore_claim(const Repository& repository, WriterClaim claim);

// A writer's view of the claims. The tasks throw Error(refused) if the writer is stale.
class Fence {
 public:
  using Identity = std::function<WriterId()>;
  Fence(const Repository& repository, VmId vm, Identity identity)
      : repository_(repository), vm_(std::move(vm)), identity_(std::move(identity)) {}

  // Writes nothing. `known` is the claim of the newest point.
  Task<void> check(WriterClaim known);
  // The same with one small request, unless the claim is unknown or has changed. It may overlap the other calls.
  Task<void> poll();
  // After check(): claims the archive unless this writer holds it.
  Task<void> acquire();
  // Checks, and returns this host's claim. Throws Error(ownership_conflict) if it must acquire one first.
  Task<WriterClaim> confirm();

  const WriterClaim& claim() const { return claim_; }
  // Empty unless the last check has found this writer stale.
  const std::string& stale_reason() const { return stale_reason_; }

 private:
  const Repository& repository_;
  const VmId vm_;
  const Identity identity_;
  WriterClaim claim_;
  std::string stale_reason_;
};

}  // namespace dwcp::archive
