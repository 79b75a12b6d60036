// What a node says of a migration before it begins.
#include "engine/node/forecasts/forecast.hpp"

#include <gmock/gmock.h>

#include "tests/unit/engine/node/two_nodes.hpp"

namespace dwcp::node {
namespace {

using test::Json;
using testing::HasSubstr;
using Ends = pba::MigrationForecast::Ends;

class NodeForecast : public test::TwoNodes {
 protected:
  Foretold ask(Order order, Look look = Look::known) {
    return a_.call<Foretold>([order, look](Node& node) { return node.forecaster().forecast(order, look); });
  }
  static Order to_b(const std::string& guest = "web-1") {
    Order order;
    order.vm = vm(guest);
    order.to = "host-b";
    return order;
  }
  Errc refusal_of(const Order& order) {
    try {
      ask(order);
    } catch (const Error& error) {
      return static_cast<Errc>(error.code().value());
    }
    return Errc::internal;
  }
};

TEST_F(NodeForecast, of_a_path_that_nobody_has_used_is_not_known_and_what_would_help_is_said) {
  start();
  const Foretold said = ask(to_b());
  EXPECT_FALSE(said.said);
  EXPECT_FALSE(said.fits);
  ASSERT_EQ(said.unknown.size(), 1u);
  EXPECT_THAT(said.unknown[0], HasSubstr("'host-b'"));
  EXPECT_THAT(said.text, HasSubstr("--try-path"));
}

TEST_F(NodeForecast, a_path_that_was_tried_is_known) {
  start();
  a_.call<void>([](Node& node) { return node.forecaster().try_path("host-b"); });
  const Foretold said = ask(to_b(), Look::measure);
  ASSERT_TRUE(said.said);
  EXPECT_LT(said.said->total_time.least, said.said->total_time.most);
  EXPECT_GE(said.said->wire.most, MiB(1));
  EXPECT_TRUE(said.unknown.empty());
  EXPECT_NEAR(said.blank.value(), 0.35, 0.15) << "it has never moved: a sample of its memory says that";
  EXPECT_LT(said.shrinks.value(), 1 - *said.blank);
}

TEST_F(NodeForecast, of_the_next_guest_follows_from_the_last_and_stands_in_its_report) {
  start();
  EXPECT_EQ(end_of(migrate("web-1"))["report"]["outcome"], "completed");
  const Foretold said = ask(to_b("web-2"));
  ASSERT_TRUE(said.said);
  EXPECT_EQ(said.from, "host-a");
  EXPECT_NE(said.said->ends, Ends::no);
  const Json report = end_of(migrate("web-2"))["report"];
  const Json before = report["forecast"]["before"];
  ASSERT_TRUE(before.is_object()) << report;
  EXPECT_EQ(before["after_s"], 0.0) << "it was known when it began";
  for (const char* figure : {"total_time_s", "downtime_s", "bytes_wire"}) {
    EXPECT_LE(before[figure]["least"], before[figure]["likely"]) << figure;
    EXPECT_LE(before[figure]["likely"], before[figure]["most"]) << figure;
  }
}

static_assert(std::is_copy_constructible_v<Forecaster>, "it is in a public header, and was released as copyable");

TEST_F(NodeForecast, reads_the_report_of_a_listed_migration_once) {
  start();
  a_.call<void>([](Node& node) { return node.forecaster().try_path("host-b"); });
  const auto shrinks_after = [this](const std::string& id, const std::string& report) {
    ClusterMigration migration;
    migration.id = id;
    migration.guest = "web-7";
    migration.uuid = "another guest of the kind";
    migration.ended_at = "1";
    migration.report = report;
    a_.call<void>([listed = std::vector{migration}](Node& node) -> Task<void> {
      node.forecaster().learn(listed);
      co_return;
    });
    return ask(to_b()).shrinks;
  };
  const std::string quarter = R"({"classes":{"zstd":{"bytes_in":4194304,"bytes_out":1048576}}})";
  const auto unknown = shrinks_after("a", "{}");
  EXPECT_EQ(shrinks_after("a", quarter), unknown) << "it was parsed again";
  EXPECT_THAT(shrinks_after("b", quarter), testing::Optional(testing::DoubleNear(0.25, 0.01)));
}

TEST_F(NodeForecast, refuses_what_a_migration_would_be_refused) {
  start();
  Order order = to_b("web-9");
  EXPECT_EQ(refusal_of(order), Errc::not_found);
  order = to_b();
  order.to = "host-z";
  EXPECT_EQ(refusal_of(order), Errc::bad_value);
  order.to = "host-a";
  EXPECT_EQ(refusal_of(order), Errc::bad_value);
}

}  // namespace
}  // namespace dwcp::node
