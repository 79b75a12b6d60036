#include "hypervisor/libvirt/guest/held_guests.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/hypervisor/libvirt/test_driver.hpp"

namespace dwcp::libvirt {
namespace {

class RunState : public ::testing::Test {
 protected:
  void pause() const { require(suspend_domain(guest_.domain.get()), "pausing"); }
  // By an agent that has just started, and so knows only the files.
  migration::GuestState after_restore() const {
    EXPECT_EQ(HeldGuests(directory_.path()).restore(guest_.connection.get(), guest_.vm).outcome, Start::Outcome::runs);
    return state_of(guest_.domain.get());
  }

  const platform::native::TemporaryFolder directory_;
  const testing::TestDomain guest_;
  const HeldGuests held_{directory_.path()};
};

TEST_F(RunState, ThePauseOfTheAgentIsEnded) {
  held_.set_pauser(guest_.vm, Pauser::agent);
  pause();
  EXPECT_EQ(after_restore(), migration::GuestState::running);
}

TEST_F(RunState, APauseThatNoLookHasSeenLasts) {
  pause();
  for (const Pauser pauser : {Pauser::nobody, Pauser::qemu}) {
    held_.set_pauser(guest_.vm, pauser);
    EXPECT_EQ(after_restore(), migration::GuestState::paused);
  }
}

TEST_F(RunState, ARepeatedRecoveryLeavesALaterPauseAlone) {
  pause();
  EXPECT_EQ(after_restore(), migration::GuestState::running);
  pause();
  EXPECT_EQ(after_restore(), migration::GuestState::paused);
}

TEST_F(RunState, AGuestThatItsOperatorHasResumedIsNotPausedAgain) {
  pause();
  held_.set(guest_.vm, Hold::paused);
  EXPECT_EQ(after_restore(), migration::GuestState::paused);
  ASSERT_EQ(virDomainResume(guest_.domain.get()), 0);
  EXPECT_EQ(after_restore(), migration::GuestState::running);
  EXPECT_EQ(held_.of(guest_.vm), Hold::none);
}

TEST_F(RunState, ADamagedRecordDoesNotResumeTheOperatorsPause) {
  pause();
  std::ofstream(directory_.path() / "watched.pauser") << "?";
  EXPECT_EQ(after_restore(), migration::GuestState::paused);
}

TEST_F(RunState, AnArrivalForgetsTheRecordsOfAnEarlierStay) {
  held_.set(guest_.vm, Hold::paused);
  held_.set_pauser(guest_.vm, Pauser::nobody);
  held_.forget(guest_.vm);
  pause();
  EXPECT_EQ(after_restore(), migration::GuestState::running);
}

}  // namespace
}  // namespace dwcp::libvirt
