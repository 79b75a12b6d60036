// A guest that stands still, and hypervisors that do not say so, or take their time.
#include <gmock/gmock.h>

#include "engine/migration/handover/watch_over.hpp"
#include "tests/simulation/migration/peers.hpp"
#include "tests/simulation/migration/two_hosts.hpp"
#include "tests/simulation/migration/verdicts/court.hpp"

namespace dwcp::migration::test {
namespace {

using testing::HasSubstr;

struct NoPipes final : Pipes {
  std::shared_ptr<Pipe> open(PipeTraits) override { return nullptr; }
  Task<std::shared_ptr<Pipe>> accept() override { co_return nullptr; }
};

class StillGuest : public Peers {
 protected:
  // Both agents; the report of a migration from host-a to host-b.
  Report move(Duration limit = 5min) {
    sim::Program& b = world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
    sim::Program& a = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
    std::optional<Report> report;
    migrate(a, Movement::pre_copy, report);
    world_.run_until([&] { return report.has_value(); }, world_.now() + limit);
    world_.run_until(world_.now() + 10s);
    a.rethrow_failure();
    b.rethrow_failure();
    EXPECT_TRUE(report);
    return report.value_or(Report{});
  }
  // An agent's state at host-a, where the guest is on its way out, as `entry` says.
  Task<std::shared_ptr<Agent::State>> state_at(Platform& p, Host& host, Entry& entry) {
    AgentConfig config;
    config.node = NodeId("host-a");
    const auto state = std::make_shared<Agent::State>(p, host, config);
    state->ledger = co_await Ledger::open(p);
    entry.vm = vm;
    entry.epoch = Epoch(1);
    co_await state->ledger->record(entry);
    co_return state;
  }
  Task<void> stop_on_its_way_out(Host& host) {
    NoPipes no_pipes;
    const auto leaving = co_await host.start_outgoing(vm, plain, no_pipes);
    co_await leaving->allow_switchover(Bytes(~std::uint64_t{0}));
    ByteVector buffer(KiB(256).value);
    while (co_await leaving->read_some(buffer) > 0) {
    }
    EXPECT_EQ(guests_a_.state(vm), GuestState::paused);
  }
  // host-a's agent begins with such an entry, while the cluster has the guest at `owner`.
  void restart(const char* owner, Role role, Step step, bool is_there) {
    Court court;
    court.give_to(NodeId(owner));
    play(a_, (std::string("agent for ") + owner).c_str(), [&](Platform& p) -> Task<void> {
      Host host(guests_a_.attach(p), p, manners_, zeros_);
      if (is_there) co_await stop_on_its_way_out(host);
      const auto arbiter = court.arbiter(p, NodeId("host-a"));
      Entry entry;
      entry.role = role;
      entry.step = step;
      entry.by_cluster = true;
      const auto state = co_await state_at(p, host, entry);
      state->config.arbiter = arbiter.get();
      co_await state->recover();
      co_await platform::sleep_for(p, 10s);
      state->scope.cancel();
    });
  }
  // host-a's guest has stopped on its way out, and is watched over until it is let run again, or for half a minute.
  // Returns what becomes of it when it is given away after that.
  ErrorCode give_away_after_watching(std::shared_ptr<Watched> watched) {
    ErrorCode answer;
    watched->may_stand = 1s;
    world_.at(world_.now() + 30s, [watched] { watched->over = true; });
    play(a_, "a", [&](Platform& p) -> Task<void> {
      Host host(guests_a_.attach(p), p, manners_, zeros_);
      Entry entry;
      const auto state = co_await state_at(p, host, entry);
      co_await stop_on_its_way_out(host);
      co_await watch_over(state, entry, watched);
      entry.step = Step::committed;
      try {
        co_await state->ledger->record(entry);
      } catch (const Error& error) {
        answer = error.code();
      }
    });
    return answer;
  }
};

// The migration waits for a stop that it is never told of; the guest would stand still on both hosts for ever.
TEST_F(StillGuest, RunsAgainWhenItsMigrationDoesNotNotice) {
  manners_.stop = Manners::Stop::not_told;
  const Report report = move();
  EXPECT_EQ(report.outcome, Outcome::rolled_back);
  EXPECT_THAT(report.reason, HasSubstr("resumed on the source"));
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
  EXPECT_EQ(guests_b_.state(vm), GuestState::absent);
  EXPECT_LT(report.total_time, 45s);
}

// Whatever the migration makes of it later: it can decide nothing any more.
TEST_F(StillGuest, IsNotGivenAwayAfterItWasLetRunAgain) {
  const auto watched = std::make_shared<Watched>();
  EXPECT_EQ(give_away_after_watching(watched), make_error_code(Errc::ownership_conflict));
  EXPECT_TRUE(watched->rescued);
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
}

// By post-copy it may run at its destination already, whatever was said of that until now.
TEST_F(StillGuest, IsLeftAloneWhileItsPagesFollowIt) {
  const auto watched = std::make_shared<Watched>();
  watched->pages_follow = true;
  EXPECT_EQ(give_away_after_watching(watched), ErrorCode());
  EXPECT_FALSE(watched->rescued);
  EXPECT_EQ(guests_a_.state(vm), GuestState::paused);
}

// It was given to host-a, whose agent died before it ran there; until that is back the cluster may have given it away.
TEST_F(StillGuest, RunsAfterARestartOnlyWhereTheClusterHasIt) {
  for (const auto& [owner, becomes] :
       {std::pair("host-a", GuestState::running), std::pair("host-c", GuestState::absent)}) {
    restart(owner, Role::destination, Step::owned, true);
    EXPECT_EQ(guests_a_.state(vm), becomes) << owner;
  }
}

// The same of one that went off with its host before it had left. The model keeps none that is off, and says so when it
// is to run.
TEST_F(StillGuest, ThatIsOffIsStartedAfterARestartOnlyWhereTheClusterHasIt) {
  unsigned started = 0;
  world_.set_record_sink([&](const platform::Record& r) { started += r.name == "migration.guest_gone" ? 1 : 0; });
  guests_a_.power_off();
  for (const char* owner : {"host-a", "host-c"}) {
    restart(owner, Role::source, Step::intent, false);
    EXPECT_EQ(started, 1u) << owner;
  }
}

// Its standstills are not added up.
TEST_F(StillGuest, ThatRanInBetweenIsLeftAlone) {
  const auto watched = std::make_shared<Watched>();
  watched->may_stand = 1s;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    Host host(guests_a_.attach(p), p, manners_, zeros_);
    Entry entry;
    const auto state = co_await state_at(p, host, entry);
    state->scope.spawn(watch_over(state, entry, watched));
    for (unsigned times = 0; times < 3; ++times) {
      co_await host.resume(vm);
      co_await platform::sleep_for(p, 2s);
      co_await stop_on_its_way_out(host);
      co_await platform::sleep_for(p, 4s);
    }
    watched->over = true;
    co_await platform::sleep_for(p, 2s);
  });
  EXPECT_FALSE(watched->rescued);
  EXPECT_EQ(guests_a_.state(vm), GuestState::paused);
}

TEST_F(StillGuest, MovesWhenNobodySaysSinceWhen) {
  manners_.stop = Manners::Stop::without_time;
  const Report report = move();
  EXPECT_EQ(report.outcome, Outcome::completed) << report.reason;
  EXPECT_LT(report.downtime, 1s);
  EXPECT_EQ(guests_b_.state(vm), GuestState::running);
}

// Whoever destroys a guest under way is told so, and not that it runs on.
TEST_F(StillGuest, ThatWasDestroyedIsNotSaidToRunOn) {
  world_.at(world_.now() + 1050ms, [&] { guests_a_.power_off(); });
  const Report report = move();
  EXPECT_EQ(report.outcome, Outcome::guest_ended) << report.reason;
  EXPECT_THAT(report.reason, HasSubstr("shut down or destroyed"));
  EXPECT_EQ(guests_b_.state(vm), GuestState::absent);
}

// One guest that takes long to run here does not hold up what is decided about others.
TEST_F(StillGuest, DoesNotHoldUpOthers) {
  manners_.resuming = 20s;
  sim::Program& b = world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  sim::Program& a = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  migrate(a, Movement::pre_copy, report);
  world_.run_until([&] { return guests_b_.state(vm) == GuestState::paused; }, world_.now() + 60s);
  world_.run_until(world_.now() + 2s);  // decided, and being let run
  ASSERT_EQ(guests_b_.state(vm), GuestState::paused);
  Duration waited{0};
  play(a_, "c", [&](Platform& p) -> Task<void> {
    const auto session = co_await dial(p, "host-c");
    Message abort = Abort{VmId("other"), Epoch(1)};
    const TimePoint asked = p.now();
    co_await say(*session, std::move(abort));
    co_await hear(*session);
    waited = p.now() - asked;
  });
  EXPECT_LT(waited, 1s);
  EXPECT_EQ(guests_b_.state(vm), GuestState::paused);
  a.kill();
  b.kill();
}

// 32 MiB that do not compress take 50 s on this line: whoever wants that gets it, told beforehand.
TEST(Timeout, PauseAcceptsTheDowntimeThatIsForecast) {
  Stage stage;
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(5'000'000), .delay = 10ms})};
  stage.guest.content = {.zero = 0, .repetitive = 0, .low_entropy = 0, .random = 1};
  TwoHosts hosts(stage);
  hosts.migrate(Policy{.timeout = 5s, .on_timeout = OnTimeout::stop_guest});
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_TRUE(hosts.report()->forced_stop);
  EXPECT_GT(hosts.report()->downtime, 30s);
  EXPECT_LT(hosts.report()->downtime, 2 * hosts.report()->downtime_predicted);
}

// They go first, and of memory nothing is measured until then: what is told beforehand is the time of both.
TEST(Timeout, PauseForecastsTheDisksThatAreStillToCome) {
  Stage stage;
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(10'000'000), .delay = 10ms})};
  stage.guest.memory = MiB(8);
  stage.guest.content = {.zero = 0, .repetitive = 0, .low_entropy = 0, .random = 1};
  stage.guest.disks = {{.name = "vda", .size = MiB(48), .filled = 1}};
  stage.agent.session.chunk_max = MiB(2);
  stage.agent.session.send_window = MiB(4);  // what waits there counts as copied
  stage.copy_disks = true;
  TwoHosts hosts(stage);
  hosts.migrate(Policy{.timeout = 5s, .on_timeout = OnTimeout::stop_guest});
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_TRUE(hosts.report()->forced_stop);
  EXPECT_GT(hosts.report()->downtime_predicted, 12s) << "memory alone takes 7 s";
}

TEST(Timeout, HoldsWhileNobodyAnswers) {
  TwoHosts hosts(Stage{});
  hosts.kill(1);
  hosts.world().links()[0]->cut();
  hosts.migrate(Policy{.timeout = 3s});
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::rolled_back);
  EXPECT_THAT(hosts.report()->reason, HasSubstr("reaching the destination took longer than 3"));
  EXPECT_LT(hosts.report()->total_time, 4s);
  EXPECT_EQ(hosts.state(0), GuestState::running);
}

}  // namespace
}  // namespace dwcp::migration::test
