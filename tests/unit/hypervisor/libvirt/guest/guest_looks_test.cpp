// How far off a sample of pages may be.
#include "hypervisor/libvirt/guest/guest_looks.hpp"

#include <gtest/gtest.h>

namespace dwcp::libvirt {
namespace {

using namespace std::chrono_literals;

double mebibytes(BitRate rate) { return static_cast<double>(rate.value) / 8 / static_cast<double>(MiB(1).value); }

TEST(Sampled, WritesThatWereNotSeenMayStillBeThere) {
  const auto none = writes_as_sampled(Bytes(0), 1s);
  EXPECT_EQ(none.rate, BitRate(0));
  EXPECT_EQ(none.least, BitRate(0));
  EXPECT_NEAR(mebibytes(none.most), 7, 0.1);  // three of the pages that stand for 2 MiB each, and what is rounded off
  EXPECT_LT(writes_as_sampled(Bytes(0), 10s).most, none.most) << "a longer look is surer";
}

TEST(Sampled, ManyWritesAreSurer) {
  const auto width = [](Bytes said) {
    const auto seen = writes_as_sampled(said, 1s);
    EXPECT_LT(seen.least, seen.rate);
    EXPECT_GT(seen.most, seen.rate);
    return mebibytes(seen.most - seen.least) / mebibytes(seen.rate);
  };
  EXPECT_NEAR(mebibytes(writes_as_sampled(MiB(200), 1s).rate), 200, 0.1);
  EXPECT_LT(width(MiB(200)), 0.4);
  EXPECT_GT(width(MiB(10)), 1);
}

TEST(Sampled, MemoryIsReadWhereEveryPcHasRamAndAllOverIt) {
  for (const Bytes memory : {MiB(128), GiB(2), MiB(2816), GiB(4), GiB(512)}) {
    unsigned high = 0;
    for (unsigned run = 0; run < 256; ++run) {
      const Bytes from = address_of_run(run, memory), to = from + migration::MemorySample::run;
      high += from >= GiB(4);
      EXPECT_GE(from, MiB(1));
      EXPECT_LE(to, from >= GiB(4) ? GiB(4) + memory - MiB(3584) : std::min(memory, GiB(2))) << to_string(memory);
    }
    EXPECT_EQ(high > 250, memory == GiB(512));
  }
}

}  // namespace
}  // namespace dwcp::libvirt
