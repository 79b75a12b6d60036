#include "cli/agent/cluster_view.hpp"

#include <gmock/gmock.h>

#include <sstream>

#include "cli/agent/view.hpp"
#include "tests/unit/cli/agent/sent.hpp"

namespace dwcp::cli {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr reports::Style terminal{.colour = false, .width = 80};

OrderedJson host(const std::string& name, const std::string& state, std::size_t guests) {
  return {{"name", name},
          {"state", state},
          {"known_s_ago", state == "alive" ? 0.4 : 185.7},
          {"ready", true},
          {"takes_guests", true},
          {"processors", 16},
          {"processors_used", 3.25},
          {"memory_free_bytes", 45144342528},
          {"guests", guests}};
}

OrderedJson guest(const std::string& name, const std::string& host) {
  return {{"uuid", "uuid of " + name},  {"name", name}, {"host", host}, {"state", "running"},
          {"memory_bytes", 1073741824}, {"vcpus", 2},   {"note", ""}};
}

OrderedJson cluster_of(std::size_t hosts, std::size_t guests_each) {
  OrderedJson state{{"cluster",
                     {{"cluster", "office"},
                      {"answered_by", "host-0"},
                      {"time", "2026-03-01T00:00:05.250Z"},
                      {"hosts", hosts},
                      {"hosts_alive", hosts},
                      {"guests", hosts * guests_each}}},
                    {"hosts", OrderedJson::array()},
                    {"guests", OrderedJson::array()},
                    {"paths", OrderedJson::array()},
                    {"migrations", OrderedJson::array()}};
  for (std::size_t i = 0; i < hosts; ++i) {
    const std::string name = "host-" + std::to_string(i);
    state["hosts"].push_back(host(name, "alive", guests_each));
    for (std::size_t k = 0; k < guests_each; ++k)
      state["guests"].push_back(guest("web-" + std::to_string(i) + "-" + std::to_string(k), name));
  }
  return state;
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

void fits(const std::string& text, std::size_t rows) {
  const auto lines = lines_of(text);
  EXPECT_LE(lines.size(), rows) << text;
  for (const std::string& line : lines) EXPECT_LE(reports::columns(line), terminal.width) << line;
}

TEST(ClusterView, ShowsHostsWithTheirGuests) {
  OrderedJson state = cluster_of(2, 2);
  state["guests"][3]["state"] = "off";
  const std::string text = render_cluster(sent(state), terminal);
  EXPECT_THAT(text, HasSubstr("office  4 guests on 2 hosts  as seen by host-0"));
  EXPECT_THAT(text, HasSubstr("host-0       2     42.0 GiB        3.2 of 16\n    web-0-0        web-0-1"));
  EXPECT_THAT(text, HasSubstr("web-1-1 (off)"));
  fits(text, 10);
}

TEST(ClusterView, AHostThatDoesNotAnswerIsSeenAtOnce) {
  OrderedJson state = cluster_of(3, 1);
  state["hosts"][1] = host("host-1", "dead", 1);
  state["hosts"][2] = {{"name", "host-2"}, {"state", "unknown"}, {"known_s_ago", nullptr}, {"guests", nullptr}};
  state["cluster"]["hosts_alive"] = 1;
  state["migrations"] = {{{"guest", "web-1-0"}, {"from", "host-1"}, {"to", "host-0"}, {"state", "running"}}};
  const std::string text = render_cluster(sent(state), terminal);
  EXPECT_THAT(text, HasSubstr("2 do not answer"));
  EXPECT_THAT(text, HasSubstr("! web-1-0  host-1 → host-0  status unknown: host-1 does not answer"));
  EXPECT_THAT(text, HasSubstr("dead 3"));
  EXPECT_THAT(text, HasSubstr("never seen"));
  fits(text, 12);
}

TEST(ClusterView, TellsOfMigrationsAndOfWhatIsNotSettled) {
  OrderedJson state = cluster_of(2, 1);
  state["guests"][0]["note"] = "decided: belongs to host-1, waiting for its word that it runs";
  state["migrations"] = {
      {{"guest", "web-1-0"},
       {"from", "host-1"},
       {"to", "host-0"},
       {"state", "running"},
       {"progress", {{"phase", "copying"}, {"round", 2u}, {"bytes_sent", 100u}, {"bytes_remaining", 300u}}}},
      {{"guest", "web-0-0"},
       {"from", "host-1"},
       {"to", "host-0"},
       {"state", "ended"},
       {"outcome", "completed"},
       {"reason", ""},
       {"ended_at", "2026-02-28T23:59:05.000Z"},
       {"report", {{"total_time_s", 2.5}, {"downtime_s", 0.08}}}}};
  const std::string text = render_cluster(sent(state), terminal);
  EXPECT_THAT(text, HasSubstr("web-1-0 host-1 → host-0"));
  EXPECT_THAT(text, HasSubstr("25.0 %  round 2"));
  EXPECT_THAT(text, HasSubstr("! web-0-0 on host-0: decided: belongs to host-1"));
  EXPECT_THAT(text, HasSubstr("✓ web-0-0  host-1 → host-0  in 2.50 s, downtime 80 ms, 1 min ago"));
  fits(text, 20);
}

TEST(ClusterView, AScreenHoldsWhatMattersOfAnyCluster) {
  for (const std::size_t hosts : {2u, 6u, 30u, 1000u}) {
    OrderedJson state = cluster_of(hosts, 50);
    state["hosts"].back() = host("host-of-a-rather-long-name.example.org", "suspect", 50);
    for (int i = 0; i < 40; ++i)
      state["migrations"].push_back({{"guest", "web-1-0"}, {"from", "host-1"}, {"to", "host-0"}, {"state", "waiting"}});
    for (int i = 0; i < 500; ++i)
      state["paths"].push_back({{"from", "host-0"}, {"to", "host-1"}, {"text", std::string(90, 'x')}});
    const std::string text = render_cluster(sent(state), terminal, 24);
    fits(text, 23);  // the cursor stands in the last one
    EXPECT_THAT(text, HasSubstr("host-of-a-rather-long-")) << hosts;
    EXPECT_THAT(text, HasSubstr("and 33 migrations more")) << hosts;
  }
}

TEST(ClusterView, SaysBesideTheGuestsHowManyMoreThereAre) {
  const std::string text = render_cluster(sent(cluster_of(1, 100)), terminal, 12);
  EXPECT_THAT(text, HasSubstr("  + "));
  EXPECT_THAT(text, Not(HasSubstr("\n    + "))) << "which takes a line from others";
}

TEST(ClusterView, FindsOneGuestAnywhere) {
  OrderedJson state = cluster_of(3, 2);
  state["migrations"] = {{{"guest", "web-2-1"},
                          {"uuid", "uuid of web-2-1"},
                          {"from", "host-0"},
                          {"to", "host-1"},
                          {"state", "ended"},
                          {"outcome", "rolled_back"},
                          {"reason", "host-1 went away"},
                          {"ended_at", "2026-03-01T00:00:01.000Z"}}};
  for (const char* name : {"web-2-1", "uuid of web-2-1"}) {
    const std::string text = render_guests(only_guest(sent(state), name), terminal);
    EXPECT_THAT(text, HasSubstr("web-2-1  running on host-2  1 GiB · 2 vCPUs"));
    EXPECT_THAT(text, HasSubstr("↺ web-2-1  host-0 → host-1  rolled_back, 4 s ago\n    host-1 went away"));
    EXPECT_THAT(text, Not(HasSubstr("web-2-0")));
  }
  EXPECT_TRUE(only_guest(sent(state), "nobody").guests.empty());
}

TEST(ClusterView, ShowsTheStateOfAGuestsIndex) {
  OrderedJson state = cluster_of(1, 1);
  EXPECT_THAT(render_guests(sent(state), terminal), Not(HasSubstr("index")));
  state["guests"][0]["disk_index"] = "building";
  EXPECT_THAT(render_guests(sent(state), terminal), HasSubstr("index building"));
}

TEST(ClusterView, TellsWhyAGuestRunsNowhere) {
  OrderedJson state = cluster_of(2, 1);
  state["hosts"][1] = host("host-1", "dead", 1);
  const auto waits = [](const std::string& name) {
    return OrderedJson{{"name", name}, {"uuid", "uuid of " + name}, {"host", "host-1"}, {"text", "no bridge"}};
  };
  state = OrderedJson::parse(
      fields::encode(with_waiting(sent(state), sent({{"waiting", {waits("web-1-0"), waits("db")}}}))));
  ASSERT_EQ(state["guests"].size(), 3u);
  const std::string all = render_cluster(sent(state), terminal);
  EXPECT_THAT(all, HasSubstr("! web-1-0: down: no bridge\n  ! db: down: no bridge"));
  EXPECT_THAT(all, Not(HasSubstr("web-1-0 (off)"))) << "on no host";
  EXPECT_THAT(render_guests(only_guest(sent(state), "db"), terminal), HasSubstr("  db  off  protected\n"));
  EXPECT_EQ(fields::encode(with_waiting(sent(state), {})), state.dump());
}

TEST(ClusterView, KnowsAHostThatIsAlone) {
  OrderedJson state = cluster_of(2, 0);
  EXPECT_TRUE(has_others(sent(state)));
  state["hosts"][1]["state"] = "unknown";
  EXPECT_FALSE(has_others(sent(state)));
  EXPECT_FALSE(has_others(sent(cluster_of(1, 3))));
}

TEST(ClusterView, OutlivesWhatItDoesNotKnow) {
  for (const char* text :
       {"{}", R"({"hosts":[1,{"name":5}],"guests":[{"host":[]}],"migrations":[{}],"paths":{"a":1}})"}) {
    const OrderedJson state = OrderedJson::parse(text);
    EXPECT_NE(render_cluster(sent(state), terminal), "") << text;
    EXPECT_NE(render_cluster(sent(state), terminal, 3), "") << text;
    EXPECT_FALSE(has_others(sent(OrderedJson::object())));
  }
}

}  // namespace
}  // namespace dwcp::cli
