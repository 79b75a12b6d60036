// An operator's release does not end the maintenance hold of a plan that still runs, or may.
#include <gtest/gtest.h>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;

// "boss" runs a staged plan that drains "full".
class PlanHolds : public testing::Test {
 protected:
  void stage() {
    const test::Json order = {{"evacuate_rack", "r1"}, {"migration", {{"stage", true}}}};
    plan = agents.ask("boss", "POST", "/v1/plans", order)["id"];
    agents.ask("boss", "POST", "/v1/plans/" + plan + "/run");
    agents.run_for(20s);
  }
  // Whether the host takes guests afterwards.
  bool release(const std::string& query = "") {
    return agents.ask("full", "POST", "/v1/hosts/full/release" + query)["takes_guests"];
  }
  void switch_over() {
    agents.ask("free", "POST", "/v1/plans/" + plan + "/switchover", test::Json::object());
    ASSERT_TRUE(agents.until([&] { return agents.host_of("vm") == "free"; }, 1min));
    agents.run_for(5s);
  }

  test::Agents agents{{{"boss", "r3", MiB(1)}, {"full", "r1"}, {"free", "r2"}}, {{"vm", "full"}}, MiB(16)};
  std::string plan;
};

TEST_F(PlanHolds, SurviveTheRestartOfTheCoordinator) {
  agents.decide_together();
  stage();
  EXPECT_FALSE(release());
  agents.kill("boss");
  agents.start("boss");
  agents.run_for(500ms);
  EXPECT_FALSE(release()) << "before the plan is resumed";
  agents.run_for(1min);
  ASSERT_EQ(agents.told("plans.goes_on").size(), 1U);
  EXPECT_FALSE(release()) << "under the new ID";
  switch_over();
  EXPECT_TRUE(release());
}

TEST_F(PlanHolds, SurviveTheLossOfTheCoordinator) {
  agents.decide_together();
  stage();
  agents.kill("boss");
  EXPECT_FALSE(release()) << "before another agent resumes the plan";
  agents.run_for(1min);
  ASSERT_EQ(agents.told("plans.goes_on").size(), 1U);
  EXPECT_FALSE(release());
  switch_over();
  EXPECT_TRUE(release());
}

TEST_F(PlanHolds, EndWithThePlanAlthoughItsCoordinatorIsLost) {
  agents.decide_together();
  stage();
  switch_over();
  agents.kill("boss");
  EXPECT_TRUE(release());
}

TEST_F(PlanHolds, StayWhileNobodyKnowsThePlanUnlessItIsNamed) {
  stage();
  agents.cut("boss");
  EXPECT_FALSE(release());
  EXPECT_TRUE(release("?owner=plan%20" + plan));
}

}  // namespace
}  // namespace dwcp::api
