// What former moves say of the next one.
#include "engine/node/forecasts/past_moves.hpp"

#include <gmock/gmock.h>

#include "engine/node/forecasts/past_reports.hpp"
#include "engine/node/forecasts/processing.hpp"
#include "engine/node/messages/control_report.hpp"

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;

PastMove move(const std::string& guest, double first, const std::string& ended_at = "1") {
  return {.id = guest + "@" + ended_at,
          .guest = guest,
          .uuid = "uuid of " + guest,
          .ended_at = ended_at,
          .shrinks = {first, first / 2}};
}

TEST(PastMoves, tell_of_the_guest_itself_before_those_of_its_kind) {
  PastMoves past;
  EXPECT_FALSE(past.of("web-1", "uuid of web-1"));
  past.learn(move("web-2", 0.2));
  past.learn(move("web-3", 0.8));
  past.learn(move("db-1", 0.01));
  const auto kind = past.of("web-1", "uuid of web-1").value();
  EXPECT_NEAR(kind.shrinks.first, 0.4, 1e-9) << "the mean of ratios";
  EXPECT_GE(kind.off, 4) << "as far as they are apart";
  EXPECT_EQ(kind.says, "based on 2 other guests named 'web-...'");

  past.learn(move("web-1", 0.5));
  const auto own = past.of("web-1", "uuid of web-1").value();
  EXPECT_DOUBLE_EQ(own.shrinks.first, 0.5);
  EXPECT_LT(own.off, kind.off);
}

TEST(PastMoves, the_newest_of_a_guest_counts_in_whatever_order_they_are_heard_of) {
  PastMoves past;
  past.learn(move("web-1", 0.5, "2"));
  past.learn(move("web-1", 0.9, "1"));
  EXPECT_DOUBLE_EQ(past.of("web-1", "uuid of web-1")->shrinks.first, 0.5);
  EXPECT_TRUE(past.knows("uuid of web-1", "web-1@2"));
  past.learn(move("web-1", 0.7, "3"));
  EXPECT_DOUBLE_EQ(past.of("web-1", "uuid of web-1")->shrinks.first, 0.7);
}

TEST(PastMoves, are_bounded) {
  PastMoves past;
  for (std::size_t i = 0; i <= PastMoves::guests_max; ++i)
    past.learn(move("g" + std::to_string(i) + "x", 0.5, std::to_string(1'000'000 + i)));
  EXPECT_FALSE(past.of("g0x", "uuid of g0x"));
  EXPECT_TRUE(past.of("g1x", "uuid of g1x"));
}

TEST(PastMoves, are_read_from_what_hosts_report) {
  ClusterMigration migration;
  migration.id = "a.1.1";
  migration.report =
      R"({"classes":{"zero":{"bytes_in":1048576,"bytes_out":0},"zstd":{"bytes_in":3145728,"bytes_out":1048576},
                         "delta":{"bytes_in":4194304,"bytes_out":419430},"overhead":{"bytes_in":0,"bytes_out":9}}})";
  const auto shown = past_move_in(migration).value();
  EXPECT_DOUBLE_EQ(shown.shrinks.first, 0.25);
  EXPECT_NEAR(shown.shrinks.again, 0.1, 1e-6);
  EXPECT_DOUBLE_EQ(shown.blank, 0.25);
  for (const char* nothing :
       {"", "[]", "{}", R"({"classes":7})", R"({"classes":{"zero":{"bytes_in":-1}}})", "{\"classes\":"}) {
    migration.report = nothing;
    EXPECT_FALSE(past_move_in(migration)) << nothing;
  }
}

// Of 8 MiB, 4 were zeros; 2 more were written meanwhile, and went whole.
TEST(PastMoves, tell_what_was_sent_again_from_what_the_guest_holds) {
  ClusterMigration migration;
  migration.report = R"({"bytes_memory":8388608,"classes":{"zero":{"bytes_in":4194304,"bytes_out":0},
                                                           "zstd":{"bytes_in":6291456,"bytes_out":3145728}}})";
  const auto shown = past_move_in(migration).value();
  EXPECT_DOUBLE_EQ(shown.blank, 0.5);
  EXPECT_DOUBLE_EQ(shown.shrinks.first, 0.25);
  EXPECT_DOUBLE_EQ(shown.shrinks.again, 0.5);
}

ClusterMigration ended(const std::string& id, const std::string& ended_at = "1") {
  ClusterMigration migration;
  migration.id = id;
  migration.uuid = "the same guest";
  migration.ended_at = ended_at;
  migration.report = R"({"classes":{"zstd":{"bytes_in":4194304,"bytes_out":1048576}}})";
  return migration;
}

std::vector<std::string> new_ids(PastReports& reports, const std::vector<ClusterMigration>& migrations) {
  std::vector<std::string> ids;
  for (const PastMove& shown : reports.read_new(migrations)) ids.push_back(shown.id);
  return ids;
}

TEST(PastReports, parses_each_report_once) {
  PastReports reports;
  EXPECT_THAT(new_ids(reports, {ended("a"), ended("b")}), testing::ElementsAre("a", "b"));
  EXPECT_THAT(new_ids(reports, {ended("a"), ended("b"), ended("c")}), testing::ElementsAre("c"));
  EXPECT_THAT(new_ids(reports, {ended("a", "2")}), testing::ElementsAre("a")) << "a reused ID";
}

TEST(PastReports, remembers_reports_that_show_nothing) {
  PastReports reports;
  ClusterMigration failed = ended("a");
  failed.report = "{}";
  EXPECT_THAT(new_ids(reports, {failed}), testing::IsEmpty());
  EXPECT_THAT(new_ids(reports, {ended("a")}), testing::IsEmpty()) << "it was parsed again";
}

TEST(PastReports, waits_for_the_report_of_a_running_migration) {
  PastReports reports;
  ClusterMigration running = ended("a");
  running.report.clear();
  EXPECT_THAT(new_ids(reports, {running}), testing::IsEmpty());
  EXPECT_THAT(new_ids(reports, {ended("a")}), testing::ElementsAre("a"));
}

TEST(PastReports, starts_over_beyond_its_capacity) {
  PastReports reports(2);
  EXPECT_THAT(new_ids(reports, {ended("a"), ended("b"), ended("a"), ended("c")}), testing::ElementsAre("a", "b", "c"));
  EXPECT_THAT(new_ids(reports, {ended("c"), ended("a")}), testing::IsEmpty());
  EXPECT_THAT(new_ids(reports, {ended("a")}), testing::ElementsAre("a"));
}

TEST(PastReports, parses_a_list_longer_than_its_capacity_once) {
  PastReports reports(2);
  const std::vector listed{ended("a"), ended("b"), ended("c"), ended("d"), ended("e")};
  EXPECT_THAT(new_ids(reports, listed), testing::SizeIs(5));
  EXPECT_THAT(new_ids(reports, listed), testing::IsEmpty());
}

migration::Report of(Bytes guest, Bytes wire, Duration took) {
  migration::Report report;
  report.bytes_guest = guest;
  report.bytes_acknowledged = wire;
  report.transfer_time = took;
  return report;
}

TEST(Processing, is_known_where_the_path_had_room) {
  Processing processing;
  EXPECT_EQ(processing.expected().likely, BitRate(0));
  EXPECT_GT(processing.expected().least, BitRate(0)) << "they may limit, though";
  // 100 MB/s of memory became 50, on a path of 400 Mbit/s: that was full.
  processing.learn(of(Bytes(1'000'000'000), Bytes(500'000'000), 10s), BitRate(400'000'000));
  EXPECT_EQ(processing.expected().likely, BitRate(0));
  EXPECT_LT(processing.expected().least, BitRate(800'000'000));
  // The same on a path of 10 Gbit/s.
  processing.learn(of(Bytes(1'000'000'000), Bytes(500'000'000), 10s), BitRate(10'000'000'000));
  const auto seen = processing.expected();
  EXPECT_EQ(seen.likely, BitRate(800'000'000));
  EXPECT_LT(seen.least, seen.likely);
  EXPECT_GT(seen.most, seen.likely);
}

}  // namespace
}  // namespace dwcp::node
