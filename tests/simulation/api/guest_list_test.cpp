// The guest list of an agent that nobody has asked for a while.
#include <gtest/gtest.h>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;

class GuestListAfterAPause : public testing::TestWithParam<const char*> {
 protected:
  GuestListAfterAPause() {
    agents_.decide_together();
    EXPECT_EQ(listed().size(), 1u);
    agents_.ask("a", "POST", "/v1/migrations", {{"guest", "web"}, {"to", "b"}});
    EXPECT_TRUE(agents_.until([&] { return agents_.host_of("web") == "b"; }, 1min));
    agents_.run_for(10s);
  }

  test::Json listed() { return agents_.ask(GetParam(), "GET", "/v1/guests")["guests"]; }

  test::Agents agents_{{{"a", "r1"}, {"b", "r2"}, {"c", "r3"}, {"outside", "r4"}}, {{"web", "a"}}, MiB(16)};
};

TEST_P(GuestListAfterAPause, HasAMigratedGuestAtItsDestination) {
  const test::Json guests = listed();
  ASSERT_EQ(guests.size(), 1u);
  EXPECT_EQ(guests[0]["host"], "b");
}

TEST_P(GuestListAfterAPause, LacksAMigratedGuestThatHasSinceLeftTheCluster) {
  agents_.kill("outside");
  agents_.hypervisor("b").migrate_directly(VmId("web"), agents_.hypervisor("outside"));
  agents_.run_for(10s);
  EXPECT_EQ(listed(), test::Json::array());
}

INSTANTIATE_TEST_SUITE_P(EachHost, GuestListAfterAPause, testing::Values("a", "b", "c"),
                         [](const auto& host) { return std::string(host.param); });

}  // namespace
}  // namespace dwcp::api
