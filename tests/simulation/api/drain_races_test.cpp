// A drain that is planned while other migrations of the host begin or end must still empty the host.
#include <gtest/gtest.h>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;
using test::Json;

struct Site {
  Site() { agents.decide_together(); }
  std::string migrate(const std::string& guest, const std::string& to) {
    return agents.ask(agents.host_of(guest), "POST", "/v1/migrations", {{"guest", guest}, {"to", to}})["id"];
  }
  Json plan_drain() { return agents.ask("b", "POST", "/v1/plans", {{"evacuate", "b"}}); }
  Json run(const Json& plan) {
    const std::string path = "/v1/plans/" + plan["id"].get<std::string>();
    agents.ask("b", "POST", path + "/run");
    agents.run_for(40s);
    return agents.ask("b", "GET", path);
  }
  void expect_drained(const Json& plan) const {
    EXPECT_EQ(plan["state"], "ended");
    EXPECT_EQ(plan["stay"], Json::array());
    for (const char* guest : {"resident", "visitor"}) EXPECT_NE(agents.host_of(guest), "b") << plan["moves"];
  }

  test::Agents agents{{{"a", "r1"}, {"b", "r2"}, {"c", "r3"}}, {{"resident", "b"}, {"visitor", "c"}}, MiB(16)};
};

TEST(DrainRaces, PlansAGuestWhoseArrivalTheCachedViewStillShowsAsRunning) {
  Site site;
  const std::string path = "/v1/migrations/" + site.migrate("visitor", "b");
  ASSERT_TRUE(site.agents.until([&] { return site.agents.host_of("visitor") != "c"; }, 1min));
  site.agents.ask("c", "GET", "/v1/guests");  // makes the source notice the pause
  site.agents.ask("b", "GET", "/v1/guests");  // caches the source's report from the switchover
  while (site.agents.ask("c", "GET", path)["state"] != "ended") site.agents.run_for(10ms);
  site.agents.run_for(100ms);
  const Json plan = site.plan_drain();
  EXPECT_EQ(plan["moves"].size(), 2U) << plan["stay"];
  site.expect_drained(site.run(plan));
}

TEST(DrainRaces, MovesAGuestWhoseOwnMigrationWasCancelled) {
  Site site;
  site.agents.set_rate("a", BitRate(10'000'000));
  const std::string id = site.migrate("resident", "a");
  const Json plan = site.plan_drain();
  ASSERT_EQ(plan["stay"].size(), 1U);
  site.agents.ask("b", "DELETE", "/v1/migrations/" + id);
  site.agents.run_for(5s);
  site.expect_drained(site.run(plan));
}

TEST(DrainRaces, DoesNotReportAGuestThatHasLeftByItself) {
  Site site;
  site.migrate("resident", "a");
  const Json plan = site.plan_drain();
  ASSERT_EQ(plan["stay"].size(), 1U);
  site.agents.run_for(10s);
  site.expect_drained(site.run(plan));
}

}  // namespace
}  // namespace dwcp::api
