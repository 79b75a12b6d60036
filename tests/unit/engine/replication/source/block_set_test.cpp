#include "engine/replication/block_set.hpp"

#include <gtest/gtest.h>

#include "engine/base/random.hpp"

namespace dwcp::replication::source_tests {
namespace {

TEST(BlockSet, AgreesWithAListOfFlags) {
  constexpr std::uint64_t blocks = 20000;
  Random random(1, "blocks");
  BlockSet set;
  std::vector<bool> flags(blocks);
  for (int turn = 0; turn < 300; ++turn) {
    const std::uint64_t first = random.below(blocks);
    const std::uint64_t count = 1 + random.below(std::min<std::uint64_t>(blocks - first, turn % 4 < 2 ? 80 : 9000));
    const Extent extent{first * block_size + 1, count * block_size - 2};
    const bool adds = random.below(2) == 0;
    bool any = false;
    for (std::uint64_t block = first; block < first + count; ++block) {
      any = any || flags[block];
      flags[block] = adds;
    }
    if (adds)
      set.add(extent);
    else
      ASSERT_EQ(set.remove(extent), any);
    ASSERT_EQ(set.size().value / block_size, static_cast<std::uint64_t>(std::count(flags.begin(), flags.end(), true)));

    const std::uint64_t from = random.below(blocks), span = 16 + random.below(blocks);
    std::vector<Extent> expected;
    for (std::uint64_t at = from, limit = blocks; at < limit;) {
      std::uint64_t end = at;
      while (end < blocks && flags[end]) ++end;
      if (end - at >= 16 && expected.empty()) limit = std::min(blocks, at + span);
      if (end - at >= 16 && at + 16 <= limit)
        expected.push_back({at * block_size, (std::min(end, limit) - at) * block_size});
      at = end + 1;
    }
    std::vector<Extent> runs = set.runs(from * block_size, span * block_size, 16 * block_size);
    std::erase_if(runs, [](const Extent& run) { return run.length < 16 * block_size; });  // cut off by the span
    ASSERT_EQ(runs, expected) << "turn " << turn;
  }
}

}  // namespace
}  // namespace dwcp::replication::source_tests
