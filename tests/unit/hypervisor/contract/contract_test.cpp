// What the engine relies on in every implementation of the Hypervisor port.
#include <gmock/gmock.h>

#include <deque>

#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/hypervisor/contract/transfer.hpp"

namespace dwcp::contract {
namespace {

class HypervisorContract : public platform::native::NativeTest {
 protected:
  // Less than the 30 s after which libvirt gives up on a job lock, so a call that waits for one times out here.
  static constexpr Duration call_timeout = std::chrono::seconds(20);

  Host& source() const { return *hosts_.source; }
  Host& destination() const { return *hosts_.destination; }
  Transfer& transfer(const VmId& vm, bool staged) { return transfers_.emplace_back(platform_, hosts_, vm, staged); }

  // Starts the guest, and returns when its first pass is complete.
  Task<Transfer*> stage(VmId vm) {
    co_await source().start(vm);
    Transfer& staged = transfer(vm, true);
    co_await staged.advance_to(Phase::copied);
    co_return &staged;
  }

  // Likewise, and returns when the port has noticed the operator's `virsh suspend`.
  Task<Transfer*> stage_and_suspend(VmId vm) {
    Transfer* staged = co_await stage(vm);
    co_await source().suspend(vm);
    while (!staged->status().held) co_await staged->poll();
    co_return staged;
  }

  // Throughout the observation period.
  Task<void> expect_states(VmId vm, State at_source, State at_destination) {
    const TimePoint end = platform_.now() + hosts_.observation;
    do {
      const State here = co_await source().state(vm);
      const State there = co_await destination().state(vm);
      EXPECT_EQ(here, at_source) << vm.text << " at the source";
      EXPECT_EQ(there, at_destination) << vm.text << " at the destination";
      co_await platform::sleep_for(platform_, hosts_.observation / 10);
    } while (platform_.now() < end && !HasFailure());
  }

  template <class T>
  Task<T> promptly(const char* call, Task<T> task) {
    return platform::with_deadline(platform_, call_timeout, call, std::move(task));
  }

  // The queries about a running guest with a disk. Returns its offer.
  Task<migration::GuestOffer> query(migration::Hypervisor& port, VmId vm) {
    const migration::MoveOptions with_disks{.copy_disks = true};
    const std::vector<VmId> listed = co_await promptly("list", port.list());
    EXPECT_THAT(listed, ::testing::Contains(vm));
    const migration::GuestInfo found = co_await promptly("find", port.find(vm));
    EXPECT_EQ(found.state, migration::GuestState::running);
    const std::vector<migration::HeldDisk> disks = co_await promptly("disks", port.disks(vm));
    EXPECT_EQ(disks.size(), 1U);
    migration::GuestOffer offer = co_await promptly("describe", port.describe(vm, with_disks));
    EXPECT_EQ(offer.guest.uuid, found.uuid);
    co_return offer;
  }

  // While `first` is in this phase, both hosts answer for their other guests, and `second` migrates.
  Task<void> expect_no_waiting(Phase phase) {
    co_await source().start(source_local);
    co_await source().start(second);
    co_await destination().start(destination_local);
    Transfer* staged = co_await stage(first);
    co_await staged->advance_to(phase);

    co_await query(destination().port(), destination_local);
    const migration::GuestOffer offer = co_await query(source().port(), source_local);
    co_await promptly("check_incoming", destination().port().check_incoming(source_local, offer));
    Transfer& other = transfer(second, false);
    co_await promptly("describe and start_incoming", other.advance_to(Phase::accepted));
    co_await other.commit();
    co_await expect_states(second, State::undefined, State::running);

    co_await staged->commit();
    co_await expect_states(first, State::undefined, State::running);
  }

  Task<void> expect_rollback_after(Phase phase) {
    co_await source().start(first);
    Transfer& aborted = transfer(first, false);
    co_await aborted.advance_to(phase);
    co_await aborted.roll_back();
    co_await expect_states(first, State::running, State::undefined);
    // Nothing is left in the way of another attempt.
    co_await transfer(first, false).commit();
    co_await expect_states(first, State::undefined, State::running);
  }

  Hosts hosts_ = make_hosts(platform_);

 private:
  std::deque<Transfer> transfers_;
};

TEST_F(HypervisorContract, NoGuestWaitsForAStagedGuest) {
  run([this] { return expect_no_waiting(Phase::copied); });
}

TEST_F(HypervisorContract, NoGuestWaitsForAGuestThatAwaitsItsCommit) {
  run([this] { return expect_no_waiting(Phase::loaded); });
}

TEST_F(HypervisorContract, QueriesOfAStagedGuestDoNotWaitForItsJob) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage(first);
    const migration::GuestInfo found = co_await promptly("find", source().port().find(first));
    EXPECT_EQ(found.state, migration::GuestState::running);
    co_await promptly("disks", source().port().disks(first));
    const auto writes = co_await promptly("writes", source().port().writes(first, hosts_.observation));
    EXPECT_FALSE(writes);
    co_await promptly("find at the destination", destination().port().find(first));
    co_await staged->commit();
  });
}

TEST_F(HypervisorContract, StagedGuestRunsUntilTheSwitchoverIsAllowed) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage(first);
    for (const TimePoint end = platform_.now() + 3 * hosts_.observation; platform_.now() < end && !HasFailure();) {
      const migration::OutgoingStatus status = co_await staged->poll();
      const State state = co_await source().state(first);
      EXPECT_EQ(state, State::running);
      EXPECT_FALSE(status.guest_stopped || status.held || status.switches_by_itself || status.guest_ended);
    }
    co_await staged->advance_to(Phase::loaded);
    EXPECT_TRUE(staged->status().guest_stopped);
    EXPECT_FALSE(staged->status().held);
    co_await expect_states(first, State::paused, State::paused);
    co_await staged->commit();
    co_await expect_states(first, State::undefined, State::running);
  });
}

TEST_F(HypervisorContract, RollbackAfterDescribeLeavesOneCopy) {
  run([this] { return expect_rollback_after(Phase::described); });
}

TEST_F(HypervisorContract, RollbackAfterStartIncomingLeavesOneCopy) {
  run([this] { return expect_rollback_after(Phase::accepted); });
}

TEST_F(HypervisorContract, RollbackAfterStartOutgoingLeavesOneCopy) {
  run([this] { return expect_rollback_after(Phase::started); });
}

TEST_F(HypervisorContract, RollbackAfterTheFirstPassLeavesOneCopy) {
  run([this] { return expect_rollback_after(Phase::copied); });
}

TEST_F(HypervisorContract, RollbackAfterTheEndOfTheStreamLeavesOneCopy) {
  run([this] { return expect_rollback_after(Phase::streamed); });
}

TEST_F(HypervisorContract, RollbackAfterFinishLeavesOneCopy) {
  run([this] { return expect_rollback_after(Phase::loaded); });
}

TEST_F(HypervisorContract, SuspendedGuestStaysPausedAfterRollbackUntilResumed) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage_and_suspend(first);
    co_await staged->roll_back();
    co_await expect_states(first, State::paused, State::undefined);
    co_await source().resume(first);
    co_await expect_states(first, State::running, State::undefined);
    co_await transfer(first, false).commit();
    co_await expect_states(first, State::undefined, State::running);
  });
}

TEST_F(HypervisorContract, SuspendedGuestStaysPausedAfterRollbackFromFinish) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage_and_suspend(first);
    co_await staged->advance_to(Phase::loaded);
    co_await staged->roll_back();
    co_await expect_states(first, State::paused, State::undefined);
  });
}

TEST_F(HypervisorContract, SuspendedGuestStaysPausedAfterCommitUntilResumed) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage_and_suspend(first);
    co_await staged->commit();
    co_await expect_states(first, State::undefined, State::paused);
    co_await destination().resume(first);
    co_await expect_states(first, State::undefined, State::running);
  });
}

TEST_F(HypervisorContract, ResumeThatWaitsForTheJobLockSurvivesTheRollback) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage_and_suspend(first);
    platform::Scope command(platform_, platform_.control());
    command.spawn(source().resume(first));
    co_await platform::sleep_for(platform_, hosts_.observation);
    co_await staged->roll_back();
    co_await command.join();
    co_await expect_states(first, State::running, State::undefined);
  });
}

TEST_F(HypervisorContract, EditDuringStagingArrives) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage(first);
    const bool was_edited = co_await source().is_edited(first);
    EXPECT_FALSE(was_edited);
    co_await source().edit(first);
    co_await staged->commit();
    co_await expect_states(first, State::undefined, State::running);
    const bool is_edited = co_await destination().is_edited(first);
    EXPECT_TRUE(is_edited);
  });
}

TEST_F(HypervisorContract, EditDuringStagingSurvivesTheRollback) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage(first);
    co_await source().edit(first);
    co_await staged->roll_back();
    co_await expect_states(first, State::running, State::undefined);
    const bool is_edited = co_await source().is_edited(first);
    EXPECT_TRUE(is_edited);
  });
}

TEST_F(HypervisorContract, ReportsTheWorkerPool) {
  const migration::WorkerPool pool = source().port().workers();
  EXPECT_EQ(pool.size, source_workers);
  EXPECT_FALSE(pool.is_assumed);
}

TEST_F(HypervisorContract, DestroyedGuestEndsItsMigration) {
  run([this]() -> Task<void> {
    Transfer* staged = co_await stage(first);
    co_await source().destroy(first);
    ErrorCode error;
    for (const TimePoint end = platform_.now() + call_timeout;
         !error && !staged->status().guest_ended && platform_.now() < end;)
      error = co_await platform::native::error_of(staged->poll());
    EXPECT_TRUE(error || staged->status().guest_ended);
    const ErrorCode resumed = co_await platform::native::error_of(staged->roll_back());
    EXPECT_EQ(resumed, Errc::not_found);
    co_await expect_states(first, State::off, State::undefined);
  });
}

}  // namespace
}  // namespace dwcp::contract
