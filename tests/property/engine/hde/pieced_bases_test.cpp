// Bases for deltas that are kept as pieces of the window: they take no memory of their own, and serve like copies.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/hde/base_cache.hpp"
#include "tests/property/engine/hde/counted_heap.hpp"
#include "tests/unit/engine/hde/pages.hpp"

namespace dwcp::hde {
namespace {

using testing::heap_live;
using testing::HeapSide;
using testing::OnSide;

constexpr std::size_t pages_at_once = 64, batches = 64;
constexpr Bytes guest = page_size * pages_at_once * batches;

// Every other batch is the one before it, shifted; noise lies between the pages that the window takes.
testing::Memory repeating_memory() {
  testing::Memory memory(pages_at_once * batches, 5, std::array{testing::Content::text});
  Random random(7);
  for (std::size_t batch = 0; batch < batches; ++batch) {
    std::byte* const first = memory.page(batch * pages_at_once).data();
    if (batch % 2 == 1) std::copy_n(first - pages_at_once * page_size.value, 40 * page_size.value, first + 13 * batch);
    testing::fill_page(testing::Content::noise, random, memory.page(batch * pages_at_once + batch % 7));
  }
  return memory;
}

class Ends {
 public:
  explicit Ends(Bytes window) : encoder_({.window_budget = window}), decoder_({.window_budget = window}) {
    EXPECT_TRUE(decoder_.declare_block(0, memory_.pages()));
  }

  ClassStats send_all(bool windowed) {
    ClassStats stats;
    ++version_;
    for (std::size_t first = 0; first < memory_.pages(); first += pages_at_once) {
      const OnSide sender(HeapSide::a);
      const Slice input = memory_.copy(first, pages_at_once);
      const auto pages = testing::Memory::pages_of(input, first, version_);
      const Encoded encoded = Encoder::encode(encoder_.plan(input, pages, windowed), Codec::zstd1);
      encoder_.acknowledge(encoded.id);
      stats += encoded.stats;
      const OnSide receiver(HeapSide::b);
      EXPECT_TRUE(decoder_.decode(testing::joined(encoded), bases_, bases_).value().rejected.empty());
    }
    EXPECT_TRUE(std::ranges::equal(memory_.bytes(), destination_.bytes()));
    return stats;
  }

  void write_to_each_page() {
    for (std::size_t page = 0; page < memory_.pages(); ++page) memory_.page(page)[page % 4096] ^= std::byte{1};
  }

 private:
  testing::Memory memory_ = repeating_memory();
  testing::Destination destination_{memory_.pages()};
  Encoder encoder_;
  Decoder decoder_;
  BaseCache bases_{MiB(64), destination_};
  Version version_{0};
};

TEST(PiecedBases, WhatTheWindowHoldsIsNotHeldTwice) {
  const Bytes sent = heap_live(HeapSide::a), held = heap_live(HeapSide::b);
  Ends ends(MiB(32));
  EXPECT_GT(ends.send_all(true).matched, guest / 4);
  EXPECT_LT(heap_live(HeapSide::a) - sent, guest);
  EXPECT_LT(heap_live(HeapSide::b) - held, guest);
}

TEST(PiecedBases, EachPageIsADeltaAlsoWhenTheWindowHasMovedOn) {
  for (const Bytes window : {MiB(32), MiB(2)}) {
    Ends ends(window);
    ends.send_all(true);
    for (const bool windowed : {true, false}) {
      ends.write_to_each_page();
      EXPECT_EQ(ends.send_all(windowed)[PageClass::delta].in, guest) << to_string(window);
    }
  }
}

TEST(PiecedBases, WhatTheWindowDroppedIsFreedWithItsLastPage) {
  const Bytes sent = heap_live(HeapSide::a), held = heap_live(HeapSide::b);
  constexpr Bytes window = MiB(4);
  Ends ends(window);
  ends.send_all(true);
  ends.write_to_each_page();
  ends.send_all(false);
  constexpr Bytes tables = MiB(2);
  EXPECT_LT(heap_live(HeapSide::a) - sent, guest + window + tables);
  EXPECT_LT(heap_live(HeapSide::b) - held, guest + window + tables);
}

}  // namespace
}  // namespace dwcp::hde
