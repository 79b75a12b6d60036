// Keeps libvirt from resuming a staged guest that its operator has paused.
//
// libvirt records in Begin3 whether the guest runs. When the migration fails, it resumes a guest that ran then, whoever
// has paused it since (qemuMigrationSrcRestoreDomainState). A cancelling Confirm3 erases that record, and Perform3 can
// start a job of its own, as it does for clients without change protection. This relay, between libvirt's client and
// the source's daemon, inserts that Confirm3. The guest is unprotected for the moment between the two jobs, so the
// caller must verify that its devices have not changed. A migration that fails before Perform3 is ended by closing the
// connection, which libvirt treats as an abort without a resume.
#pragma once

#include <functional>

#include "engine/platform/event.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

class SourceRelay {
 public:
  // `before_perform` runs while the job of Begin3 still protects the guest.
  SourceRelay(platform::Platform& platform, std::shared_ptr<Socket> client, std::shared_ptr<Socket> daemon,
              std::function<Task<void>()> before_perform);

  // Returns when either side has closed its connection, and closes both. Throws Error(hypervisor_failed) if the daemon
  // refuses the Confirm3, which fails the migration.
  Task<void> run();

 private:
  Task<void> carry_calls();
  Task<void> carry_calls_until_end();
  Task<void> carry_replies();
  Task<void> end_begin_job(ByteVector perform);

  platform::Platform& platform_;
  std::shared_ptr<Socket> client_, daemon_;
  std::function<Task<void>()> before_perform_;
  platform::Event answered_;
  std::optional<std::uint32_t> inserted_serial_;  // of the call whose reply is awaited
};

}  // namespace dwcp::libvirt
