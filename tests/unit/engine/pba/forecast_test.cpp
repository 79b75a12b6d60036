#include "engine/pba/forecast.hpp"

#include <gtest/gtest.h>

namespace dwcp::pba {
namespace {

using namespace std::chrono_literals;

const NodeId london("london"), paris("paris");

// A path that a migration fills, or hardly uses, as engine/mode hears of it.
class Seen {
 public:
  void fill(const NodeId& peer, Duration lasts, std::uint64_t mbits, bool limited = false) {
    for (const TimePoint end = now + lasts; now < end; now += 250ms) {
      // Measurements are never quite the same.
      const BitRate rate(mbits * 1'000'000 + 1000 * (++count_ % 7));
      paths.add(
          peer, source_,
          {.time = now, .rtt = rtt, .rate = rate, .limited = limited, .segments = 1000, .repeated = 1, .streams = 8});
      forecasts.look(paths);
    }
  }
  mode::Paths paths;
  Forecasts forecasts;
  TimePoint now{1h};
  Duration rtt = 20ms;

 private:
  mode::Source source_ = paths.new_source();
  unsigned count_ = 0;
};

TEST(Forecasts, of_a_path_are_made_of_what_the_mode_has_seen) {
  Seen seen;
  EXPECT_FALSE(seen.forecasts.path(london, seen.now));
  seen.fill(london, 1min, 100);
  const auto said = seen.forecasts.path(london, seen.now + 5s);
  ASSERT_TRUE(said);
  EXPECT_NEAR(static_cast<double>(said->rate.p50.value), 100e6, 1e6);
  EXPECT_NEAR(to_seconds(said->rtt.p50), 0.02, 0.001);
  EXPECT_NEAR(said->loss.p50, 0.001, 1e-4);
  EXPECT_FALSE(said->rate_is_least);
  EXPECT_FALSE(seen.forecasts.path(paris, seen.now));
}

TEST(Forecasts, a_path_that_is_hardly_used_is_no_slower_and_no_surer) {
  Seen seen;
  seen.fill(london, 10s, 100);
  const auto before = seen.forecasts.path(london, seen.now)->rate;
  seen.fill(london, 5min, 1, true);
  const auto after = seen.forecasts.path(london, seen.now)->rate;
  EXPECT_NEAR(static_cast<double>(after.p50.value), 100e6, 1e6);
  EXPECT_LE(after.p5, before.p5);
  EXPECT_GE(after.p95, before.p95);
}

TEST(Forecasts, queueing_on_a_full_port_is_not_the_latency_of_a_local_path) {
  Seen seen;
  seen.rtt = 100us;
  seen.fill(london, 1s, 9000);
  seen.rtt = 8ms;
  seen.fill(london, 1min, 9000);
  EXPECT_EQ(seen.forecasts.meanwhile(london, seen.now, {})->rtt, 100us);
  seen.rtt = 80ms;  // more than a port's queue holds, so the route has changed
  seen.fill(london, 1min, 100);
  EXPECT_GT(seen.forecasts.meanwhile(london, seen.now, {})->rtt, 50ms);
}

TEST(Forecasts, of_a_migration_take_the_path_to_its_peer) {
  Seen seen;
  seen.fill(london, 1min, 100);
  seen.fill(paris, 1min, 1000);
  const MovingGuest guest{.memory = GiB(1), .shrinks = Shrinks{0.5, 0.5}};
  const auto to = [&](const NodeId& peer) { return seen.forecasts.migration(peer, seen.now, guest, {}, {}); };
  EXPECT_NEAR(to_seconds(to(london)->total_time.likely), 43, 2);
  EXPECT_NEAR(to_seconds(to(paris)->total_time.likely), 4.4, 0.5);
  EXPECT_FALSE(to(NodeId("oslo")));
}

TEST(Forecasts, a_path_that_was_seen_for_a_moment_or_long_ago_is_less_sure) {
  const auto width = [](const MovingPath& path) {
    return static_cast<double>(path.rate.p95.value) / static_cast<double>(path.rate.p5.value);
  };
  Seen glimpse, minute;
  glimpse.fill(london, 500ms, 100);
  minute.fill(london, 1min, 100);
  const auto moment = glimpse.forecasts.meanwhile(london, glimpse.now, {});
  ASSERT_TRUE(moment);
  EXPECT_NEAR(static_cast<double>(moment->rate.p50.value), 100e6, 1e6);
  EXPECT_GT(width(*moment), 4);
  const double fresh = width(*minute.forecasts.meanwhile(london, minute.now, {}));
  EXPECT_LT(fresh, 3);
  EXPECT_GT(width(*minute.forecasts.meanwhile(london, minute.now + 5h, {})), 3 * fresh);
  EXPECT_FALSE(minute.forecasts.meanwhile(paris, minute.now, {}));
}

TEST(Forecasts, the_next_transfer_gets_what_the_last_one_got) {
  Seen seen;
  const auto rate = [&] { return seen.forecasts.meanwhile(london, seen.now, {})->rate; };
  seen.fill(london, 10s, 100);
  seen.forecasts.glimpse(london, BitRate(80'000'000), seen.now);
  EXPECT_EQ(rate().p50, BitRate(80'000'000));
  EXPECT_GT(rate().p5, BitRate(60'000'000));
  EXPECT_LT(rate().p95, BitRate(100'000'000));
}

TEST(Forecasts, one_that_is_under_way_is_a_lower_bound_until_the_path_was_measured) {
  Seen seen;
  seen.forecasts.glimpse(london, BitRate(1'000), seen.now, 10ms);
  EXPECT_FALSE(seen.forecasts.meanwhile(london, seen.now, {})) << "its first bytes say nothing";
  seen.forecasts.glimpse(london, BitRate(50'000'000), seen.now, 10ms);
  seen.forecasts.glimpse(london, BitRate(20'000'000), seen.now, 10ms);
  const auto known = seen.forecasts.meanwhile(london, seen.now, {});
  ASSERT_TRUE(known);
  EXPECT_EQ(known->rate.p50, BitRate(50'000'000));
  EXPECT_EQ(known->rtt, 10ms);
  EXPECT_TRUE(known->rate_is_least);
  seen.forecasts.glimpse(london, BitRate(30'000'000), seen.now);
  seen.forecasts.glimpse(london, BitRate(90'000'000), seen.now, 10ms);
  EXPECT_EQ(seen.forecasts.meanwhile(london, seen.now, {})->rate.p50, BitRate(30'000'000));
}

TEST(Forecasts, only_so_many_peers_are_kept) {
  Seen seen;
  for (std::size_t i = 0; i < Forecasts::peers_max + 2; ++i) seen.fill(NodeId("host-" + std::to_string(i)), 500ms, 10);
  EXPECT_FALSE(seen.forecasts.path(NodeId("host-0"), seen.now));
  EXPECT_TRUE(seen.forecasts.path(NodeId("host-" + std::to_string(Forecasts::peers_max + 1)), seen.now));
}

TEST(Shrinks, are_of_what_was_read) {
  EXPECT_FALSE(shrinks_of(Bytes(0), Bytes(0), Bytes(0), Bytes(0)));
  const auto both = shrinks_of(MiB(100), MiB(40), MiB(10), MiB(1)).value();
  EXPECT_DOUBLE_EQ(both.first, 0.4);
  EXPECT_DOUBLE_EQ(both.again, 0.1);
  EXPECT_DOUBLE_EQ(shrinks_of(MiB(100), MiB(40), KiB(8), Bytes(1)).value().again, 0.4) << "two pages say nothing";
}

}  // namespace
}  // namespace dwcp::pba
