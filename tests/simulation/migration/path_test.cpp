// What migrations, and probes before them, make known of a path.
#include "engine/migration/path/path_probe.hpp"

#include <gmock/gmock.h>

#include "tests/simulation/migration/peers.hpp"
#include "tests/simulation/migration/two_hosts.hpp"

namespace dwcp::migration::test {
namespace {

sim::LinkOptions line(BitRate rate, Duration delay) {
  return sim::LinkOptions(sim::WireOptions{.rate = rate, .delay = delay});
}

Report moved_over(const sim::LinkOptions& link, Bytes memory, Stage stage = {}) {
  stage.guest.memory = memory;
  stage.links = {link};
  stage.guest.content = {.zero = 0, .repetitive = 0, .low_entropy = 0, .random = 1};
  TwoHosts hosts(stage);
  hosts.migrate();
  EXPECT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  return hosts.report().value_or(Report{});
}

TEST(PathOfAMigration, IsToldWithItsReason) {
  const Report near = moved_over(line(BitRate(1'000'000'000), 100us), MiB(64));
  EXPECT_EQ(near.mode, mode::Mode::datacenter) << near.path;
  const Report leased = moved_over(line(BitRate(500'000'000), 10ms), MiB(160));
  EXPECT_EQ(leased.mode, mode::Mode::hybrid) << leased.path;
  EXPECT_THAT(leased.path, testing::MatchesRegex("hybrid: 2[0-9.]+ ms, (4[5-9][0-9]|50[0-9]) Mbit/s, .*"));
  const Report far = moved_over(line(BitRate(1'000'000'000), 40ms), MiB(64));
  EXPECT_EQ(far.mode, mode::Mode::internet) << far.path;
}

TEST(PathOfAMigration, IsWhatTheConfigurationInsistsOn) {
  Stage stage;
  stage.agent.mode.usual = mode::Mode::internet;
  const Report report = moved_over(line(BitRate(1'000'000'000), 100us), MiB(64), stage);
  EXPECT_EQ(report.mode, mode::Mode::internet);
  EXPECT_THAT(report.path, testing::StartsWith("internet: as configured; measured "));
}

class Probing : public Peers {
 protected:
  // What host-a knows of its path to the agent of host-b after a probe, and how long that took.
  void probe(BitRate rate, Duration delay) {
    link_->set_rate(rate);
    link_->set_delay(delay);
    world_.set_record_sink(
        [this](const platform::Record& r) { records_.emplace_back(r.process + ": " + std::string(r.name)); });
    world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
    play(a_, "a", [&](Platform& p) -> Task<void> {
      co_await platform::sleep_for(p, 1s);
      const auto host = guests_a_.attach(p);
      AgentConfig config;
      config.node = NodeId("host-a");
      const auto state = std::make_shared<Agent::State>(p, *host, config);
      const auto session = co_await dial(p);
      const TimePoint connected = p.now();
      co_await probe_path(*state, *session, probe_bytes);
      took_ = p.now() - connected;
      mode_ = state->paths.mode(NodeId("host-b"));
      rate_ = state->paths.rate(NodeId("host-b"));
      sent_ = session->stats().payload_acknowledged;
    });
  }
  Duration took_{0};
  std::optional<mode::Mode> mode_;
  Bytes sent_{0};
  BitRate rate_{0};
  std::vector<std::string> records_;
};

TEST_F(Probing, KnowsADatacenterBeforeTheFirstMigration) {
  probe(BitRate(10'000'000'000), 50us);
  EXPECT_EQ(mode_, mode::Mode::datacenter) << testing::PrintToString(records_);
  EXPECT_GT(rate_, BitRate(5'000'000'000));
  EXPECT_LT(took_, mode::Detector::near_rtt + probe_time);
  // The other agent has nothing to say about it.
  EXPECT_EQ(std::ranges::count(records_, "b: migration.session_ended"), 0);
}

TEST_F(Probing, LeavesNoQueueOnASlowLine) {
  probe(BitRate(20'000'000), 1ms);
  EXPECT_EQ(mode_, mode::Mode::hybrid);
  EXPECT_LT(took_, probe_time + 250ms);  // a burst that overflows the queue costs a time-out
}

TEST_F(Probing, SendsNothingOverAFarPath) {
  probe(BitRate(1'000'000'000), 20ms);
  EXPECT_EQ(mode_, std::nullopt);
  EXPECT_EQ(took_, 0ms);
  EXPECT_EQ(sent_, Bytes(0));
}

}  // namespace
}  // namespace dwcp::migration::test
