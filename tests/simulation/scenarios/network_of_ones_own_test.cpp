// What engineers say of their own networks: a site that is emptied by a time, lines that are worse for a while, others'
// traffic.
#include <gmock/gmock.h>

#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* two_sites = R"(name: test/two-sites
duration: 5min
starts: "22:00"
x-guest: &guest {memory: 8MiB, vcpus: 1}
topology:
  sites: [lyon, paris]
  hosts: {lyon-1: {site: lyon}, lyon-2: {site: lyon}, paris-1: {site: paris}}
  switches: [left, right]
  links:
    - {between: [lyon-1, left], rate: 1Gbit/s, delay: 50us}
    - {between: [lyon-2, left], rate: 1Gbit/s, delay: 50us}
    - {between: [right, paris-1], rate: 1Gbit/s, delay: 50us}
    - {name: mpls, between: [left, right], rate: 50Mbit/s, delay: 8ms}
vms:
  mail: {<<: *guest, host: lyon-1}
  erp-db: {<<: *guest, host: lyon-2, priority: 10}
  files: {<<: *guest, host: lyon-2, memory: 16MiB}
events:
  - at: 22:01
    evacuate: {site: lyon, by: 22:03, at_once: 1}
)";

class OnesOwn : public RunTest {
 protected:
  RunOptions two_sites_with(std::vector<std::string> overrides) {
    std::filesystem::create_directories(out_);
    std::ofstream(out_ / "two-sites.yaml") << two_sites;
    RunOptions chosen = options(std::move(overrides));
    chosen.files = {out_ / "two-sites.yaml"};
    return chosen;
  }
  reports::Result of_two_sites() const {
    return reports::parse_result(content_of(latest("test/two-sites") / "result.json")).value();
  }
};

TEST_F(OnesOwn, ASiteIsEmptiedByPriorityAndInTime) {
  EXPECT_EQ(
      run_scenarios(two_sites_with({"expect=[evacuation.finished == 3, evacuation.last_s < 2min, "
                                    "\"migration.downtime_s of erp-db < 1s\", migration.total_time_s.p50 < 30s]"})),
      RunOutcome::passed);
  const auto r = of_two_sites();
  std::vector<std::string> order;
  for (const auto& m : r.migrations) {
    order.push_back(m.vm);
    EXPECT_EQ(m.to, "paris-1");
    EXPECT_GE(m.started, std::chrono::minutes(1));
  }
  EXPECT_THAT(order, ElementsAre("erp-db", "files", "mail"));
}

TEST_F(OnesOwn, WhoLeavesTooLateFailsTheRun) {
  const std::vector<std::string> slow{"faults=[{at: \"22:01\", change: {link: mpls, rate: 2%, for: 2min30s}}]",
                                      "events.0.evacuate.by=\"22:01:10\""};
  EXPECT_EQ(run_scenarios(two_sites_with(slow)), RunOutcome::threshold_failed);
  const auto r = of_two_sites();
  EXPECT_GT(*r.metric("evacuation.late"), 0);
  EXPECT_EQ(r.metric("evacuation.left_behind"), 0);
  EXPECT_THAT(r.unmet.at(0).detail, HasSubstr(" late"));
}

TEST_F(OnesOwn, OthersTrafficTakesItsPartOfTheLine) {
  for (const std::string fidelity : {"fidelity=packet", "fidelity=flow"}) {
    ASSERT_EQ(run_scenarios(options({fidelity, "topology.links.path.rate=20Mbit/s", "vms.guest.memory=64MiB"})),
              RunOutcome::passed);
    const BitRate alone = result().migrations.at(0).goodput;
    ASSERT_EQ(run_scenarios(options({fidelity, "topology.links.path.rate=20Mbit/s", "vms.guest.memory=64MiB",
                                     "traffic=[{from: a, to: b, rate: 15Mbit/s}]"})),
              RunOutcome::passed);
    EXPECT_LT(result().migrations.at(0).goodput, alone * 95 / 100) << fidelity << ": one stream beside eight";
    EXPECT_EQ(run_scenarios(options({fidelity, "topology.links.path.rate=20Mbit/s", "vms.guest.memory=64MiB",
                                     "traffic=[{from: a, to: b, rate: 15Mbit/s, streams: 4}]"})),
              RunOutcome::passed)
        << "they leave it its part";
    EXPECT_LE(*result().metric("link.peak_bps of path"), 20e6);
  }
}

}  // namespace
}  // namespace dwcp::scenarios
