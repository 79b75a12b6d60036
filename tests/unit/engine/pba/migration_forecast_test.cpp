#include "engine/pba/migration_forecast.hpp"

#include <gtest/gtest.h>

#include <cmath>

#include "engine/base/random.hpp"

namespace dwcp::pba {
namespace {

using namespace std::chrono_literals;
using Ends = MigrationForecast::Ends;

Quantiles<BitRate> about(std::uint64_t mbits) {
  const auto share = [&](std::uint64_t percent) { return BitRate(mbits * 10'000 * percent); };
  return {share(90), share(95), share(100), share(102), share(104)};
}

const MovingGuest quiet{.memory = GiB(4), .shrinks = Shrinks{0.5, 0.3}};
const MovingPath fast{.rate = about(1000), .rtt = 1ms};

template <class T>
void expect_ascending(const Range<T>& range) {
  EXPECT_LE(range.least, range.likely);
  EXPECT_LE(range.likely, range.most);
}

TEST(MigrationForecast, a_quiet_guest_takes_as_long_as_its_bytes_on_the_line) {
  const auto said = forecast(quiet, fast, {}).value();
  EXPECT_EQ(said.ends, Ends::yes);
  EXPECT_NEAR(to_seconds(said.total_time.likely), 17.2, 0.5);  // 2 GiB at 1 Gbit/s
  EXPECT_NEAR(static_cast<double>(said.wire.likely.value), 0.5 * 4.3e9, 2e7);
  EXPECT_LT(said.downtime.likely, 100ms);
  EXPECT_FALSE(said.over_downtime);
  expect_ascending(said.total_time);
  expect_ascending(said.downtime);
  expect_ascending(said.wire);
}

TEST(MigrationForecast, nothing_is_said_of_a_path_that_nobody_knows) { EXPECT_FALSE(forecast(quiet, {}, {})); }

TEST(MigrationForecast, a_guest_that_writes_more_than_the_path_carries_does_not_end_unless_it_may_be_throttled) {
  MovingGuest busy = quiet;
  busy.writes = BitRate(8'000'000'000);
  busy.working_set = GiB(2);
  EXPECT_EQ(forecast(busy, fast, {.throttle_max = 0}).value().ends, Ends::no);
  EXPECT_EQ(forecast(busy, fast, {.throttle_max = 0}).value().downtime.likely, 0s);

  const auto throttled = forecast(busy, fast, {.throttle_max = 99}).value();
  EXPECT_EQ(throttled.ends, Ends::yes);
  EXPECT_GT(throttled.throttle_percent, 50);

  const auto stopped = forecast(busy, fast, {.throttle_max = 0, .when_stubborn = WhenStubborn::stop_guest}).value();
  EXPECT_EQ(stopped.ends, Ends::yes);
  EXPECT_GT(stopped.downtime.likely, 3s);
  EXPECT_TRUE(stopped.over_downtime);

  EXPECT_EQ(forecast(busy, fast, {.by = MovingBy::post_copy, .throttle_max = 0}).value().ends, Ends::yes);
}

TEST(MigrationForecast, what_lies_on_the_edge_is_not_promised) {
  MovingGuest busy = quiet;
  busy.working_set = GiB(1);
  unsigned perhaps = 0;
  Ends last = Ends::yes;
  for (std::uint64_t mbits = 100; mbits < 20'000; mbits = mbits * 11 / 10) {
    busy.writes = BitRate(mbits * 1'000'000);
    const Ends ends = forecast(busy, fast, {.throttle_max = 0}).value().ends;
    EXPECT_FALSE(last == Ends::yes && ends == Ends::no) << "from one to the other at " << to_string(busy.writes);
    perhaps += ends == Ends::perhaps;
    last = ends;
  }
  EXPECT_GT(perhaps, 0);
  EXPECT_EQ(last, Ends::no);
}

TEST(MigrationForecast, time_that_does_not_suffice_is_said) {
  EXPECT_EQ(forecast(quiet, fast, {.timeout = 5s}).value().ends, Ends::no);
  EXPECT_LE(forecast(quiet, fast, {.timeout = 5s}).value().total_time.likely, 5s);
  EXPECT_EQ(forecast(quiet, fast, {.timeout = 18s}).value().ends, Ends::perhaps);
  EXPECT_EQ(forecast(quiet, fast, {.timeout = 60s}).value().ends, Ends::yes);
}

TEST(MigrationForecast, what_is_done_when_time_is_up_is_part_of_it) {
  MovingTerms terms{.timeout = 5s, .when_late = WhenLate::stop_guest};
  const auto stopped = forecast(quiet, fast, terms).value();
  EXPECT_EQ(stopped.ends, Ends::yes);
  EXPECT_GT(stopped.downtime.likely, 10s) << "the rest follows while it stands still";
  terms.when_late = WhenLate::post_copy;
  const auto fetching = forecast(quiet, fast, terms).value();
  EXPECT_EQ(fetching.ends, Ends::yes);
  EXPECT_LT(fetching.downtime.likely, 1s);
}

TEST(MigrationForecast, one_that_takes_long_comes_to_an_end_all_the_same) {
  const MovingGuest large{.memory = GiB(1024), .shrinks = Shrinks{0.5, 0.3}};
  const auto said = forecast(large, {.rate = about(100), .rtt = 1ms}, {}).value();
  EXPECT_EQ(said.ends, Ends::yes);
  EXPECT_GT(said.total_time.likely, 12h);
}

TEST(MigrationForecast, processors_may_be_what_limits) {
  MovingPath busy = fast;
  busy.processed = {BitRate(400'000'000), BitRate(800'000'000), BitRate(1'600'000'000)};  // 100 MB/s of memory
  const auto said = forecast(quiet, busy, {}).value();
  EXPECT_NEAR(to_seconds(said.total_time.likely), 43, 1);
  EXPECT_GT(said.total_time.most, 80s);
  busy.processed.likely = BitRate(0);  // as far as is known they do not
  const auto unseen = forecast(quiet, busy, {}).value();
  EXPECT_NEAR(to_seconds(unseen.total_time.likely), 17.2, 0.5);
  EXPECT_GT(unseen.total_time.most, 60s);
}

TEST(MigrationForecast, what_is_known_less_well_has_a_wider_interval) {
  const auto width = [](const MigrationForecast& f) { return f.total_time.most - f.total_time.least; };
  MovingGuest stranger = quiet;
  stranger.shrinks.reset();
  EXPECT_GT(width(forecast(stranger, fast, {}).value()), width(forecast(quiet, fast, {}).value()));
  MovingPath train = fast;
  train.rate.p5 = BitRate(100'000'000);
  EXPECT_GT(width(forecast(quiet, train, {}).value()), width(forecast(quiet, fast, {}).value()));
}

TEST(MigrationForecast, a_decision_of_others_is_part_of_the_downtime) {
  MovingPath asks = fast;
  asks.decision = 200ms;
  EXPECT_NEAR(
      to_seconds(forecast(quiet, asks, {}).value().downtime.likely - forecast(quiet, fast, {}).value().downtime.likely),
      0.2, 1e-6);
}

TEST(MigrationForecast, a_guest_that_comes_back_to_its_pages_takes_fewer_bytes) {
  MovingGuest anywhere = quiet;
  anywhere.writes = anywhere.writes_at_once = BitRate(2'000'000'000);
  MovingGuest same = anywhere;
  same.writes_at_once = anywhere.writes * 4;
  EXPECT_LT(forecast(same, fast, {})->wire.likely * 3, forecast(anywhere, fast, {})->wire.likely * 2);
}

TEST(MigrationForecast, streams_that_are_carried_shrink_on_slow_paths_only) {
  MovingGuest guest = quiet;
  guest.blank = 0.25;
  const auto share = [&](std::uint64_t mbits) {
    const auto said = forecast(guest, {.rate = about(mbits), .rtt = 100us}, {.by = MovingBy::carried});
    return static_cast<double>(said->wire.likely.value) / static_cast<double>(guest.memory.value);
  };
  EXPECT_NEAR(share(100), 0.52, 0.02);
  EXPECT_NEAR(share(25'000), 0.75, 0.01);
}

TEST(MigrationForecast, whatever_is_asked_there_is_an_answer) {
  Random random(7);
  const auto any = [&](double most) { return static_cast<std::uint64_t>(std::pow(most, random.uniform())) - 1; };
  for (int i = 0; i < 2000; ++i) {
    const MovingGuest guest{
        .memory = Bytes(any(1e14)),
        .writes = BitRate(any(1e13)),
        .working_set = Bytes(any(1e14)),
        .disks = Bytes(any(1e15)),
        .shrinks = random.chance(0.5) ? std::optional(Shrinks{random.uniform(), random.uniform()}) : std::nullopt};
    MovingPath path{.rate = about(any(1e6)), .rtt = Duration(any(1e10)), .loss = random.uniform()};
    if (random.chance(0.3)) path.rate.p5 = BitRate(0);
    const MovingTerms terms{.by = static_cast<MovingBy>(random.below(3)),
                            .downtime_max = Duration(any(1e10)),
                            .throttle_max = static_cast<unsigned>(random.below(100)),
                            .when_stubborn = static_cast<WhenStubborn>(random.below(3)),
                            .timeout = Duration(any(1e13))};
    const auto said = forecast(guest, path, terms);
    if (!said) continue;
    expect_ascending(said->total_time);
    expect_ascending(said->downtime);
    expect_ascending(said->wire);
    ASSERT_GE(said->total_time.least, 0s);
    ASSERT_LE(said->throttle_percent, terms.throttle_max);
  }
}

}  // namespace
}  // namespace dwcp::pba
