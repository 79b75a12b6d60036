// What peers may have of a host at once: one more is refused with words, and what was there before goes on.
#include <gmock/gmock.h>

#include "engine/migration/pipes/pipe_board.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

using ::testing::HasSubstr;

class Bounds : public Peers {
 protected:
  // Accepted to take a guest, host-b hears these chunks; and why it ends that migration.
  std::string answer_to(amst::Channel channel, const std::vector<Slice>& chunks) {
    world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
    std::string reason;
    play(a_, "a", [&](Platform& p) -> Task<void> {
      const auto session = co_await offer_guest(p);
      amst::ChunkOptions options;
      options.channel = channel;
      try {
        for (const Slice& chunk : chunks) {
          std::vector<Slice> payload(1, chunk);
          co_await session->send(options, std::move(payload));
        }
        const Message answer = co_await platform::with_deadline(p, 20s, "the refusal", hear(*session));
        if (const auto* refuse = std::get_if<Refuse>(&answer)) reason = refuse->reason;
      } catch (const Error& error) {
        reason = error.detail();
      }
    });
    EXPECT_EQ(guests_b_.state(vm), GuestState::absent);
    return reason;
  }
};

TEST_F(Bounds, OfMigrationsIntoAHost) {
  incoming_max_ = 1;
  world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string while_one_comes, afterwards = "not asked";
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto first = co_await offer_guest(p);
    while_one_comes = co_await objection_to(p, plain);
    co_await call_off(p);
    afterwards = co_await objection_to(p, plain);
  });
  EXPECT_THAT(while_one_comes, HasSubstr("limit of 1 incoming migrations at once"));
  EXPECT_EQ(afterwards, "");
}

TEST_F(Bounds, OfPiecesThatComeBeforeTheirPredecessors) {
  const ByteVector byte(1);
  std::vector<Slice> pieces;
  for (std::uint64_t offset = 1; offset <= 1025; ++offset)
    pieces.push_back(encode(OpaquePiece{qemu_stream::Part::prefix, false, offset, byte}));
  EXPECT_THAT(answer_to(opaque_channel, pieces), HasSubstr("more than 1024 opaque pieces"));
}

TEST_F(Bounds, OfPipesThatAPeerOpens) {
  const ByteVector byte(1);
  std::vector<Slice> pieces;
  for (PipeId id = 1; pieces.size() <= PipeBoard::pipes_max; id += 2)
    pieces.push_back(encode(PipePiece{.pipe = id, .traits = {}, .size = 1, .bytes = byte}));
  EXPECT_THAT(answer_to(pipes_channel, pieces), HasSubstr("opens more than 256 pipes"));
}

class Unreadable : public Bounds, public ::testing::WithParamInterface<amst::Channel> {};
INSTANTIATE_TEST_SUITE_P(Channels, Unreadable, ::testing::Values(opaque_channel, pipes_channel));

TEST_P(Unreadable, ChunksAreRefusedWithWords) {
  const std::vector<Slice> nonsense(1, Slice::adopt(ByteVector(3, std::byte{0xff})));
  EXPECT_THAT(answer_to(GetParam(), nonsense), HasSubstr("protocol error"));
}

TEST_F(Bounds, APipeOfThisSideIsNotOpenedByTheOther) {
  const ByteVector byte(1);
  const std::vector<Slice> piece(1, encode(PipePiece{.pipe = 2, .traits = {}, .size = 1, .bytes = byte}));
  EXPECT_THAT(answer_to(pipes_channel, piece), HasSubstr("pipe 2 was never opened here"));
}

}  // namespace
}  // namespace dwcp::migration::test
