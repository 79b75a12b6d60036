// Consolidation through the API of whole agents.
#include <gmock/gmock.h>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;

struct Consolidation : testing::Test {
  Consolidation() { agents.decide_together(); }
  std::string plan() {
    const test::Json made = agents.ask("spare", "POST", "/v1/plans", {{"rebalance", true}, {"consolidate", true}});
    EXPECT_EQ(made["idle_hosts"], test::Json({"small", "spare"})) << made;
    return "/v1/plans/" + made["id"].get<std::string>();
  }

  test::Agents agents{{{"spare", "r1", MiB(256)}, {"small", "r1", MiB(256)}, {"large", "r1", MiB(512)}},
                      {{"vm-1", "small"}, {"vm-2", "small"}, {"vm-3", "large"}},
                      MiB(16)};
};

TEST_F(Consolidation, IsResumedByAnotherAgent) {
  agents.ask("spare", "POST", plan() + "/run");
  agents.kill("spare");
  EXPECT_TRUE(
      agents.until([&] { return agents.host_of("vm-1") == "large" && agents.host_of("vm-2") == "large"; }, 2min));
  EXPECT_EQ(agents.told("plans.goes_on").size(), 1U);
}

TEST_F(Consolidation, DoesNotFallBackToAnIdleHost) {
  const std::string target = plan();
  agents.ask("spare", "POST", "/v1/rules", {{"rule", "apart vm-1 vm-3"}});
  agents.ask("spare", "POST", target + "/run");
  agents.run_for(10s);
  EXPECT_EQ(agents.host_of("vm-1"), "small");
  EXPECT_EQ(agents.host_of("vm-2"), "large");
  EXPECT_EQ(agents.ask("large", "GET", target)["idle_hosts"], test::Json::array({"spare"}));
}

TEST_F(Consolidation, IsABooleanOptionOfRebalance) {
  EXPECT_THROW(agents.ask("small", "POST", "/v1/plans", {{"evacuate", "small"}, {"consolidate", true}}), Error);
  EXPECT_THROW(agents.ask("small", "POST", "/v1/plans", {{"rebalance", true}, {"consolidate", "yes"}}), Error);
}

}  // namespace
}  // namespace dwcp::api
