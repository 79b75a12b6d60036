// virDomainMigrate3, which blocks for as long as a migration lasts, and what it is told.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "engine/migration/hypervisor.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/paths.hpp"

namespace dwcp::libvirt {

// How QEMU's auto-converge takes processor time from a guest that writes too fast: `first`, in percent, and `more` each
// time that two rounds gained nothing. It stops at 99 % only: libvirt offers no other limit. So a smaller one is where
// it begins, and what it adds is the least that QEMU takes.
struct ThrottleSteps {
  int first = 0, more = 0;  // 0: QEMU's own
};
ThrottleSteps throttle_steps(unsigned limit);

struct MigrationTerms {
  unsigned flags = 0;
  std::vector<std::pair<std::string, std::string>> texts;
  std::vector<std::pair<std::string, int>> numbers;
};
// `disks`: the targets of those that travel ("vda").
MigrationTerms terms_of(const migration::MoveOptions& options, const std::vector<std::string>& disks,
                        const Paths& paths);
void use_direct_path(MigrationTerms& terms, const platform::Endpoint& to);
// `link`: 0 if unknown.
unsigned multifd_channels(BitRate link, unsigned cpus = std::thread::hardware_concurrency());

// On a thread of its own. That thread goes down with the process when it still waits for the destination's word:
// nothing else may end its wait, because its libvirt would then let the guest run here.
class MigrationCall {
 public:
  // `on_end` is called on `control`, unless this object is gone by then.
  MigrationCall(Executor control, std::function<void()> on_end);
  ~MigrationCall();
  MigrationCall(const MigrationCall&) = delete;
  MigrationCall& operator=(const MigrationCall&) = delete;

  // Of the guest `vm` of the daemon `here`, to the daemon `there`. Once.
  void start(std::string here, std::string there, VmId vm, MigrationTerms terms);

  bool ended() const { return result_->ended; }
  // Empty: the guest is at the destination.
  const std::string& failure() const { return result_->failure; }
  // It failed because a client has aborted its job.
  bool was_aborted() const { return result_->was_aborted; }

 private:
  struct Result {
    bool ended = false;
    std::string failure;
    std::function<void()> on_end;
    bool was_aborted = false;
  };
  Executor control_;
  std::shared_ptr<Result> result_;
  std::thread thread_;
};

}  // namespace dwcp::libvirt
