#include "scenarios/advise/advice.hpp"

#include <gmock/gmock.h>

#include "scenarios/format/load.hpp"

namespace dwcp::advice {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

// In place of the simulator: 80 s at 100 Mbit/s, a third less with a longer downtime limit, and 1 s when staged.
class AdviceTest : public testing::Test {
 protected:
  Advice ask(std::optional<Duration> deadline = {}) {
    const auto document = std::make_shared<config::Document>(config::parse_document(R"(
name: advice/pair
x-link: &link {rate: 100Mbit/s, delay: 1ms}
topology: {hosts: {a: {}, b: {}}, links: [{between: [a, b], <<: *link}]}
vms: {g: {host: a, memory: 1GiB}}
events: [{at: 1s, migrate: {vm: g, to: b}}]
)",
                                                                                    "pair.yaml")
                                                                 .value());
    scenarios::Scenario scenario = scenarios::read_scenario(*document, "pair.yaml").value();
    scenario.document = document;
    return advise(scenario, deadline, [this](const std::vector<scenarios::Scenario>& batch) {
      std::vector<reports::Result> results(batch.size());
      std::ranges::transform(batch, results.begin(), [this](const auto& one) { return model(one); });
      return results;
    });
  }

  reports::Result model(const scenarios::Scenario& scenario) const {
    const scenarios::MigrationKeys& keys = *migration_keys_of(scenario.events.front());
    const double seconds = 8e9 / static_cast<double>(scenario.topology.links.front().rate.value);
    const bool completes = !(keys.stage ? staging_fails : all_fail);
    reports::Result result;
    result.links.emplace_back();
    result.metrics["migrations.completed"] = completes ? 1.0 : 0.0;
    reports::MigrationResult& migration = result.migrations.emplace_back();
    migration.outcome = completes ? "completed" : "failed";
    migration.total_time = from_seconds(keys.stage ? 1 : keys.policy.downtime_max > 300ms ? seconds * 2 / 3 : seconds);
    return result;
  }

  bool staging_fails = false, all_fail = false;
};

TEST_F(AdviceTest, RanksByGain) {
  std::vector<Lever> levers;
  const Advice advice = ask();
  std::ranges::transform(advice.trials, std::back_inserter(levers), [](auto& one) { return one.change.levers[0]; });
  EXPECT_THAT(levers, ElementsAre(Lever::staging, Lever::links, Lever::downtime));
  EXPECT_DOUBLE_EQ(advice.trials[1].gain, 0.5);
  EXPECT_THAT(advice.trials[1].change.overrides, ElementsAre("x-link.rate=200Mbit/s"));
}

TEST_F(AdviceTest, AChangeThatMovesFewerVmsIsNeverRecommended) {
  staging_fails = true;
  const Advice advice = ask(2s);
  EXPECT_FALSE(advice.trials.back().usable);
  EXPECT_THAT(advice.trials.back().change.levers, ElementsAre(Lever::staging));
  EXPECT_FALSE(advice.smallest);
}

TEST_F(AdviceTest, ASettingIsPreferredToAGreaterGain) {
  EXPECT_TRUE(ask(80s).meets_deadline);
  EXPECT_THAT(ask(60s).smallest.value().change.levers, ElementsAre(Lever::downtime));
}

TEST_F(AdviceTest, GoesFurtherAndThenCombines) {
  EXPECT_THAT(ask(20s).smallest_unstaged.value().change.overrides, ElementsAre("x-link.rate=500Mbit/s"));
  EXPECT_THAT(ask(6s).smallest_unstaged.value().change.levers, ElementsAre(Lever::downtime, Lever::links));
}

TEST_F(AdviceTest, ThereIsNoAdviceWithoutACompletedMigration) {
  all_fail = true;
  EXPECT_THROW(ask(), Error);
}

}  // namespace
}  // namespace dwcp::advice
