#include "cli/agent/clock.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;

class Clock : public testing::Test {
 protected:
  void SetUp() override {
    const char* zone = std::getenv("TZ");
    before_ = zone ? std::optional<std::string>(zone) : std::nullopt;
    ::setenv("TZ", "Europe/Berlin", 1);
    ::tzset();
  }
  void TearDown() override {
    if (before_)
      ::setenv("TZ", before_->c_str(), 1);
    else
      ::unsetenv("TZ");
    ::tzset();
  }
  static std::time_t at(const char* text) {
    std::tm time{};
    ::strptime(text, "%Y-%m-%d %H:%M:%S", &time);
    time.tm_isdst = -1;
    return std::mktime(&time);
  }

 private:
  std::optional<std::string> before_;
};

TEST_F(Clock, ATimeOfDayIsTheNextOne) {
  const std::time_t now = at("2026-12-21 21:00:30");
  EXPECT_EQ(time_until("22:30", now).value(), 1h + 29min + 30s);
  EXPECT_EQ(time_until("21:00", now).value(), 23h + 59min + 30s);
  EXPECT_EQ(time_until("9:05", now).value(), 12h + 4min + 30s);
  EXPECT_EQ(time_until("2026-12-22 21:00", now).value(), 23h + 59min + 30s);
  EXPECT_EQ(time_until("2026-12-22T21:00", now).value(), 23h + 59min + 30s);
}

TEST_F(Clock, ADayMayBeShorter) {
  EXPECT_EQ(time_until("04:00", at("2026-03-29 01:00:00")).value(), 2h);
  EXPECT_EQ(time_until("22:30", at("2026-03-28 22:40:00")).value(), 22h + 50min) << "the clock changes until then";
}

TEST_F(Clock, WhatIsNoTimeOrIsOverIsRefused) {
  const std::time_t now = at("2026-12-21 21:00:00");
  for (const char* text : {"", "22", "25:00", "22:30 ", "10min", "2027-06-31 10:00", "tomorrow"})
    EXPECT_EQ(time_until(text, now).error().code, make_error_code(Errc::bad_value)) << text;
  EXPECT_NE(time_until("2026-12-20 10:00", now).error().detail.find("in the past"), std::string::npos);
}

TEST_F(Clock, ThisVeryMinuteIsTomorrowsUnlessItsDayIsNamed) {
  const std::time_t now = at("2026-12-31 21:00:00");
  EXPECT_EQ(time_until("21:00", now).value(), 24h);
  EXPECT_EQ(time_until("21:00", now - 1).value(), 1s);
  EXPECT_EQ(time_until("2026-12-31 21:00", now).error().detail,
            "'2026-12-31 21:00' is in the past; expected a future time");
  EXPECT_EQ(time_until("soon", now).error().detail,
            "'soon' is not a time of day; expected a time such as 22:30 or '2026-12-21 22:30'");
}

TEST_F(Clock, ADayMayBeLonger) {
  EXPECT_EQ(time_until("22:30", at("2026-10-24 22:40:00")).value(), 24h + 50min);
  EXPECT_EQ(time_until("02:30", at("2026-03-29 12:00:00")).value(), 14h + 30min) << "today had no such time";
}

}  // namespace
}  // namespace dwcp::cli
