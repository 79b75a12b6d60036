#include "engine/migration/source/copy_time.hpp"

#include <gtest/gtest.h>

namespace dwcp::migration {
namespace {

bool encodes(std::uint64_t megabits, unsigned cores, double on_disk, std::size_t migrations = 1) {
  return predict_copy_times({BitRate(megabits * 1'000'000), cores, migrations, on_disk}).encoding_wins();
}

TEST(CopyTime, WithoutLookupsEncodingWinsWhileItFillsTheLink) {
  EXPECT_TRUE(encodes(500, 1, 0));
  EXPECT_FALSE(encodes(1000, 1, 0));
  EXPECT_TRUE(encodes(1000, 2, 0));
  EXPECT_FALSE(encodes(1000, 2, 0, 2));
  EXPECT_FALSE(encodes(2500, 64, 0));
}

TEST(CopyTime, LookupsWinWhereCpusAreScarceButNotBeyondTheStorage) {
  EXPECT_FALSE(encodes(1000, 1, 0.3));
  EXPECT_TRUE(encodes(1000, 2, 0.3));
  EXPECT_TRUE(encodes(1000, 1, 0.6));
  EXPECT_TRUE(encodes(1000, 1, 0.85, 4));
  EXPECT_TRUE(encodes(2500, 1, 0.85));
  EXPECT_FALSE(encodes(10'000, 64, 1));
}

TEST(CopyTime, MoreResourcesNeverPredictALongerCopy) {
  for (std::uint64_t link = 0; link < 100'000'000'000; link = 3 * link + 1)
    for (unsigned cores = 1; cores < 20; ++cores) {
      const CopyTimes less = predict_copy_times({BitRate(link), cores, 3, 0.5});
      const CopyTimes more = predict_copy_times({BitRate(2 * link), cores + 1, 3, 0.5});
      EXPECT_LE(more.encoded, less.encoded);
      EXPECT_LE(more.with_lookups, less.with_lookups);
      EXPECT_LE(more.pass_through, less.pass_through);
      EXPECT_GT(more.with_lookups, Duration(0));
    }
}

}  // namespace
}  // namespace dwcp::migration
