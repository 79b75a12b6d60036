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

TEST_F(ReplicationRequests, OutlastAStallOfTheHostThatTheyAreForwardedTo) {
  replicate();
  agents_.run_for(20s);
  agents_.cut("b");
  agents_.mend_after("b", 12s);
  EXPECT_EQ(agents_.ask("a", "POST", "/v1/guests/web/replication/scrub")["guest"], "web");
}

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

// Host a leads the registry, which therefore works while b or c is silent.
class PlannedFailover : public testing::Test {
 protected:
  PlannedFailover() {
    agents_.decide_together();
    agents_.ask("a", "PUT", "/v1/guests/web/replication", {{"to", "b"}, {"rpo_s", 2}});
    agents_.run_for(20s);
    agents_.hypervisor("c").crash(VmId("web"));
    agents_.run_for(10s);
    const test::Json points = agents_.ask("a", "GET", "/v1/guests/web/replication")["points"];
    request_ = {{"guest", "web"}, {"sequence", points.at(points.size() - 1)["sequence"]}};
  }

  void silence(const std::string& host, Duration time) {
    agents_.cut(host);
    agents_.mend_after(host, time);
  }
  bool is_started(std::size_t times) {
    return agents_.until([&] { return agents_.told("replication.failed_over").size() == times; }, 1min);
  }

  test::Agents agents_{{{"a", "r1"}, {"b", "r2"}, {"c", "r3"}}, {{"web", "c"}}, MiB(16), {{.size = MiB(4)}}};
  test::Json request_;
};

TEST_F(PlannedFailover, SurvivesAnOwnerThatMissesOneCensus) {
  silence("c", 2500ms);
  agents_.ask("b", "POST", "/v1/failovers?here", request_);
  ASSERT_TRUE(is_started(1));
  EXPECT_EQ(agents_.host_of("web"), "b");
}

TEST_F(PlannedFailover, IsRefusedIfTheOwnerStaysSilent) {
  agents_.cut("c");
  EXPECT_THROW(agents_.ask("b", "POST", "/v1/failovers?here", request_), Error);
  EXPECT_FALSE(is_started(1));
}

TEST_F(PlannedFailover, BlamesAHungHypervisorAndWorksAfterItsRestart) {
  agents_.hypervisor("c").set_answers({.never = true});
  agents_.run_for(30s);
  try {
    agents_.ask("b", "POST", "/v1/failovers?here", request_);
    FAIL() << "the failover was accepted";
  } catch (const Error& error) {
    EXPECT_NE(error.detail().find("restart libvirtd"), std::string::npos) << error.detail();
  }
  agents_.hypervisor("c").restart_daemon();
  agents_.run_for(10s);
  agents_.ask("b", "POST", "/v1/failovers?here", request_);
  ASSERT_TRUE(is_started(1));
}

TEST_F(PlannedFailover, IsUndoneAlthoughTheHostOfTheKeptPointsMissesARequest) {
  agents_.ask("a", "POST", "/v1/failovers", request_);
  ASSERT_TRUE(is_started(1));
  agents_.run_for(10s);
  agents_.hypervisor("b").crash(VmId("web"));
  agents_.run_for(10s);
  silence("b", 2500ms);
  agents_.ask("a", "POST", "/v1/failovers", request_);
  ASSERT_TRUE(is_started(2));
  EXPECT_EQ(agents_.host_of("web"), "b");
}

}  // namespace
}  // namespace dwcp::api
