#include "scenarios/runner/outages.hpp"

#include <gtest/gtest.h>

namespace dwcp::scenarios {
namespace {

using migration::GuestState;
using namespace std::chrono_literals;

class OutagesTest : public testing::Test {
 protected:
  OutagesTest() {
    topology_.hosts["a"].site = topology_.hosts["b"].site = "east";
    topology_.hosts["c"].site = "west";
    outages_.on_guest({0s, "a", "db", GuestState::running});
    outages_.on_guest({0s, "b", "web", GuestState::running});
  }
  reports::Result stored() const {
    reports::Result result;
    outages_.add_to(result);
    return reports::parse_result(reports::to_json(result)).value();
  }

  Topology topology_;
  Outages outages_{topology_};
};

TEST_F(OutagesTest, ASiteIsLostWithItsLastHost) {
  outages_.host_down("a", 10s, false);
  EXPECT_TRUE(stored().lost_sites.empty());
  outages_.host_down("b", 12s, true);
  outages_.host_down("b", 15s, false);  // fenced
  outages_.on_guest({20s, "c", "db", GuestState::running});
  const auto result = stored();
  ASSERT_EQ(result.lost_sites.size(), 1U);
  const auto& site = result.lost_sites[0];
  EXPECT_EQ(std::tuple(site.site, site.hosts, site.vms, site.recovered), std::tuple("east", 2U, 2U, 1U));
  EXPECT_EQ(site.recovery, 8s);
  ASSERT_EQ(result.outages.size(), 2U);
  EXPECT_EQ(result.outages[0].vms.at(0).recovery, 10s);
  EXPECT_EQ(result.outages[0].vms.at(0).recovered_on, "c");
  EXPECT_TRUE(result.outages[1].permanent);
  EXPECT_FALSE(result.outages[1].vms.at(0).recovery);
}

TEST_F(OutagesTest, ARollingRebootLosesNoSite) {
  outages_.host_down("a", 10s, false);
  outages_.host_up("a", 11s);
  outages_.host_down("b", 12s, false);
  EXPECT_TRUE(stored().lost_sites.empty());
  EXPECT_EQ(stored().outages.at(0).back, 11s);
}

TEST_F(OutagesTest, IncomingAndStoppedVmsAreNotInterrupted) {
  outages_.on_guest({1s, "a", "db", GuestState::absent});
  outages_.on_guest({1s, "a", "web", GuestState::paused});
  outages_.host_down("a", 10s, true);
  EXPECT_TRUE(stored().outages.at(0).vms.empty());
}

}  // namespace
}  // namespace dwcp::scenarios
