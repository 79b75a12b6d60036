// What a sample tells of a guest's memory.
#include "engine/migration/memory_sample.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "engine/base/random.hpp"

namespace dwcp::migration {
namespace {

void fill_with_noise(Random& random, MutableByteSpan bytes) {
  for (std::size_t at = 0; at < bytes.size(); at += 8) store_le(&bytes[at], random());
}

// A quarter of it is noise, a quarter one word again and again, the rest zeros.
ByteVector runs(std::size_t count) {
  Random random(1, "sample");
  ByteVector all(count * MemorySample::run.value);
  fill_with_noise(random, MutableByteSpan(all).first(all.size() / 4));
  std::ranges::fill(MutableByteSpan(all).last(all.size() / 4), std::byte{'a'});
  return all;
}

TEST(MemorySamples, TellWhatIsBlankAndHowItShrinks) {
  const MemoryHolds holds = holds_of({runs(64)}).value();
  EXPECT_DOUBLE_EQ(holds.blank, 0.5);
  EXPECT_NEAR(holds.shrinks, 0.25, 0.01);
  EXPECT_FALSE(holds.again) << "it was not read again";
  EXPECT_LT(holds_of({runs(256)})->off, holds.off);
  EXPECT_GT(holds_of({runs(256)})->off, 1.1);
}

TEST(MemorySamples, ThatAreTooSmallTellNothing) {
  EXPECT_FALSE(holds_of({}));
  EXPECT_FALSE(holds_of({runs(8)}));
}

TEST(MemorySamples, OfNothingButZerosDoNotPromiseThatThereIsNothing) {
  const MemoryHolds holds = holds_of({ByteVector(64 * MemorySample::run.value)}).value();
  EXPECT_EQ(holds.blank, 1);
  EXPECT_GT(holds.shrinks, 0);
  EXPECT_GT(holds.off, 2);
}

TEST(MemorySamples, TellWhatWrittenPagesTake) {
  for (const std::size_t changed : {256u, 4096u}) {
    MemorySample sample{runs(64), runs(64)};
    Random random(2, "writes");
    for (std::size_t page = 0; page < 10; ++page)
      fill_with_noise(random, MutableByteSpan(sample.after).subspan(page * page_size.value, changed));
    sample.after.resize(sample.after.size() / 2);  // time ran out
    EXPECT_NEAR(holds_of(sample)->again.value(), static_cast<double>(changed) / 4096, 0.02);
    EXPECT_EQ(holds_of(sample)->compared, 32u);
    EXPECT_DOUBLE_EQ(holds_of(sample)->written, 10.0 / 128);
  }
  EXPECT_FALSE(holds_of({runs(64), runs(64)})->again) << "nothing was written";
}

TEST(MemorySamples, LieEvenlyHoweverFewAreRead) {
  EXPECT_EQ(MemorySample::runs_of(GiB(1024)), 256u);
  EXPECT_EQ(MemorySample::runs_of(KiB(40)), 2u);
  for (const unsigned count : {16u, 50u, 256u}) {
    std::vector<Bytes> places{Bytes(0), GiB(8)};
    for (unsigned number = 0; number < count; ++number) places.push_back(MemorySample::place_of(number, GiB(8)));
    std::ranges::sort(places);
    EXPECT_EQ(places.back(), GiB(8));
    for (std::size_t i = 1; i < places.size(); ++i) EXPECT_LT(places[i] - places[i - 1], GiB(8) * 2 / count);
  }
}

TEST(MemorySamples, AreAnEighthOfTheMemoryAndSixteenRunsAtLeast) {
  EXPECT_EQ(MemorySample::runs_of(MiB(1)), 16u);
  EXPECT_EQ(MemorySample::runs_of(MiB(8)), 64u);
  EXPECT_FALSE(holds_of({runs(15)}));
  const MemoryHolds least = holds_of({ByteVector(16 * MemorySample::run.value)}).value();
  EXPECT_DOUBLE_EQ(least.shrinks, 1.0 / 32);
  EXPECT_NEAR(least.off, 2.57, 0.01);
  EXPECT_EQ(least.written, 0);
}

TEST(MemorySamples, AreLessCertainIfTheirRunsDiffer) {
  Random random(1, "sample");
  ByteVector alike(64 * MemorySample::run.value);
  for (std::size_t at = 0; at < alike.size(); at += MemorySample::run.value)
    fill_with_noise(random, MutableByteSpan(alike).subspan(at, MemorySample::run.value / 4));
  const MemoryHolds even = holds_of({alike}).value(), uneven = holds_of({runs(64)}).value();
  EXPECT_NEAR(even.shrinks, uneven.shrinks, 0.01);
  EXPECT_GT(uneven.off - 1, 3 * (even.off - 1));
}

TEST(MemorySamples, TellOfWrittenPagesFromThreeOnByTheSmallerOfPagesAndChanges) {
  for (const std::size_t pages : {2u, 3u}) {
    MemorySample sample{runs(16), runs(16)};
    // Every other byte is as it was: the changes look like noise, and the pages do not.
    for (std::size_t at = 0; at < pages * page_size.value; ++at) {
      if ((sample.before[at] & std::byte{1}) == std::byte{0}) sample.before[at] = std::byte{'a'};
      sample.after[at] = std::byte{'a'};
    }
    sample.after.resize(2 * sample.after.size());
    const MemoryHolds holds = holds_of(sample).value();
    EXPECT_EQ(holds.compared, 16u);
    EXPECT_DOUBLE_EQ(holds.written, static_cast<double>(pages) / 64);
    EXPECT_EQ(holds.again.has_value(), pages == 3);
    EXPECT_LT(holds.again.value_or(0), 0.01);
  }
}

TEST(MemorySamples, AreCompressedThoroughlyFromTwoMebibytesOn) {
  for (const auto& [size, level] : {std::pair(KiB(2032), 3), std::pair(MiB(2), 9)}) {
    const WorkList work = work_for({ByteVector(size.value)});
    ASSERT_EQ(work.size(), 2u);  // the whole sample, and each run
    EXPECT_EQ(work[0].level, level);
    EXPECT_EQ(work[0].input, size);
  }
}

TEST(MemorySamples, TellHowMuchIsWrittenAndHowSureThatIs) {
  struct Case {
    double changed, least, most;
  };
  for (const Case& one : {Case{0, 0, 3.005}, Case{1, 0, 4.686}, Case{100, 83.55, 117.892}}) {
    const GuestWrites writes = writes_by_sample(one.changed, Bytes(250'000), std::chrono::seconds(2));
    EXPECT_NEAR(static_cast<double>(writes.rate.value), one.changed * 1e6, 1e3);
    EXPECT_NEAR(static_cast<double>(writes.least.value), one.least * 1e6, 1e3);
    EXPECT_NEAR(static_cast<double>(writes.most.value), one.most * 1e6, 1e3);
  }
}

}  // namespace
}  // namespace dwcp::migration
