// A migration request that waits for the hypervisor must not take effect after its requester has given up.
#include <gtest/gtest.h>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;

void expect_no_late_start(bool stage) {
  test::Agents agents{{{"a", "r1"}, {"b", "r2"}}, {{"web", "a"}}, MiB(16)};
  agents.decide_together();
  agents.ask("b", "GET", "/v1/guests");
  agents.hypervisor("a").set_answers({.late = 10min});
  const test::Json order{{"guest", "web"}, {"to", "b"}, {"stage", stage}};
  EXPECT_THROW(agents.ask("b", "POST", "/v1/migrations", order), Error);
  agents.hypervisor("a").set_answers({});
  agents.run_for(11min);
  EXPECT_EQ(agents.ask("a", "GET", "/v1/migrations")["migrations"], test::Json::array());
  EXPECT_EQ(agents.host_of("web"), "a");

  agents.ask("b", "POST", "/v1/migrations", {{"guest", "web"}, {"to", "b"}});
  EXPECT_TRUE(agents.until([&] { return agents.host_of("web") == "b"; }, 1min));
}

TEST(LateRequests, AForwardedMigrationThatHasTimedOutNeverStarts) { expect_no_late_start(false); }
TEST(LateRequests, AForwardedStagingThatHasTimedOutNeverStarts) { expect_no_late_start(true); }

}  // namespace
}  // namespace dwcp::api
