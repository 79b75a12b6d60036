// What scenarios are too short for: budgets over hours, the store's limits, and damaged files.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "engine/history/slo.hpp"
#include "engine/history/store.hpp"
#include "engine/platform/native/native_platform.hpp"

namespace dwcp::history {
namespace {

using namespace std::chrono_literals;

constexpr Time t0 = std::chrono::sys_days(std::chrono::year(2026) / 1 / 1);

Segment segment_of(const std::string& host, Time until, const std::vector<Entry>& entries = {}) {
  std::string text = to_line({t0, "segment", host, "1"}) + to_line({t0, "host", host, "recording"});
  for (const Entry& entry : entries) text += to_line(entry);
  return {{host, host, t0, until, text.size()}, text};
}

Entry guest(Millis at, const std::string& state) { return {t0 + at, "guest", "u", state, {{"name", "web"}}}; }

Availability total_at(Millis at, const std::vector<Segment>& segments) {
  return slo_report(Observations(segments), {{t0, t0 + at}, t0 + at, 0.999}, {}).total;
}

TEST(Slo, AnAlertNeedsBothWindows) {
  const std::vector segments{
      segment_of("a", t0 + 200h, {guest(0h, "running"), guest(99h, "crashed"), guest(99h + 90s, "running")})};
  EXPECT_EQ(total_at(99h + 50s, segments).alert, "none");  // 14.4 times 3.6 s is 51.84 s
  EXPECT_EQ(total_at(99h + 53s, segments).alert, "critical");
  const Availability later = total_at(100h, segments);
  EXPECT_EQ(later.alert, "none");
  EXPECT_NEAR(later.burn_rates[0].rate, 25, 1e-6);
  EXPECT_NEAR(later.budget_left.value(), 0.75, 1e-6);
}

TEST(Slo, SilenceIsUnknownUntilTheLossIsConfirmed) {
  const std::vector segments{
      segment_of("a", t0 + 100s, {guest(0s, "running")}),
      segment_of("b", t0 + 900s, {{t0 + 300s, "lost", "a", "confirmed"}, {t0 + 400s, "removed", "a", "confirmed"}})};
  EXPECT_EQ(total_at(250s, segments).unknown_s, 150);
  const Availability total = total_at(900s, segments);
  EXPECT_EQ(total.outage_s, 300);
  EXPECT_EQ(total.presumed_s, 200);
  EXPECT_EQ(total.stopped_s, 500);
}

TEST(Slo, DamageNeverAddsUptime) {
  const Segment whole = segment_of("a", t0 + 100s, {guest(0s, "running"), guest(10s, "crashed")});
  for (std::size_t at = 0; at < whole.text.size(); ++at) {
    Segment damaged = whole;
    damaged.text[at] ^= 1;
    EXPECT_LE(total_at(100s, {damaged}).up_s, 10) << at;
  }
}

struct Stores : testing::Test {
  void TearDown() override { std::filesystem::remove_all(root); }

  std::filesystem::path root = testing::TempDir() + "dwcp-history-" + std::to_string(::getpid());
  platform::native::NativePlatform platform{{.process = "a", .root = root}};
  Config config{.space = KiB(96)};
  Store store{platform, "a", config}, reopened{platform, "a", config};
};

TEST_F(Stores, CopiesDoNotDisplaceOwnSegments) {
  const Segment own = segment_of("a", t0 + 1s);
  store.extend(own.info, own.text);
  for (int i = 1; i <= 9; ++i) {
    const Segment copy = segment_of(std::to_string(i), t0 + i * 1min);
    store.extend(copy.info, copy.text);
    platform.run(store.flush(t0 + 1h));
  }
  platform.run(reopened.load());
  std::string kept;
  for (const SegmentInfo& info : reopened.list({t0, end_of_time})) kept += info.id;
  EXPECT_EQ(kept, "6789a");
  EXPECT_FALSE(store.would_keep(segment_of("5", t0 + 5min).info, t0 + 1h));
}

TEST_F(Stores, ATornTailLosesOnlyItsOwnTime) {
  const Segment own = segment_of("a", t0 + 100s, {guest(10s, "running")});
  store.extend(own.info, own.text);
  platform.run(store.flush(t0 + 1h));
  std::filesystem::resize_file(root / "history/a", own.text.size() + 15);
  platform.run(reopened.load());
  EXPECT_EQ(reopened.size_of("a"), own.text.size());
  EXPECT_EQ(reopened.list({t0, end_of_time}).at(0).until, t0 + 10s);
}

}  // namespace
}  // namespace dwcp::history
