// Pages that come in round after round wait; whatever waits, the newest version of each arrives last.
#include "engine/migration/source/pipeline/read/hot_pages.hpp"

#include <gmock/gmock.h>

#include "engine/base/random.hpp"

namespace dwcp::migration {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class Hot : public testing::Test {
 protected:
  // Version 0 is a page of zeros.
  bool comes(std::uint64_t page, std::uint32_t version = 1) {
    HotPages::Content content{};
    store_le(content.data(), version);
    return hot_.keeps({0, PageIndex(page)}, version == 0 ? ByteSpan() : ByteSpan(content));
  }
  using Left = std::pair<std::uint64_t, std::uint32_t>;  // page and version
  std::vector<Left> leaving() {
    std::vector<Left> all;
    for (const auto& [key, content] : hot_.take_leaving())
      all.emplace_back(key.index.value, load_le<std::uint32_t>(content->data()));
    return all;
  }
  HotPages hot_;
};

TEST_F(Hot, NothingWaitsWithoutRoom) {
  EXPECT_FALSE(comes(7));
  EXPECT_FALSE(comes(7));
  EXPECT_EQ(hot_.waiting().with(MiB(3)), MiB(3));
  EXPECT_EQ(hot_.waiting().dirty_within(MiB(3)), MiB(3));
}

TEST_F(Hot, ANewerVersionTakesThePlaceOfTheOlder) {
  hot_.set_room(page_size);
  for (const std::uint32_t version : {2u, 3u, 4u}) EXPECT_TRUE(comes(7, version));
  EXPECT_EQ(hot_.waiting().pages, page_size);
  EXPECT_EQ(hot_.waiting().replaced, page_size * 2);
  EXPECT_THAT(leaving(), IsEmpty());
  hot_.set_room(Bytes(0));
  EXPECT_THAT(leaving(), ElementsAre(Left(7, 4)));
}

TEST_F(Hot, APageThatBecomesZeroTravelsAndLeavesNothingBehind) {
  hot_.set_room(page_size);
  EXPECT_TRUE(comes(7));
  EXPECT_FALSE(comes(7, 0));
  hot_.set_room(Bytes(0));
  EXPECT_THAT(leaving(), IsEmpty());
}

TEST_F(Hot, TheHottestHaveTheRoom) {
  hot_.set_room(page_size * 2);
  EXPECT_TRUE(comes(1));
  for (int round = 0; round < 5; ++round) EXPECT_TRUE(comes(2));
  EXPECT_FALSE(comes(0));
  EXPECT_FALSE(comes(0)) << "page 1 may yet come in this round";
  EXPECT_FALSE(comes(3));
  EXPECT_TRUE(comes(3)) << "it has not";
  EXPECT_THAT(leaving(), ElementsAre(Left(1, 1)));
  hot_.set_room(page_size);
  EXPECT_THAT(leaving(), ElementsAre(Left(3, 1)));
}

TEST_F(Hot, WhatWaitsCountsAsRemainingAndWhatIsWrittenToItOnlyOnce) {
  hot_.set_room(page_size * 10);
  for (int round = 0; round < 100; ++round)
    for (std::uint64_t page = 0; page < 20; ++page) comes(page);
  const HotSet set = hot_.waiting();
  EXPECT_NEAR(set.share, 0.5, 0.05);
  EXPECT_EQ(set.with(Bytes(0)), page_size * 10);
  EXPECT_NEAR(static_cast<double>(set.with(page_size * 40).value) / 4096, 40, 0.1) << "never less than is dirty";
  EXPECT_NEAR(static_cast<double>(set.with(page_size * 8).value) / 4096, 14, 0.5);
  EXPECT_NEAR(static_cast<double>(set.dirty_within(page_size * 15).value) / 4096, 10, 1);
  EXPECT_EQ(set.dirty_within(page_size * 10), Bytes(0));
}

TEST_F(Hot, WhateverHappensTheNewestVersionOfEachPageTravelsLast) {
  Random random(1, "hot pages");
  std::vector<std::uint32_t> newest(40, 1), arrived = newest;
  const auto take = [&] {
    for (const auto& [page, version] : leaving()) arrived[page] = version;
  };
  std::uint64_t room = 0;
  for (std::uint32_t step = 2; step < 50'000; ++step) {
    const std::uint64_t page = random.below(1 + random.below(newest.size()));
    newest[page] = random.chance(0.05) ? 0 : step;
    if (!comes(page, newest[page])) arrived[page] = newest[page];
    if (random.chance(0.01)) hot_.set_room(page_size * (room = random.below(30)));
    if (random.chance(0.1)) take();
    ASSERT_LE(hot_.waiting().pages, page_size * room);
    if (step % 100 != 0) continue;
    hot_.set_room(Bytes(room = 0));
    take();
    ASSERT_EQ(arrived, newest) << "at step " << step;
  }
  EXPECT_GT(hot_.waiting().replaced, MiB(10));
}

TEST_F(Hot, SomeOfWhatIsWrittenIsAlwaysTakenToBeNewAndAllOfItWithoutRoom) {
  hot_.set_room(page_size);
  for (int round = 0; round < 100; ++round) comes(7);
  EXPECT_EQ(hot_.waiting().share, 0.75);
  EXPECT_EQ(hot_.waiting().room, page_size);
  EXPECT_EQ(hot_.waiting().dirty_within(MiB(1)), MiB(1)) << "never more than fits by itself";
  EXPECT_EQ(hot_.waiting().dirty_within(KiB(1)), Bytes(0));
  hot_.set_room(Bytes(0));
  EXPECT_EQ(hot_.waiting().share, 0);
}

TEST_F(Hot, APageStaysHotHoweverOftenItComes) {
  hot_.set_room(page_size);
  for (int round = 0; round < 256; ++round) comes(7);
  EXPECT_FALSE(comes(9));
  EXPECT_FALSE(hot_.keeps({1, PageIndex(7)}, ByteVector(page_size.value))) << "of another block";
}

}  // namespace
}  // namespace dwcp::migration
