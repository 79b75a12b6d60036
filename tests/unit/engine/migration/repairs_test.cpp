#include "engine/migration/destination/repairs.hpp"

#include <gmock/gmock.h>

namespace dwcp::migration {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class RepairsTest : public testing::Test {
 protected:
  static hde::PageVersion page(std::uint64_t index, std::uint64_t version) {
    return {hde::PageKey{0, PageIndex(index)}, Version(version)};
  }
  std::vector<amst::Sequence> apply(std::vector<hde::PageVersion> pages) { return repairs_.applied(pages); }
  void expect(std::uint64_t chunk, std::vector<hde::PageVersion> pages) {
    repairs_.expect(amst::Sequence(chunk), pages);
  }
  Repairs repairs_;
};

TEST_F(RepairsTest, AChunkIsWholeWhenEachOfItsPagesHasCome) {
  expect(7, {page(1, 3), page(2, 3)});
  EXPECT_THAT(apply({page(1, 3)}), IsEmpty());
  EXPECT_THAT(apply({page(1, 3), page(5, 9)}), IsEmpty()) << "one page counted twice";
  EXPECT_THAT(apply({page(2, 3)}), ElementsAre(amst::Sequence(7)));
  EXPECT_TRUE(repairs_.empty());
}

TEST_F(RepairsTest, ANewerVersionWillDoAndAnOlderOneWillNot) {
  expect(7, {page(1, 3)});
  EXPECT_THAT(apply({page(1, 2)}), IsEmpty());
  EXPECT_THAT(apply({page(1, 4)}), ElementsAre(amst::Sequence(7)));
}

TEST_F(RepairsTest, OnePageMayMakeSeveralChunksWhole) {
  expect(7, {page(1, 3)});
  expect(8, {page(1, 5)});
  expect(9, {page(1, 6)});
  EXPECT_THAT(apply({page(1, 5)}), testing::UnorderedElementsAre(amst::Sequence(7), amst::Sequence(8)));
  EXPECT_FALSE(repairs_.empty());
}

}  // namespace
}  // namespace dwcp::migration
