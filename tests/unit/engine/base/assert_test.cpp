#include "engine/base/assert.hpp"

#include <gmock/gmock.h>

#include <algorithm>

#include "engine/base/units.hpp"

namespace dwcp {
namespace {

TEST(Assert, EvaluatesTheConditionOnceAndNoValueOnSuccess) {
  int conditions = 0, values = 0;
  const auto count = [](int& calls) { return ++calls; };
  DWCP_ASSERT(count(conditions) == 1, count(values));
  EXPECT_EQ(conditions, 1);
  EXPECT_EQ(values, 0);
}

TEST(AssertDeathTest, PrintsEachValueWithItsExpression) {
  enum class Color : std::uint8_t { red = 3 };
  const Epoch epoch(7);
  const VmId vm("web");
  EXPECT_DEATH(DWCP_ASSERT(epoch < Epoch(2), epoch, std::max(1, 2), vm, Color::red, Duration(5), vm.text.empty()),
               testing::HasSubstr("assertion failed: epoch < Epoch(2); epoch = 7; std::max(1, 2) = 2; vm = \"web\"; "
                                  "Color::red = 3; Duration(5) = 5; vm.text.empty() = false\n"));
}

TEST(AssertDeathTest, PrintsTheLocation) {
  EXPECT_DEATH(DWCP_ASSERT(Epoch(1) > Epoch(2)), "assert_test.cpp:[0-9]+: assertion failed");
}

}  // namespace
}  // namespace dwcp
