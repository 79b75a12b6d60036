// A live cluster's plan as people see it, and as a scenario that can be read.
#include "cli/agent/plan_scenario.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "cli/agent/plan_view.hpp"
#include "scenarios/format/load.hpp"
#include "tests/unit/cli/agent/sent.hpp"

namespace dwcp::cli {
namespace {

using testing::HasSubstr;
using testing::Not;
using TestJson = nlohmann::ordered_json;

TestJson live_host(const std::string& name, const std::string& site) {
  return {{"name", name}, {"site", site}, {"rack", "r: 1"}, {"processors", 8}, {"memory_free_bytes", 1 << 30}};
}
TestJson live_guest(const std::string& name, const std::string& host, const char* state = "running") {
  return {{"uuid", name + " on " + host}, {"name", name}, {"host", host}, {"state", state},
          {"memory_bytes", 256 << 20},    {"vcpus", 2}};
}
TestJson planned(const std::string& name, const std::string& host, const std::string& to) {
  return {{"guest", name}, {"uuid", name + " on " + host}, {"from", host}, {"to", to}, {"wave", 1}};
}

struct SentCluster {
  TestJson state, plan, rules;
  std::map<std::string, TestJson> forecasts;
  double within_s = 0;
};

std::string scenario_of(const SentCluster& said) {
  LiveCluster live{.state = sent(said.state), .plan = sent(said.plan), .within_s = said.within_s};
  for (const TestJson& rule : said.rules) live.rules.push_back(fields::decode_loosely<api::v1::Rule>(rule.dump()));
  for (const auto& [uuid, forecast] : said.forecasts)
    live.forecasts[uuid] = fields::decode_loosely<api::v1::Forecast>(forecast.dump());
  return cli::scenario_of(live);
}

SentCluster two_sites() {
  SentCluster live;
  live.state["hosts"] = TestJson::array({live_host("a", "paris"), live_host("b", "paris"), live_host("c #2", "lyon")});
  live.state["guests"] = TestJson::array(
      {live_guest("web", "a"), live_guest("db: \"main\"", "a"), live_guest("web", "b"), live_guest("old", "a", "off")});
  const TestJson path = {{"from", "a"}, {"to", "c #2"}, {"rate_bps", 100'000'000}, {"rtt_s", 0.02}, {"loss", 0.001}};
  live.state["paths"] = TestJson::array({path});
  live.plan = {{"kind", "evacuate"}, {"subject", "a"}, {"asked_at", "2026-12-21T22:00:00.000Z"}, {"forecast", ""}};
  live.plan["moves"] = TestJson::array({planned("web", "a", "c #2"), planned("db: \"main\"", "a", "b")});
  const TestJson rule = {{"id", 1}, {"rule", "apart web db*"}};
  live.rules = TestJson::array({rule});
  live.forecasts["web on a"] = {{"writes_bps", 2.5e6}};
  live.within_s = 600;
  return live;
}

TEST(PlanScenario, IsAScenario) {
  const std::filesystem::path file =
      std::filesystem::temp_directory_path() / ("plan-" + std::to_string(::getpid()) + ".yaml");
  std::ofstream(file) << scenario_of(two_sites());
  const auto read = scenarios::load_scenario(file);
  std::filesystem::remove(file);
  ASSERT_TRUE(read) << read.error().message();
  EXPECT_EQ(read->vms.size(), 3u) << "one that is shut off stays where it is";
  EXPECT_EQ(read->vms.at("web@a").dirty.rate, BitRate(2'500'000));
  EXPECT_EQ(read->topology.hosts.at("a").memory, GiB(1) + MiB(512));
  ASSERT_TRUE(read->cluster);
  EXPECT_EQ(read->cluster->rules.size(), 1u);
  const auto* plan = read->events.at(0).as<scenarios::PlanEvent>();
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->moves.at(1).vm, "db: \"main\"");
  EXPECT_EQ(plan->by, std::chrono::seconds(610));
}

// Of 256 MiB, 64 MiB were zeros, 128 MiB shrank 20 times, and 64 MiB not at all; two more rounds sent 8 MiB each.
TEST(PlanScenario, KnowsWhatAGuestsLastMoveShowed) {
  SentCluster live = two_sites();
  const auto bytes = [](unsigned in, double out) -> TestJson {
    return {{"bytes_in", in << 20}, {"bytes_out", static_cast<unsigned>(out * (1 << 20))}};
  };
  const TestJson classes = {{"zero", bytes(64, 0)}, {"zstd", bytes(128, 6.4)}, {"raw", bytes(64, 64)}};
  const TestJson report = {{"classes", classes}, {"bytes_guest", 272 << 20}, {"rounds", 3}};
  const TestJson migration = {{"uuid", "web on a"}, {"guest", "web"}, {"ended_at", "2026"}, {"report", report}};
  TestJson former = migration;
  former["ended_at"] = "2025";
  former["report"]["classes"] = {{"raw", bytes(256, 256)}};
  for (const TestJson& known : {TestJson::array({former, migration}), TestJson::array({migration, former})}) {
    live.state["migrations"] = known;
    EXPECT_THAT(scenario_of(live), HasSubstr("content: {zero: 25.00%, repetitive: 0.00%, low_entropy: 71.26%, random: "
                                             "3.74%}, dirty: {pattern: constant, rate: 2500000bit/s, "
                                             "working_set: 8MiB}}\n"));
  }
}

TEST(PlanScenario, KnowsWhatForecastsSayOfGuestsAndHypervisors) {
  SentCluster live = two_sites();
  live.forecasts["web on a"] = {
      {"writes_bps", 0}, {"memory_blank", 0.5}, {"memory_shrinks_to", 0.025}, {"setup_s", 1.5}, {"switchover_s", 0.2}};
  const std::string text = scenario_of(live);
  EXPECT_THAT(text, HasSubstr("content: {zero: 50.00%, repetitive: 50.00%, low_entropy: 0.00%, random: 0.00%}}\n"));
  EXPECT_THAT(text, HasSubstr(", setup: 1500000us, switchover: 200000us}\n"));
}

TEST(PlanScenario, DoesNotBlameALineForWhatAFullQueueLost) {
  SentCluster live = two_sites();
  EXPECT_THAT(scenario_of(live), HasSubstr("loss: 0.1"));
  live.state["paths"][0]["loss"] = 0.4;
  EXPECT_THAT(scenario_of(live), Not(HasSubstr("loss")));
}

TEST(PlanScenario, SaysWhatIsAssumed) {
  const std::string text = scenario_of(two_sites());
  EXPECT_THAT(text, HasSubstr("the rate is assumed"));
  EXPECT_THAT(text, HasSubstr("dirty rate was not measured"));
}

TEST(PlanView, SaysWhenItIsOverAndWhoIsLate) {
  const reports::Style plain{.colour = false, .width = 80};
  TestJson plan = two_sites().plan;
  EXPECT_THAT(render_plan(sent(plan), plain), Not(HasSubstr("after"))) << "agents of before do not say it";
  plan["moves"][0]["over_s"] = {{"least", 20}, {"likely", 30}, {"most", 40}};
  plan["moves"][0]["arrives"] = "no";
  plan["moves"][0]["doubt"] = "";
  plan["keeps"] = "no";
  plan["forecast"] = "it takes 30 s; it has 10 s";
  const std::string text = render_plan(sent(plan), plain);
  EXPECT_THAT(text, HasSubstr("after 30 s"));
  EXPECT_THAT(text, HasSubstr("too late"));
  EXPECT_THAT(text, HasSubstr("it takes 30 s; it has 10 s"));
}

TEST(PlanView, TellsOnceThatItWasPlannedAgainAndAtTheEndWhatWasForecastAtFirst) {
  const reports::Style plain{.colour = false, .width = 80};
  TestJson plan = two_sites().plan;
  plan["over_s"] = {{"least", 20}, {"likely", 30}, {"most", 40}};
  EXPECT_THAT(render_end(sent(plan)), Not(HasSubstr("it took"))) << "agents of before do not say it";
  plan["took_s"] = 35;
  EXPECT_THAT(render_end(sent(plan)), HasSubstr("it took 35 s; forecast: 30 s (20 s to 40 s)\n"));
  PlanNews news;
  EXPECT_THAT(news.of(sent(plan), plain), Not(HasSubstr("replanned")));
  plan["earlier"] = {
      {{"until_s", 12}, {"reason", "web was late"}, {"over_s", {{"least", 4}, {"likely", 5}, {"most", 9}}}}};
  EXPECT_THAT(news.of(sent(plan), plain), HasSubstr("replanned after 12 s: web was late\n"));
  EXPECT_EQ(news.of(sent(plan), plain), "");
  EXPECT_THAT(render_end(sent(plan)), HasSubstr("it took 35 s; forecast: 5 s (4 s to 9 s); replanned once\n"));
}

}  // namespace
}  // namespace dwcp::cli
