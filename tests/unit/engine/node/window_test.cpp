#include "engine/node/rollout/window.hpp"

#include <gmock/gmock.h>

namespace dwcp::node {
namespace {

int offset_minutes(std::string_view rule, std::chrono::sys_days day, int utc_minute) {
  return static_cast<int>(utc_offset_at(rule, CalendarTime(day + std::chrono::minutes(utc_minute))).value().count());
}

TEST(TimeZoneRule, ChangesAtTheTransitionsOfBothHemispheres) {
  using std::chrono::year;
  const char* berlin = "CET-1CEST,M3.5.0,M10.5.0/3";
  EXPECT_EQ(offset_minutes(berlin, year(2027) / 3 / 28, 59), 60);
  EXPECT_EQ(offset_minutes(berlin, year(2027) / 3 / 28, 60), 120);
  EXPECT_EQ(offset_minutes(berlin, year(2027) / 10 / 31, 59), 120);
  EXPECT_EQ(offset_minutes(berlin, year(2027) / 10 / 31, 60), 60);
  const char* lord_howe = "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0";
  EXPECT_EQ(offset_minutes(lord_howe, year(2027) / 1 / 1, 0), 660);
  EXPECT_EQ(offset_minutes(lord_howe, year(2027) / 7 / 1, 0), 630);
  EXPECT_EQ(offset_minutes("EST5", year(2027) / 7 / 1, 0), -300);
}

TEST(TimeZoneRule, HasNoOffsetForOtherText) {
  for (const char* rule : {"", "CET", "CET-1CEST,J60,J300", "CET-1CEST,M3.5.0"})
    EXPECT_FALSE(utc_offset_at(rule, CalendarTime())) << rule;
}

TEST(MaintenanceWindow, TakesAZoneButNoPath) {
  EXPECT_EQ(parse_window("Sat 22:00-04:00 America/New_York").value().zone, "America/New_York");
  EXPECT_FALSE(parse_window("Sat 22:00-04:00 ../../etc/passwd"));
}

}  // namespace
}  // namespace dwcp::node
