// Whether a move keeps to its limits, and what would make it.
#include "engine/node/forecasts/admission.hpp"

#include <gmock/gmock.h>

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;
using Ends = pba::MigrationForecast::Ends;

// A guest on a line of 100 Mbit/s, forecast by the calculation itself.
class Admission : public testing::Test {
 protected:
  Foretold judged(BitRate writes, const Order& order) {
    const pba::MovingGuest guest{
        .memory = GiB(1), .writes = writes, .working_set = MiB(256), .shrinks = pba::Shrinks{0.5, 0.5}};
    const pba::MovingPath path{.rate = {BitRate(95'000'000), BitRate(96'000'000), BitRate(98'000'000),
                                        BitRate(99'000'000), BitRate(100'000'000)},
                               .rtt = 20ms};
    const auto policy = [](const Order& o) {
      migration::Policy made = migration::UsualPolicy();
      made.throttle_max = o.throttle_max.value_or(0);
      if (o.downtime_max) made.downtime_max = *o.downtime_max;
      if (o.timeout) made.timeout = *o.timeout;
      if (o.within) made.within = *o.within;
      return made;
    };
    const Ask ask = [&](const Order& other) {
      ++asked;
      pba::MovingTerms terms = terms_without_time(policy(other), migration::UsualPolicy());
      if (other.movement == migration::Movement::post_copy) terms.by = pba::MovingBy::post_copy;
      return pba::forecast(guest, path, terms);
    };
    Foretold said;
    judge(said, order, policy(order), ask);
    return said;
  }
  static std::vector<std::string> options(const Foretold& said) {
    std::vector<std::string> all;
    for (const Remedy& one : said.remedies) all.push_back(one.option);
    return all;
  }
  unsigned asked = 0;
};

TEST_F(Admission, what_fits_needs_no_remedy) {
  const Foretold said = judged(BitRate(1'000'000), {});
  EXPECT_EQ(said.fits, Fits::yes);
  EXPECT_TRUE(said.remedies.empty());
  EXPECT_EQ(asked, 1u);
  EXPECT_THAT(said.text, StartsWith("it takes "));
}

TEST_F(Admission, too_little_time_is_named_with_the_time_that_would_do) {
  Order order;
  order.timeout = 10s;
  const Foretold said = judged(BitRate(1'000'000), order);
  EXPECT_EQ(said.said->ends, Ends::yes) << "how long it takes is said, whatever time there is";
  EXPECT_GT(said.said->total_time.likely, 40s);
  EXPECT_EQ(said.fits, Fits::no);
  ASSERT_FALSE(said.remedies.empty());
  EXPECT_THAT(options(said), testing::Contains(StartsWith("--timeout ")));
  EXPECT_THAT(said.text, HasSubstr("10 s, which is too short"));
  EXPECT_THAT(said.text, HasSubstr("--timeout "));

  // What was said would do does.
  for (const Remedy& one : said.remedies) {
    if (!one.option.starts_with("--timeout ")) continue;
    order.timeout = parse_duration(one.option.substr(10)).value();
    EXPECT_EQ(judged(BitRate(1'000'000), order).fits, Fits::yes);
  }
}

TEST_F(Admission, one_that_is_wanted_to_be_over_is_held_against_that) {
  Order order;
  order.within = 10s;
  const Foretold said = judged(BitRate(1'000'000), order);
  EXPECT_EQ(said.time_max, 10s);
  EXPECT_EQ(said.fits, Fits::no);
  EXPECT_THAT(options(said), testing::Contains(StartsWith("--within ")));
}

TEST_F(Admission, a_guest_that_writes_too_much_could_go_by_post_copy_or_stand_still_for_longer) {
  const BitRate busy(400'000'000);
  const Foretold said = judged(busy, {});
  EXPECT_EQ(said.said->ends, Ends::no);
  EXPECT_EQ(said.fits, Fits::no);
  EXPECT_THAT(options(said), testing::Contains("--post-copy"));
  EXPECT_THAT(options(said), testing::Contains("--throttle-max 99"));
  EXPECT_THAT(said.text, StartsWith("it does not converge"));
  bool downtime = false;
  for (const Remedy& one : said.remedies) {
    if (!one.option.starts_with("--max-downtime ")) continue;
    downtime = true;
    Order order;
    order.downtime_max = parse_duration(one.option.substr(15)).value();
    EXPECT_EQ(judged(busy, order).fits, Fits::yes) << one.option;
    order.downtime_max = *order.downtime_max / 3;
    EXPECT_NE(judged(busy, order).fits, Fits::yes) << "much less would have done, too";
  }
  EXPECT_TRUE(downtime);
}

TEST_F(Admission, of_what_is_not_known_only_that_is_said) {
  Foretold said;
  said.unknown = {"the path", "the weather"};
  judge(said, {}, {}, [](const Order&) { return std::nullopt; });
  EXPECT_EQ(said.fits, std::nullopt);
  EXPECT_TRUE(said.remedies.empty());
  EXPECT_EQ(said.text, "not known: the path; the weather");
}

pba::MigrationForecast takes(Duration least, Duration likely, Duration most, Ends ends = Ends::yes) {
  pba::MigrationForecast said;
  said.ends = ends;
  said.total_time = {least, likely, most};
  return said;
}

TEST(BesideOthers, AllTakeNoLongerThanOneAfterTheOther) {
  const Said apart = takes(5s, 10s, 20s);
  EXPECT_EQ(beside_others(takes(15s, 160s, 770s), apart, 3)->total_time, (pba::Range<Duration>{15s, 40s, 80s}));
  EXPECT_EQ(beside_others(takes(15s, 30s, 50s), apart, 3)->total_time, (pba::Range<Duration>{15s, 30s, 50s}));
  EXPECT_EQ(beside_others(takes(5s, 10s, 20s), apart, 0)->total_time, apart->total_time);
}

TEST(BesideOthers, WhoWritesTooMuchForAPartOfThePathWaitsForTheOthers) {
  const Said said = beside_others(takes(1s, 2s, 3s, Ends::no), takes(5s, 10s, 20s), 1);
  EXPECT_EQ(said->ends, Ends::perhaps);
  EXPECT_EQ(said->total_time, (pba::Range<Duration>{5s, 20s, 40s}));
  const Said never = beside_others(takes(1s, 2s, 3s, Ends::no), takes(1s, 2s, 3s, Ends::no), 1);
  EXPECT_EQ(never->ends, Ends::no) << "it does so alone, too";
}

TEST(AsOne, MovesThatWentTogetherShowWhatAllOfThemGot) {
  migration::Report report;
  report.bytes_wire = report.bytes_acknowledged = MiB(30);
  report.bytes_guest = MiB(60);
  report.transfer_time = 10s;
  const migration::Report all = as_one(report, 3);
  EXPECT_EQ(all.bytes_wire, MiB(120));
  EXPECT_EQ(all.bytes_acknowledged, MiB(120));
  EXPECT_EQ(all.bytes_guest, MiB(240));
  EXPECT_EQ(all.transfer_time, report.transfer_time);
}

}  // namespace
}  // namespace dwcp::node
