// What was said of a migration at its begin, beside what happened.
#include "reports/foretold_json.hpp"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "tests/unit/reports/sample.hpp"

namespace dwcp::reports {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using namespace std::chrono_literals;

MigrationResult sample() { return sample_result().migrations.front(); }

TEST(Foretold, StandsInALineWithWhetherItCameSo) {
  EXPECT_EQ(foretold_text(sample()), "2.10–4.90 s ✓ · downtime 40–82 ms (more) · 101–205 MiB ✓");
  MigrationResult m = sample();
  m.foretold->ends = "perhaps";
  EXPECT_THAT(foretold_text(m), HasSubstr("possibly 2.10–4.90 s"));
  m.foretold->downtime = {};
  EXPECT_EQ(foretold_text(m), "possibly 2.10–4.90 s ✓ · 101–205 MiB ✓") << "an end is not likely";
  m.foretold.reset();
  EXPECT_THAT(foretold_text(m), IsEmpty());
}

TEST(Foretold, ThatThereIsNoEndIsRightWhereItWasGivenUp) {
  MigrationResult m = sample();
  m.foretold->ends = "no";
  EXPECT_EQ(foretold_text(m), "does not converge ✗") << "it completed";
  m.outcome = "rolled_back";
  m.reason = Failure(Errc::not_converging, "after 30 rounds").message();
  EXPECT_EQ(foretold_text(m), "does not converge ✓");
  m.foretold->ends = "yes";
  EXPECT_THAT(foretold_text(m), HasSubstr("did not converge ✗"));
  m.reason = "the user asked for it";
  EXPECT_THAT(foretold_text(m), Not(HasSubstr("✗"))) << "that says nothing of the forecast";
}

TEST(Foretold, OfManyIsCounted) {
  std::vector<MigrationResult> many(3, sample());
  many[1].downtime = 50ms;
  many[2].foretold.reset();
  EXPECT_EQ(foretold_text(many), "held: outcome 2/2, time 2/2, downtime 1/2, bytes 2/2");
  EXPECT_THAT(foretold_text(std::vector<MigrationResult>{}), IsEmpty());
}

TEST(Foretold, IsInResultsAndMissingInThoseOfOld) {
  const Result result = sample_result();
  nlohmann::ordered_json json = nlohmann::ordered_json::parse(to_json(result));
  const auto& before = json["migrations"][0]["forecast"]["before"];
  EXPECT_EQ(before["total_time_s"]["likely"], 2.6);
  EXPECT_EQ(before["came_so"]["total_time_s"], true);
  EXPECT_EQ(before["came_so"]["downtime_s"], false);
  const auto back = parse_result(json.dump()).value().migrations.front().foretold;
  ASSERT_TRUE(back);
  EXPECT_EQ(back->after, 250ms);
  EXPECT_EQ(back->wire.most, MiB(205));
  EXPECT_EQ(back->known.at("rtt_s"), 0.076);
  json["migrations"][0]["forecast"].erase("before");
  EXPECT_FALSE(parse_result(json.dump()).value().migrations.front().foretold);
}

}  // namespace
}  // namespace dwcp::reports
