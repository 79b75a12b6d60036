// Relays an outgoing migration's calls from libvirt's client to the source's daemon, and inserts its own.
//
// It fences the guest (daemon/hand_over_fence.hpp) once Perform3 has succeeded, before the hand-over can be committed.
//
// It also keeps libvirt from resuming a staged guest that its operator has paused. libvirt records in Begin3 whether
// the guest runs. When the migration fails, it resumes a guest that ran then, whoever has paused it since
// (qemuMigrationSrcRestoreDomainState). A cancelling Confirm3 erases that record, and Perform3 can start a job of its
// own, as it does for clients without change protection. The guest is unprotected for the moment between the two jobs,
// so the caller must verify that its devices have not changed. A staged migration that fails before Perform3 is ended
// by closing the connection, which libvirt treats as an abort without a resume.
#pragma once

#include <functional>

#include "engine/platform/event.hpp"
#include "hypervisor/libvirt/host/tripwire.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

class SourceRelay {
 public:
  struct Hooks {
    // Only for a staged guest. Runs while the job of Begin3 still protects the guest.
    std::function<Task<void>()> before_own_job;
    // Asked when Perform3 has succeeded. 0: no fence.
    std::function<Task<pid_t>()> process_to_fence;
    // The migration continues without a fence.
    std::function<void(const std::string& reason)> on_fence_refused;
    // Before the client hears of it, and so before the destination does.
    std::function<void(const RpcAnswer& answer)> on_perform_failed;
    // Required with `before_own_job`. Runs when the job of Begin3 has ended, which resumes a paused guest.
    std::function<Task<void>()> after_begin_job = nullptr;
  };
  SourceRelay(platform::Platform& platform, std::shared_ptr<Socket> client, std::shared_ptr<Socket> daemon,
              Hooks hooks);

  // Returns when either side has closed its connection, and closes both. Only the client ends a fence: by a cancelling
  // Confirm3, or by closing first. Throws Error(hypervisor_failed) if the daemon refuses the inserted Confirm3, which
  // fails the migration.
  Task<void> run();

 private:
  Task<void> carry_calls();
  Task<void> carry_calls_until_end();
  Task<void> carry_replies();
  Task<void> take_reply(ByteVector reply);
  Task<void> end_begin_job();
  Task<void> fence();
  Task<void> associate(const char* group, int descriptor);
  void disarm();

  // Inserted calls have the serial number of Perform3.
  enum class Awaited : std::uint8_t { nothing, cancellation, perform, fence };

  platform::Platform& platform_;
  std::shared_ptr<Socket> client_, daemon_;
  Hooks hooks_;
  platform::Event answered_;
  ByteVector perform_;
  Awaited awaited_ = Awaited::nothing;
  std::unique_ptr<Tripwire> tripwire_;
};

}  // namespace dwcp::libvirt
