// What the two agents keep of a migration that the engine has encoded: its contents, and what its switchover took.
#include <gtest/gtest.h>

#include "engine/migration/agent_state.hpp"
#include "engine/platform/deadline.hpp"
#include "tests/simulation/migration/ownership/puppets.hpp"
#include "tests/simulation/migration/two_hosts.hpp"
#include "tests/simulation/migration/verdicts/court.hpp"

namespace dwcp::migration::test {
namespace {

using namespace std::chrono_literals;

class Afterwards : public ::testing::Test {
 protected:
  TwoHosts& begin(Stage stage = {}) {
    stage.guest.memory = MiB(2);
    stage.guest.content = {.zero = 0, .repetitive = 0, .low_entropy = 1, .random = 0};
    stage.agent.session.streams = 1;
    return hosts_.emplace(std::move(stage));
  }
  Report ended(Outcome outcome = Outcome::completed) {
    EXPECT_TRUE(hosts_->finish(2min));
    const Report report = hosts_->report().value_or(Report{});
    EXPECT_EQ(report.outcome, outcome) << report.reason;
    return report;
  }
  Report move(std::size_t from, Policy policy = {}, Movement movement = Movement::pre_copy) {
    hosts_->migrate(policy, from, movement);
    return ended();
  }
  void migrate_until(const char* record) {
    hosts_->migrate();
    hosts_->world().run_until([&] { return hosts_->count(record) > 0; }, hosts_->world().now() + 1min);
  }
  Duration switchover() { return hosts_->agent(0).switchover_takes().hypervisors; }

  Court court_;
  std::optional<TwoHosts> hosts_;
};

TEST_F(Afterwards, HalfOfWhatASwitchoverWasMisjudgedByIsLearned) {
  begin();
  const Duration before = switchover();
  const Report report = move(0);
  EXPECT_NE(switchover(), before);
  EXPECT_EQ(switchover(), std::max(before + (report.downtime - report.downtime_predicted) / 2, Duration(0)));
}

TEST_F(Afterwards, TheClustersPartOfASwitchoverIsNotLaidToTheHypervisors) {
  Stage stage;
  stage.arbiter = [this](platform::Platform& p, NodeId host) { return court_.arbiter(p, std::move(host)); };
  court_.line(NodeId("a")).delay = 40ms;
  begin(stage);
  const Duration before = switchover();
  const Report report = move(0);
  const Duration misjudged = (report.downtime - report.deciding) - (report.downtime_predicted - 80ms);
  EXPECT_EQ(switchover(), std::max(before + misjudged / 2, Duration(0)));
}

TEST_F(Afterwards, NothingIsLearnedOfASwitchoverThatWasNotAsUsual) {
  begin();
  const Duration before = switchover();
  move(0, {}, Movement::carried);
  EXPECT_EQ(switchover(), before) << "the hypervisors chose its moment";

  Stage slow;
  slow.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(2'000'000), .delay = 10ms})};
  begin(slow);
  EXPECT_TRUE(move(0, Policy{.timeout = 1s, .on_timeout = OnTimeout::stop_guest}).forced_stop);
  EXPECT_EQ(switchover(), before) << "the guest was stopped by policy";

  begin();
  migrate_until("migration.decided");
  hosts_->kill(1);
  hosts_->restart(1);
  ended();
  EXPECT_EQ(switchover(), before) << "the answer came in another session";
}

TEST_F(Afterwards, ContentsAreKeptWhereBothHostsHaveMemoryToSpare) {
  for (const std::size_t short_one : {0u, 1u, 2u}) {
    TwoHosts& hosts = begin();
    if (short_one < 2) hosts.world().machines()[short_one]->set_memory_available(MiB(31));
    const Bytes there = move(0).bytes_wire;
    for (const auto& machine : hosts.world().machines()) machine->set_memory_available(GiB(64));
    const Bytes back = move(1).bytes_wire;
    EXPECT_EQ(back * 2 < there, short_one == 2) << short_one << ": " << back.value << " after " << there.value;
    EXPECT_EQ(hosts.count("migration.window_kept"), short_one < 2 ? 0u : 1u) << short_one;
    EXPECT_EQ(hosts.wrong_pages(0), 0u);
  }
}

TEST_F(Afterwards, AMigrationThatIsNotEncodedLeavesTheContentsForTheNext) {
  TwoHosts& hosts = begin();
  move(0);
  move(1, {}, Movement::carried);
  EXPECT_EQ(hosts.count("migration.window_kept"), 0u);
  move(0);
  EXPECT_EQ(hosts.count("migration.window_kept"), 1u);
}

TEST(KeptContents, AreGivenUpInTimeAlsoWhenNoMigrationFollows) {
  Strings strings;
  std::vector<Bytes> held;
  sim::World world;
  const auto& program = world.start(world.add_host("host"), "a", [&](platform::Platform& p) -> Task<void> {
    Calls calls(strings, p);
    const auto hypervisor = puppet_hypervisor(calls);
    const AgentConfig config;
    const auto state = std::make_shared<Agent::State>(p, *hypervisor, config);
    hde::KeptWindow window{{{hde::BatchId(3), {std::make_shared<std::byte[]>(1000), 1000}}}, hde::BatchId(3)};
    state->keep_window(NodeId("b"), {VmId("web"), Epoch(1)}, std::move(window));
    co_await platform::sleep_for(p, config.encoding.keep_window - 1s);
    held.push_back(state->kept.held());
    co_await platform::sleep_for(p, 2s);
    held.push_back(state->kept.held());
  });
  world.run_until([&] { return program.finished(); }, world.now() + 2h);
  ASSERT_EQ(held.size(), 2u);
  EXPECT_GE(held[0], Bytes(1000));
  EXPECT_EQ(held[1], Bytes(0));
}

}  // namespace
}  // namespace dwcp::migration::test
