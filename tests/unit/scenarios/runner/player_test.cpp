// Events without a world: what is asked of which agent, and when.
#include "scenarios/runner/player.hpp"

#include <gmock/gmock.h>

#include "scenarios/format/load.hpp"

namespace dwcp::scenarios {
namespace {

using migration::GuestState;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using namespace std::chrono_literals;

// Time goes on when it is told to; agents move guests when they are told to.
class PlayerTest : public testing::Test, private Player::World {
 protected:
  void play(const std::string& events) {
    constexpr const char* world = R"(name: test/events
duration: 60s
topology:
  sites: [here, there]
  hosts: {a: {site: here, memory: 1GiB}, b: {site: there, memory: 1GiB}, c: {site: there, memory: 1GiB}}
  links: [{between: [a, b], rate: 1Gbit/s, delay: 1ms}, {between: [a, c], rate: 1Gbit/s, delay: 1ms}]
vms:
  one: {host: a, memory: 300MiB}
  two: {host: a, memory: 200MiB}
  tiny: {host: a, memory: 100MiB, priority: 1}
events:
)";
    scenario_ = read_scenario(parse_document(world + events, "test.yaml").value(), "test.yaml").value();
    const auto no_difference = [](const std::string&, const std::string&, const std::string&) {
      return std::vector<std::uint64_t>();
    };
    experiment_.emplace(scenario_, MiB(64), no_difference);
    for (const auto& [vm, what] : scenario_.vms) experiment_->guest_changed({0s, what.host, vm, GuestState::running});
    player_.emplace(scenario_, 1, *experiment_, static_cast<Player::World&>(*this));
    player_->begin();
  }
  void go_to(Duration time) {
    while (!due_.empty() && due_.begin()->first <= time) {
      const auto next = due_.extract(due_.begin());
      now_ = next.key();
      next.mapped()();
    }
    now_ = time;
    player_->notice_ends();
    player_->begin_waiting();
  }
  // The migration that was asked for first and is under way.
  void arrive() {
    for (std::size_t i = 0; i < experiment_->attempts().size(); ++i) {
      const Attempt& attempt = experiment_->attempts()[i];
      if (attempt.over) continue;
      const std::string vm = attempt.event->vm, from = attempt.from, to = attempt.event->to;
      experiment_->guest_changed({now_, from, vm, GuestState::absent});
      experiment_->guest_changed({now_, to, vm, GuestState::running});
      migration::Report report;
      report.outcome = migration::Outcome::completed;
      experiment_->report(i, now_, report);
      return;
    }
  }

  Duration now() const override { return now_; }
  void at(Duration time, std::function<void()> then) override { due_.emplace(time, std::move(then)); }
  bool is_ready(const std::string& host) const override { return !asleep_.contains(host); }
  void migrate(std::size_t, const std::string& from, const MigrateEvent& event) override {
    asked_.push_back(event.vm + " from " + from + " to " + event.to);
  }
  void try_path(const TryPathEvent&) override {}
  void cancel(const std::string& vm) override { asked_.push_back("cancel " + vm); }
  void record(std::string_view name, platform::Fields) override { asked_.emplace_back(name); }

  Duration now_{0};
  std::multimap<Duration, std::function<void()>> due_;
  std::set<std::string> asleep_;
  std::vector<std::string> asked_;
  Scenario scenario_;
  std::optional<Experiment> experiment_;
  std::optional<Player> player_;
};

TEST_F(PlayerTest, AMigrationWaitsForItsTimeAndForTheAgent) {
  play("  - {at: 5s, migrate: {vm: one, to: b}}\n  - {at: 7s, cancel: one}\n");
  asleep_ = {"a"};
  go_to(4s);
  EXPECT_THAT(asked_, IsEmpty());
  EXPECT_FALSE(player_->is_waiting());
  go_to(5s);
  EXPECT_TRUE(player_->is_waiting());
  asleep_.clear();
  go_to(6s);
  EXPECT_THAT(asked_, ElementsAre("one from a to b"));
  EXPECT_TRUE(player_->is_busy());
  go_to(7s);
  EXPECT_THAT(asked_, ElementsAre("one from a to b", "cancel one"));
  EXPECT_FALSE(player_->is_busy());
}

TEST_F(PlayerTest, AnEvacuationMovesSoManyAtOnceByPriorityAndSize) {
  play("  - {at: 1s, evacuate: {host: a, at_once: 2}}\n");
  go_to(1s);
  EXPECT_THAT(asked_, ElementsAre("tiny from a to b", "one from a to c"));
  arrive();
  go_to(2s);
  EXPECT_THAT(asked_, ElementsAre("tiny from a to b", "one from a to c", "two from a to b"));
  EXPECT_TRUE(player_->is_busy());
  arrive();
  arrive();
  go_to(3s);
  EXPECT_FALSE(player_->is_busy());
}

TEST_F(PlayerTest, InAClusterEvacuationsKeepItsRules) {
  play("  - {at: 1s, evacuate: a}\ncluster: {rules: [apart one two]}\n");
  go_to(1s);
  EXPECT_THAT(asked_, ElementsAre("tiny from a to b", "one from a to b", "two from a to c"));
}

TEST_F(PlayerTest, AWaveWaitsForTheOneBefore) {
  play("  - {at: 1s, plan: {moves: [{vm: tiny, to: c, wave: 2}, {vm: one, to: b}, {vm: two, to: b}]}}\n");
  go_to(1s);
  EXPECT_THAT(asked_, ElementsAre("one from a to b", "two from a to b"));
  arrive();
  go_to(2s);
  EXPECT_THAT(asked_, SizeIs(2));
  arrive();
  go_to(3s);
  EXPECT_THAT(asked_, ElementsAre("one from a to b", "two from a to b", "tiny from a to c"));
}

TEST_F(PlayerTest, WhoseNewHostTakesItNoMoreStays) {
  play(
      "  - {at: 1s, plan: {moves: [{vm: one, to: b}, {vm: tiny, to: b, wave: 2}]}}\ncluster: {rules: [apart one "
      "tiny]}\n");
  go_to(1s);
  arrive();
  go_to(2s);
  EXPECT_THAT(asked_, ElementsAre("one from a to b", "scenario.left_behind"));
  EXPECT_FALSE(player_->is_busy());
}

TEST_F(PlayerTest, ChurnGoesOnUntilItsEnd) {
  play("  - {at: 1s, churn: {every: 2s, until: 6s, vms: [tiny]}}\n");
  for (Duration time = 1s; time < 10s; time += 1s) {
    go_to(time);
    arrive();
  }
  EXPECT_EQ(asked_.size(), 3u);
  EXPECT_FALSE(player_->is_busy());
}

TEST_F(PlayerTest, ARecallBringsAVmBackFromWhereverItIs) {
  play("  - {at: 1s, evacuate: a}\n  - {at: 9s, recall: tiny}\n");
  go_to(1s);
  for (int i = 0; i < 3; ++i) arrive();
  asked_.clear();
  go_to(9s);
  EXPECT_THAT(asked_, ElementsAre("tiny from b to a"));
}

TEST_F(PlayerTest, WhatNeverBeganIsTold) {
  play("  - {at: 1s, migrate: {vm: one, to: b}}\n");
  asleep_ = {"a"};
  go_to(9s);
  player_->conclude(9s);
  ASSERT_EQ(experiment_->attempts().size(), 1u);
  EXPECT_EQ(experiment_->attempts()[0].failure, never_ready);
}

}  // namespace
}  // namespace dwcp::scenarios
