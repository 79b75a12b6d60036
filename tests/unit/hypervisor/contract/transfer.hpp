// One pre-copy migration between two ports, phase by phase, with the calls that the engine makes.
#pragma once

#include "engine/platform/scope.hpp"
#include "tests/unit/hypervisor/contract/hosts.hpp"
#include "tests/unit/hypervisor/model/pipes.hpp"

namespace dwcp::contract {

enum class Phase {
  none,
  described,
  accepted,  // by the destination
  started,   // at the source; nothing has been read
  copied,    // the first pass is complete
  streamed,  // the guest is paused, and its stream was read to the end
  loaded     // at the destination, paused
};

class Transfer {
 public:
  // `hosts` outlives this.
  Transfer(platform::Platform& platform, const Hosts& hosts, VmId vm, bool staged);

  // Goes through the phases up to `target`. Throws what a port throws.
  Task<void> advance_to(Phase target);
  Task<void> commit();
  Task<void> roll_back();

  // From Phase::started on: sleeps for a moment, withholds the switchover, and throws if the migration has failed.
  Task<migration::OutgoingStatus> poll();
  migration::OutgoingStatus status() const { return outgoing_->status(); }

 private:
  Task<void> enter(Phase phase);
  Task<void> poll_with(Bytes limit);
  Task<void> copy_stream();

  platform::Platform& platform_;
  migration::Hypervisor &source_, &destination_;
  VmId vm_;
  migration::MoveOptions options_;
  Phase phase_ = Phase::none;
  migration::GuestOffer offer_;
  model::PipesBetween pipes_;
  std::unique_ptr<migration::IncomingGuest> incoming_;
  std::unique_ptr<migration::OutgoingGuest> outgoing_;
  bool stream_ended_ = false;
  std::exception_ptr stream_failure_;
  platform::Scope copying_;
};

}  // namespace dwcp::contract
