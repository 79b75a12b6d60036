#include "scenarios/checkers/same_registry.hpp"

#include <gtest/gtest.h>

namespace dwcp::scenarios {
namespace {

acp::Registry with(const std::string& owner, std::uint64_t decisions) {
  acp::Registry registry;
  for (std::uint64_t i = 1; i <= decisions; ++i)
    registry.apply(acp::Revision(i),
                   {{"caller", i}, acp::Claim{"guest-" + std::to_string(i), NodeId(owner), Epoch(1)}});
  return registry;
}

TEST(SameRegistry, HostsMayKnowLessButNothingElse) {
  SameRegistry checker;
  checker.on_registry(Duration(1), "a", acp::Registry());
  checker.on_registry(Duration(1), "a", with("x", 1));
  checker.on_registry(Duration(2), "a", with("x", 3));
  checker.on_registry(Duration(3), "b", with("x", 1));
  checker.on_registry(Duration(4), "b", with("x", 2));
  EXPECT_TRUE(checker.findings().empty());
  checker.on_registry(Duration(5), "c", with("y", 3));
  checker.on_registry(Duration(6), "c", with("y", 3));  // found once
  ASSERT_EQ(checker.findings().size(), 1u);
  EXPECT_EQ(checker.findings().front().detail, "c has committed different entries than a up to revision 3");
}

}  // namespace
}  // namespace dwcp::scenarios
