// What is written has the keys that the description says, and what is read takes them.
#include "engine/api/documents.hpp"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "engine/api/schema.hpp"
#include "engine/node/messages/control_request.hpp"

namespace dwcp::api {
namespace {

using Ordered = nlohmann::ordered_json;
using testing::HasSubstr;

std::vector<std::string> keys_of(const Ordered& json) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : json.items()) keys.push_back(key);
  return keys;
}

std::vector<std::string> keys_in_schema(std::string_view schema) {
  std::vector<std::string> keys;
  for (const Key& key : schema_named(schema).keys) keys.emplace_back(key.name);
  return keys;
}

TEST(Documents, HaveTheKeysOfTheirSchemas) {
  node::ClusterHost host{.name = "host-a"};
  EXPECT_EQ(keys_of(Ordered::parse(text_of(host, TimePoint{}))), keys_in_schema("Host"));
  host.figures = node::HostFigures{};
  EXPECT_EQ(keys_of(Ordered::parse(text_of(host, TimePoint{}))), keys_in_schema("Host"));
  EXPECT_EQ(keys_of(Ordered::parse(text_of(node::ClusterGuest{}))), keys_in_schema("Guest"));
  EXPECT_EQ(keys_of(Ordered::parse(text_of(node::ClusterPath{}))), keys_in_schema("Path"));
  EXPECT_EQ(keys_of(Ordered::parse(text_of(node::ClusterMigration{}))), keys_in_schema("Migration"));
}

TEST(Documents, AreWrittenOnceForEachList) {
  Documents documents;
  const auto guests = node::share<node::ClusterGuest>(
      {{.uuid = "1", .name = "\"<b>\xff", .host = "a"}, {.uuid = "2", .name = "b", .host = "a"}});
  const SharedText text = documents.guests(guests);
  EXPECT_EQ(Ordered::parse(*text)["guests"].size(), 2u);
  EXPECT_EQ(Ordered::parse(*text)["guests"][0]["name"], "\"<b>\xef\xbf\xbd");
  EXPECT_EQ(documents.guests(guests), text);
  EXPECT_NE(documents.guests(node::share<node::ClusterGuest>({})), text);
}

// A value that suits the key.
Ordered sample(const Key& key) {
  switch (key.kind) {
    case Kind::text:
      return key.of.empty() ? "web-1" : std::string(key.of.substr(0, key.of.find('|')));
    case Kind::texts:
      return Ordered::array({"vda"});
    case Kind::whole:
    case Kind::number:
      return 5;
    case Kind::flag:
      return true;
    default:
      return {};
  }
}

TEST(Documents, AreReadAsTheyWereWritten) {
  node::ClusterState state;
  node::ClusterHost host{.name = "host-a"};
  host.presence = node::Presence::alive;
  host.known = TimePoint(std::chrono::seconds(3));
  host.figures = node::HostFigures{.version = "1", .ready = true, .uptime = std::chrono::seconds(2)};
  host.figures->endpoints = {"10.0.0.1:4700"};
  host.figures->processors = 16;
  host.figures->processors_used = 2.5;
  host.figures->memory = GiB(64);
  host.figures->unsettled = 2;
  state.hosts = node::share<node::ClusterHost>({host, {.name = "host-b"}});
  node::ClusterGuest guest{.uuid = "1", .name = "web-1", .host = "host-a"};
  guest.state = node::Running::paused;
  guest.memory = GiB(1);
  guest.migration = "host-a.0.1";
  guest.cpu_forecast = pba::Range<double>{0.5, 1.25, 2};
  state.guests = node::share<node::ClusterGuest>({guest});
  node::ClusterPath path{.from = "host-a", .to = "host-b"};
  path.mode = mode::Mode::hybrid;
  path.rtt = std::chrono::milliseconds(20);
  path.loss = 0.25;
  state.paths = node::share<node::ClusterPath>({path});
  node::ClusterMigration migration{.id = "host-a.0.1", .guest = "web-1", .uuid = "1", .from = "host-a", .to = "host-b"};
  migration.state = node::JobState::running;
  migration.progress = "{\"phase\":\"copying\",\"round\":2}";
  state.migrations = node::share<node::ClusterMigration>({migration});

  Documents documents;
  const TimePoint now(std::chrono::seconds(5));
  std::string text = "{\"new_key\":1";
  for (const SharedText& list : {documents.hosts(state.hosts, now), documents.guests(state.guests),
                                 documents.paths(state.paths), documents.migrations(state.migrations)})
    text += "," + list->substr(1, list->size() - 2);
  const node::ClusterState read = read_state(text + "}", now);
  EXPECT_EQ(*read.hosts, *state.hosts);
  EXPECT_EQ(*read.guests, *state.guests);
  EXPECT_EQ(*read.paths, *state.paths);
  EXPECT_EQ(*read.migrations, *state.migrations);
  for (const char* wrong : {"", "[]x", "{\"guests\":[{}]}", "{\"hosts\":[{\"name\":1}]}", "{\"guests\":7}"})
    EXPECT_THROW(read_state(wrong, now), Error) << wrong;
}

TEST(MigrationOrder, TakesWhatItsSchemaSaysAndNothingElse) {
  Ordered all = Ordered::object();
  for (const Key& key : schema_named("MigrationOrder").keys) all[std::string(key.name)] = sample(key);
  all.update({{"bandwidth_max_bps", 1e6},
              {"allow_post_copy", false},
              {"post_copy", false},
              {"carry", false},
              {"map", {"bridge:a=b"}}});
  const auto order = node::parse_order(all.dump());
  ASSERT_TRUE(order) << order.error().detail;
  EXPECT_EQ(order->vm.text, "web-1");
  EXPECT_EQ(order->disks.copy, std::vector<std::string>{"vda"});
  all["follow"] = true;
  EXPECT_EQ(node::order_text(*order), node::order_text(*node::parse_order(node::order_text(*order))));
  const auto refused = node::parse_order(all.dump());
  ASSERT_FALSE(refused);
  std::string known;
  for (const std::string& key : keys_in_schema("MigrationOrder")) known += (known.empty() ? "" : ", ") + key;
  EXPECT_THAT(refused.error().detail, HasSubstr("unknown field \"follow\"; expected one of: " + known));
  EXPECT_FALSE(node::parse_order("[]"));
  EXPECT_FALSE(node::parse_order("{\"to\":\"host-b\"}"));
}

}  // namespace
}  // namespace dwcp::api
