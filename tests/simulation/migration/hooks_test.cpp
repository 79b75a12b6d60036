// Whatever fails, the hooks leave a guest's route on the host that runs it.
#include <gmock/gmock.h>

#include "tests/simulation/migration/two_hosts.hpp"

namespace dwcp::migration::test {
namespace {

using namespace std::chrono_literals;

struct HookedHosts {
  using Events = std::vector<std::string>;

  HookedHosts() {
    Stage stage;
    stage.guest.memory = MiB(4);
    const std::vector<HookConfig::Program> programs{std::bind_front(&HookedHosts::run, this)};
    stage.agent.hooks = {programs, programs, programs, programs};
    hosts.emplace(std::move(stage));
  }
  Task<void> run(HookConfig::Variables variables, Duration /*timeout*/) {
    const std::size_t host = variables["DWCP_HOST"] == "a" ? 0 : 1;
    const std::string event = variables["DWCP_EVENT"].substr(std::string_view("migration-").size());
    const bool runs_here = event == "resume" || (event == "rollback" && variables["DWCP_ROLE"] == "source");
    EXPECT_EQ(hosts->state(host) != GuestState::absent, runs_here) << event;
    events.at(host).push_back(event);
    if (event == failing) throw Error(ErrorKind::program_failed, "no router");
    has_route.at(host) = runs_here;
    is_prepared.at(host) = event == "prepare";
    co_return;
  }
  Report migrate(std::size_t from = 0) {
    hosts->migrate({}, from);
    EXPECT_TRUE(hosts->finish());
    return hosts->report().value();
  }
  void restart(std::size_t host) {
    hosts->kill(host);
    hosts->restart(host);
    hosts->run_for(2s);
  }

  std::string failing;
  std::array<Events, 2> events;
  std::array<bool, 2> has_route{true, false}, is_prepared{};
  std::optional<TwoHosts> hosts;
};

TEST(MigrationHooks, RunOnceAndBeforeTheReport) {
  HookedHosts pair;
  EXPECT_THAT(pair.migrate().warnings, ::testing::IsEmpty());
  const std::array<HookedHosts::Events, 2> expected{HookedHosts::Events{"release"}, {"prepare", "resume"}};
  EXPECT_EQ(pair.events, expected);
  pair.hosts->run_for(1s);
  pair.restart(0);
  pair.restart(1);
  EXPECT_EQ(pair.events, expected);
}

TEST(MigrationHooks, AFailedPrepareRefusesAndIsRolledBack) {
  HookedHosts pair;
  pair.failing = "prepare";
  const Report report = pair.migrate();
  pair.hosts->run_for(1s);
  EXPECT_EQ(report.outcome, Outcome::rolled_back);
  EXPECT_THAT(report.reason, ::testing::HasSubstr("no router"));
  EXPECT_THAT(pair.events[0], ::testing::ElementsAre("rollback"));
  EXPECT_THAT(pair.events[1], ::testing::ElementsAre("prepare", "rollback"));
}

TEST(MigrationHooks, ALaterFailureIsReportedAndRetried) {
  for (const char* event : {"resume", "release"}) {
    HookedHosts pair;
    pair.failing = event;
    const Report report = pair.migrate();
    EXPECT_EQ(report.outcome, Outcome::completed);
    EXPECT_THAT(report.warnings, ::testing::ElementsAre(::testing::HasSubstr("no router")));
    pair.failing.clear();
    pair.hosts->run_for(5s);
    EXPECT_EQ(pair.has_route, (std::array{false, true}));
  }
}

TEST(MigrationHooks, RetriesEndAndBeginAgainAtTheNextStart) {
  HookedHosts pair;
  pair.failing = "resume";
  pair.migrate();
  pair.hosts->run_for(1h);
  EXPECT_EQ(std::ranges::count(pair.events[1], "resume"), 10);
  pair.failing.clear();
  pair.restart(1);
  EXPECT_TRUE(pair.has_route[1]);
}

TEST(MigrationHooks, AMigrationThatCannotConnectEndsNoRetries) {
  HookedHosts pair;
  pair.failing = "resume";
  pair.migrate();
  pair.hosts->set_paths(false);
  EXPECT_EQ(pair.migrate(1).outcome, Outcome::rolled_back);
  pair.failing.clear();
  pair.hosts->run_for(2min);
  EXPECT_TRUE(pair.has_route[1]);
}

TEST(MigrationHooks, NoRetryAttractsTheTrafficOfAGuestThatHasGone) {
  for (const bool has_migrated : {true, false}) {
    HookedHosts pair;
    pair.failing = "resume";
    pair.migrate();
    pair.hosts->run_for(20s);
    pair.failing.clear();
    if (has_migrated)
      EXPECT_EQ(pair.migrate(1).outcome, Outcome::completed);
    else
      pair.hosts->power_off(1);
    pair.hosts->restart(1);
    pair.hosts->run_for(10min);
    EXPECT_EQ(pair.has_route, (std::array{has_migrated, false}));
    EXPECT_EQ(pair.events[1].back(), "release");
  }
}

TEST(MigrationHooks, FollowTheGuestWhenAnAgentDiesAtAnyMoment) {
  HookedHosts pair;
  const Duration lasts = pair.migrate().total_time;
  std::size_t at = 1;
  std::set<bool> moved;
  for (int step = 0; step < 90 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    pair.hosts->migrate({}, at);
    pair.hosts->run_for(lasts * (step + 1) / 85);
    pair.restart(step % 2 == 0 ? at : 1 - at);
    pair.hosts->run_for(1min);
    const std::size_t from = std::exchange(at, pair.hosts->state(0) == GuestState::running ? 0U : 1U);
    moved.insert(from != at);
    EXPECT_EQ(pair.has_route, (std::array{at == 0, at == 1}));
    EXPECT_EQ(pair.is_prepared, (std::array{false, false}));
  }
  EXPECT_EQ(moved.size(), 2U);
}

}  // namespace
}  // namespace dwcp::migration::test
