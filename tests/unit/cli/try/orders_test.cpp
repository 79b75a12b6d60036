// What is typed while a tried cluster runs comes line by line.
#include "cli/try/orders.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace dwcp::cli {
namespace {

// Returns when nothing more is listened for.
std::vector<std::string> orders_in(const std::string& typed) {
  const int before = ::dup(STDIN_FILENO);
  int ends[2];
  EXPECT_EQ(::pipe(ends), 0);
  ::dup2(ends[0], STDIN_FILENO);
  std::vector<std::string> heard;
  asio::io_context context;
  const Orders orders(context, [&](const std::string& line) { heard.push_back(line); });
  ::dup2(before, STDIN_FILENO);
  EXPECT_EQ(::write(ends[1], typed.data(), typed.size()), static_cast<ssize_t>(typed.size()));
  for (const int descriptor : {ends[0], ends[1], before}) ::close(descriptor);
  context.run();
  return heard;
}

TEST(TypedOrders, AreWholeLinesThatAreNotEmpty) {
  EXPECT_THAT(orders_in("kill host-a\n\nstart host-a\r\nkill ho"), testing::ElementsAre("kill host-a", "start host-a"));
}

TEST(TypedOrders, MayBeMoreThanIsReadAtOnce) {
  const std::string longest(256, 'x');
  EXPECT_THAT(orders_in(longest + "\n" + longest + "\n" + longest + "\nlast\n"),
              testing::ElementsAre(longest, longest, longest, "last"));
}

TEST(TypedOrders, EndWithWhatNobodyTypes) {
  EXPECT_THAT(orders_in(std::string(2000, 'x') + "\nkill host-a\n"), testing::IsEmpty());
}

}  // namespace
}  // namespace dwcp::cli
