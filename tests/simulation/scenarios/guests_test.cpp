// What scenarios say of guests beside their memory: disks, post-copy, names, and hypervisors and machines that fail.
#include <gmock/gmock.h>

#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

class Guests : public RunTest {
 protected:
  // The verdict with its reasons, for a test to print.
  std::string run_with(std::vector<std::string> overrides) {
    const RunOutcome outcome = run_scenarios(options(std::move(overrides)));
    std::string text = outcome == RunOutcome::passed ? "passed" : "failed: ";
    for (const reports::Violation& one : result().violations) text += one.checker + ": " + one.detail + "; ";
    return text + result().reason;
  }
  const std::string copying = "events.0.migrate.copy_disks=true";
  const std::string local = "vms.guest.disks={vda: {size: 4MiB, filled: 50%, writes: 500}}";
};

TEST_F(Guests, ADiskTravels) {
  EXPECT_EQ(run_with({local, copying}), "passed");
  EXPECT_GT(result().migrations.at(0).bytes_wire, MiB(2));
}

TEST_F(Guests, ADiskThatMayNotTravelKeepsItsGuest) {
  EXPECT_EQ(run_with({local, "expect=[migrations.rolled_back == 1]"}), "passed");
  EXPECT_THAT(result().migrations.at(0).reason, HasSubstr("disk 'vda' of guest 'guest' is not accessible here"));
}

TEST_F(Guests, ASharedDiskStays) {
  EXPECT_EQ(run_with({"vms.guest.disks={vda: {size: 100GiB, shared: true, filled: 50%, writes: 500}}"}), "passed");
  EXPECT_LT(result().migrations.at(0).bytes_wire, MiB(4));
}

TEST_F(Guests, PostCopyNeedsNoPatience) {
  const std::string fast = "vms.guest.dirty={pattern: constant, rate: 100MB/s, working_set: 4MiB}";
  EXPECT_EQ(run_with({fast, "events.0.migrate.post_copy=true"}), "passed");
  EXPECT_EQ(result().migrations.at(0).throttle_percent, 0u);
}

TEST_F(Guests, HaveOneNameOnSeveralHosts) {
  EXPECT_EQ(run_with({"vms.guest.name=debian12", "vms.other={host: b, name: debian12, memory: 1MiB}",
                      "expect=[migrations.rolled_back == 1, vms.lost == 0]"}),
            "passed");
  EXPECT_THAT(result().migrations.at(0).reason, HasSubstr("exists"));
}

TEST_F(Guests, AreStartedAnewWhenTheirMachineHasPowerAgain) {
  EXPECT_EQ(
      run_with({"faults=[{at: 30ms, power: {host: a, restart_after: 1s}}]", "expect=[vms.lost == 0]", local, copying}),
      "passed");
  EXPECT_THAT(events(), HasSubstr("cut the power of a"));
}

TEST_F(Guests, SurviveALateHypervisor) {
  for (const char* host : {"a", "b"})
    EXPECT_EQ(run_with({std::string("faults=[{at: 0s, hypervisor: {host: ") + host + ", by: 200ms}}]"}), "passed")
        << host;
}

TEST_F(Guests, SurviveAHypervisorThatIsRestarted) {
  for (const char* host : {"a", "b"})
    for (const char* at : {"10ms", "60ms", "120ms"})
      EXPECT_EQ(run_with({std::string("faults=[{at: ") + at + ", hypervisor: {host: " + host +
                              ", answers: never, for: 500ms}}]",
                          "expect=[vms.lost == 0]"}),
                "passed")
          << host << " at " << at;
}

TEST_F(Guests, OneThatSomebodyEndedIsNotJudged) {
  EXPECT_EQ(run_with({"faults=[{at: 30ms, destroy: guest}]", "expect=[vms.doubled == 0]"}), "passed");
  ASSERT_EQ(result().unjudged.size(), 1u);
  EXPECT_EQ(result().unjudged[0].why, "forcibly powered off");
}

}  // namespace
}  // namespace dwcp::scenarios
