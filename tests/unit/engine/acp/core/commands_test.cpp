#include "engine/acp/core/commands.hpp"

#include <gmock/gmock.h>

#include "tests/fuzz/registry/check.hpp"

namespace dwcp::acp {
namespace {

using testing::AllOf;
using testing::HasSubstr;

std::string objection(Order order) {
  const auto fine = check(Caller(NodeId("a"), 1).command(std::move(order)));
  return fine.has_error() ? fine.error().message() : "";
}

TEST(Commands, AreTakenAsTheyWereWritten) {
  for (const Command& command : test::commands()) EXPECT_EQ(*parse_command(write(command)), command);
}

TEST(Commands, ThatCannotBeAreRefusedBySayingWhy) {
  const NodeId a("a"), b("b");
  EXPECT_EQ(objection(Claim{"web", a, Epoch(1)}), "");
  EXPECT_THAT(objection(Claim{"", a, Epoch(1)}), HasSubstr("a guest is empty"));
  EXPECT_THAT(objection(Intend{"web", a, a, Epoch(1)}), HasSubstr("from \"a\" to the same host"));
  EXPECT_THAT(objection(Forget{"web", NodeId(std::string(300, 'x'))}),
              AllOf(HasSubstr("300 bytes"), HasSubstr("at most 255")));
  EXPECT_THAT(objection(TakeOver{"web", a, b, Epoch(~std::uint64_t{0})}), HasSubstr("is above"));
  EXPECT_THAT(objection(Set{"key", ByteVector(value_size_max + 1), Version(0)}), HasSubstr("4097 bytes; at most 4096"));
}

TEST(Commands, RefusalsSayWhoHasTheGuest) {
  const Answer answer{Ruling::owned, {}, NodeId("host-b"), Epoch(7), Epoch(9)};
  const Failure failure = explain(Claim{"web", NodeId("host-a"), Epoch(1)}, answer);
  EXPECT_EQ(failure.code, Errc::ownership_conflict);
  EXPECT_EQ(failure.detail, "guest \"web\" belongs to host \"host-b\" since epoch 7; send the request to the owner");
}

}  // namespace
}  // namespace dwcp::acp
