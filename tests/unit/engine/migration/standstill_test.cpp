#include "engine/migration/handover/standstill.hpp"

#include <gtest/gtest.h>

namespace dwcp::migration {
namespace {

using namespace std::chrono_literals;

constexpr TimePoint begin{};
constexpr Standstill::Look waiting{.moved = 0, .waiting = true, .connected = true};

TEST(Standstill, IsFiveMinutesWithoutAMove) {
  Standstill standstill(begin);
  EXPECT_FALSE(standstill.too_long(waiting, begin + 4min));
  Standstill::Look moved = waiting;
  moved.moved = 1;
  EXPECT_FALSE(standstill.too_long(moved, begin + 6min));
  EXPECT_FALSE(standstill.too_long(moved, begin + 10min));
  EXPECT_TRUE(standstill.too_long(moved, begin + 11min));
}

TEST(Standstill, CountsNoTimeInWhichThePeerWasNotWaitedForOrNotThere) {
  Standstill::Look idle = waiting, away = waiting;
  idle.waiting = false;
  away.connected = false;
  for (const Standstill::Look& look : {idle, away}) {
    Standstill standstill(begin);
    EXPECT_FALSE(standstill.too_long(look, begin + 10min));
    EXPECT_FALSE(standstill.too_long(waiting, begin + 14min));
    EXPECT_TRUE(standstill.too_long(waiting, begin + 15min));
  }
}

}  // namespace
}  // namespace dwcp::migration
