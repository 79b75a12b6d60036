// Why a guest is off, across restarts of the agent, libvirt and the host.
#include <gmock/gmock.h>

#include <libvirt/libvirt.h>
#include <unistd.h>

#include "hypervisor/libvirt/failover/guest_history.hpp"

namespace dwcp::libvirt {
namespace {

struct GuestHistoryTest : ::testing::Test {
  using Cause = migration::StopCause;
  void TearDown() override { reboot(); }
  void reboot() const { std::filesystem::remove_all(directory); }
  // Each call is made by a newly started agent.
  migration::SurveyedGuest see(int state, int reason = 0, unsigned id = 1) const {
    return GuestHistory(directory).update({{"my guest", "uuid", state, reason, id}}).at(0);
  }
  Cause off(int reason) const { return see(VIR_DOMAIN_SHUTOFF, reason).cause; }
  void mark(GuestHistory::Mark kind) const { GuestHistory(directory).mark({"my guest", "uuid", 0, 0, 1}, kind); }

  std::filesystem::path directory = ::testing::TempDir() + "guest-history-" + std::to_string(getpid());
};

TEST_F(GuestHistoryTest, ACauseOutlastsLibvirtsMemoryButNoReboot) {
  see(VIR_DOMAIN_RUNNING);
  EXPECT_EQ(off(VIR_DOMAIN_SHUTOFF_UNKNOWN), Cause::unknown);
  EXPECT_EQ(off(VIR_DOMAIN_SHUTOFF_SAVED), Cause::shut_down);
  EXPECT_EQ(off(VIR_DOMAIN_SHUTOFF_UNKNOWN), Cause::shut_down);
  reboot();
  EXPECT_EQ(off(VIR_DOMAIN_SHUTOFF_SAVED), Cause::host_boot);
}

TEST_F(GuestHistoryTest, OurDestroyIsNotTheOwners) {
  mark(GuestHistory::Mark::fenced);
  see(VIR_DOMAIN_RUNNING);
  EXPECT_EQ(off(VIR_DOMAIN_SHUTOFF_DESTROYED), Cause::fenced);
  see(VIR_DOMAIN_RUNNING, 0, 2);
  EXPECT_EQ(off(VIR_DOMAIN_SHUTOFF_DESTROYED), Cause::shut_down);
}

TEST_F(GuestHistoryTest, AnUndefinedGuestHasDepartedUnlessWeRemovedIt) {
  see(VIR_DOMAIN_RUNNING);
  EXPECT_EQ(GuestHistory(directory).update({}).at(0).cause, Cause::departed);
  GuestHistory(directory).forget(VmId("my guest"));
  EXPECT_TRUE(GuestHistory(directory).update({}).empty());
}

TEST_F(GuestHistoryTest, AQuarantineEndsWhenAnOperatorResumesTheGuest) {
  mark(GuestHistory::Mark::quarantined);
  EXPECT_TRUE(see(VIR_DOMAIN_PAUSED).quarantined);
  see(VIR_DOMAIN_RUNNING);
  EXPECT_FALSE(see(VIR_DOMAIN_PAUSED).quarantined);
}

TEST_F(GuestHistoryTest, AnInterruptedMigrationIsOverOnceTheGuestRuns) {
  GuestHistory(directory).set_migrating(VmId("my guest"), true);
  EXPECT_TRUE(see(VIR_DOMAIN_PAUSED).awaits_hand_over);
  see(VIR_DOMAIN_RUNNING);
  EXPECT_FALSE(see(VIR_DOMAIN_PAUSED).awaits_hand_over);
}

}  // namespace
}  // namespace dwcp::libvirt
