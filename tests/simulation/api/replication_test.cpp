// Replication requests and the cluster view that they depend on.
#include <gtest/gtest.h>

#include "tests/simulation/api/agents.hpp"

namespace dwcp::api {
namespace {

using namespace std::chrono_literals;

class ReplicationRequests : public testing::Test {
 protected:
  ReplicationRequests() { agents_.decide_together(); }

  test::Json replicate() { return agents_.ask("a", "PUT", "/v1/guests/web/replication", {{"to", "b"}}); }
  void let_c_miss_a_poll() {
    agents_.cut("c");
    agents_.run_for(3500ms);
    ASSERT_NE(agents_.ask("a", "GET", "/v1/hosts/c")["state"], "alive");
  }

  test::Agents agents_{{{"a", "r1"}, {"b", "r2"}, {"c", "r3"}}, {{"web", "a"}}, MiB(16), {{.size = MiB(4)}}};
};

TEST_F(ReplicationRequests, WaitForTheVersionOfASlowHost) {
  let_c_miss_a_poll();
  agents_.set_rate("c", BitRate(200'000));
  agents_.mend("c");
  EXPECT_EQ(replicate()["guest"], "web");
}

TEST_F(ReplicationRequests, AreRefusedWhileAHostsVersionIsUnknown) {
  let_c_miss_a_poll();
  EXPECT_THROW(replicate(), Error);
  EXPECT_EQ(agents_.ask("a", "GET", "/v1/replications")["replications"], test::Json::array());
}

TEST_F(ReplicationRequests, AHostThatMissesOneRequestCannotBeConfirmedLost) {
  agents_.cut("c");
  agents_.mend_after("c", 2500ms);
  EXPECT_THROW(agents_.ask("a", "POST", "/v1/hosts/c/lost"), Error);

  agents_.cut("c");
  EXPECT_NO_THROW(agents_.ask("a", "POST", "/v1/hosts/c/lost"));
}

TEST_F(ReplicationRequests, ASyncSurvivesTheReversalAfterAMigrationToTheReplicasHost) {
  replicate();
  agents_.run_for(20s);
  agents_.ask("a", "POST", "/v1/migrations", {{"guest", "web"}, {"to", "b"}, {"overwrite", true}});
  ASSERT_TRUE(agents_.until([&] { return agents_.host_of("web") == "b"; }, 1min));
  agents_.hypervisor("b").set_answers({.late = 700ms});  // the reversal must outlast a poll
  const std::string syncs = "/v1/guests/web/syncs";
  const std::string id = agents_.ask("b", "POST", syncs, test::Json::object())["id"];
  agents_.run_for(30s);
  EXPECT_EQ(agents_.ask("b", "GET", syncs + "/" + id)["state"], "succeeded");
}

TEST_F(ReplicationRequests, AGuestIsListedAsRunningOnceItsFailoverHasStartedIt) {
  replicate();
  agents_.run_for(20s);
  agents_.kill("a");
  agents_.cut("a");
  agents_.run_for(30s);
  agents_.ask("b", "POST", "/v1/failovers", {{"guest", "web"}, {"confirm_lost", true}});
  for (int polls = 0; agents_.told("replication.failed_over").empty(); ++polls) {
    ASSERT_LT(polls, 20'000);
    agents_.ask("b", "GET", "/v1/guests?here");
    agents_.run_for(5ms);
  }
  const test::Json guests = agents_.ask("b", "GET", "/v1/guests?here")["guests"];
  ASSERT_EQ(guests.size(), 1u);
  EXPECT_EQ(guests[0]["state"], "running");
}

}  // namespace
}  // namespace dwcp::api
