// The destination's half of the data path, given chunks in orders and with contents that a test chooses.
#include "engine/hde/encoder.hpp"
#include "engine/migration/destination/stream_receiver.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "tests/simulation/migration/flow/puppets.hpp"

namespace dwcp::migration::flow_test {
namespace {

using qemu_stream::Part;

struct Receiving : Ends {
  Receiving() : Ends(quick_line) {
    connect({.streams = 1});
    received = start(b, receiver.emplace(at(b), sessions[b], MiB(1), MiB(4), hde::KeptWindow{}).run(arriving));
    start(b, hand_on());
  }
  Task<void> hand_on() {
    for (;;) {
      amst::Delivery delivery = co_await sessions[b]->receive();
      receiver->take(std::move(delivery));
    }
  }
  Slice batch(hde::PageKey key, Fill fill, std::uint64_t seed = 1) {
    const Slice content = Slice::adopt(filled(fill, page_size, seed));
    const hde::PageIn page[] = {{key, ++version, content.bytes()}};
    return joined(encoder.plan(content, page, true));
  }
  static Slice joined(hde::Plan plan) {
    FieldWriter all;
    for (const Slice& part : hde::Encoder::encode(std::move(plan), hde::Codec::zstd1).payload)
      all.put_bytes(part.bytes());
    return Slice::adopt(all.take());
  }
  void comes(Slice chunk, amst::Channel channel = pages_channel) {
    send(channel, std::move(chunk));
    pass(5ms);
  }
  void comes(const OpaquePiece& piece) { comes(encode(piece), opaque_channel); }
  void prefix_comes() { comes({Part::prefix, false, 0, prefix}); }
  Bytes unreleased() {
    pass(600ms);
    return sessions[a]->stats().unreleased;
  }

  const ByteVector prefix = Composer().bytes;
  hde::Encoder encoder{{.window_budget = MiB(4)}};
  Version version{0};
  Arriving arriving;
  std::optional<StreamReceiver> receiver;
  std::shared_ptr<const Job> received;
};

constexpr hde::PageKey page_at(std::uint64_t index, std::uint32_t block = 0) { return {block, PageIndex(index)}; }

TEST(Receivers, PutPiecesInOrderAndLetPagesWaitForThePrefix) {
  Receiving ends;
  ends.comes(ends.batch(page_at(1), Fill::noise));
  ends.comes({Part::prefix, false, 10, ByteSpan(ends.prefix).subspan(10)});
  EXPECT_THAT(ends.arriving.memory, IsEmpty());
  ends.comes({Part::prefix, false, 0, ByteSpan(ends.prefix).first(10)});
  EXPECT_EQ(ends.arriving.memory.size(), 1u);
  const ByteSpan command = as_bytes(std::string_view("\10\0\2\0\4ping", 9));
  ends.comes({Part::between, false, 0, command.first(3)});
  ends.comes({Part::between, false, 3, command.subspan(3)});
  EXPECT_EQ(ends.arriving.between, as_text(command));
  EXPECT_EQ(ends.unreleased(), Bytes(0));
}

TEST(Receivers, LetACommandThatOvertookThePrefixWaitForIt) {
  Receiving ends;
  const ByteSpan command = as_bytes(std::string_view("\10\0\2\0\4ping", 9));
  ends.comes({Part::between, false, 0, command});
  ends.comes({Part::prefix, false, 0, ByteSpan(ends.prefix).first(ends.prefix.size() - 1)});
  ends.comes({Part::prefix, false, ends.prefix.size() - 1, ByteSpan(ends.prefix).last(1)});
  EXPECT_EQ(ends.received->error, "");
  EXPECT_EQ(ends.arriving.between, as_text(command));
  EXPECT_EQ(ends.unreleased(), Bytes(0));
}

TEST(Receivers, EndWithTheLastByteOfTheTailAndCompareTheMemory) {
  for (const bool same : {true, false}) {
    Receiving ends;
    ends.prefix_comes();
    ends.comes(ends.batch(page_at(1), Fill::noise));
    const hde::Digest here = ends.encoder.digest();
    if (!same) ends.batch(page_at(2), Fill::noise);
    const hde::Digest there = ends.encoder.digest();
    Composer stream;
    stream.end(as_bytes("registers"));
    const ByteSpan tail = as_bytes(stream.tail);
    ends.receiver->stream_ends({there.low(), there.high(), tail.size()});
    ends.comes({Part::tail, true, 0, tail.first(tail.size() - 1)});
    EXPECT_FALSE(ends.received->over);
    ends.comes({Part::tail, true, tail.size() - 1, tail.last(1)});
    EXPECT_TRUE(ends.received->over);
    EXPECT_EQ(ends.arriving.tail, stream.tail);
    EXPECT_EQ(ends.received->error, same ? ""
                                         : "memory differs at the destination: digest " + here.to_string() + " here, " +
                                               there.to_string() + " at the source");
  }
}

TEST(Receivers, WriteZerosOnlyWhereSomethingElseMayBe) {
  Receiving ends;
  ends.arriving.blank = true;
  ends.prefix_comes();
  ends.comes(ends.batch(page_at(2), Fill::noise));
  for (const hde::PageKey key : {page_at(1), page_at(2), page_at(3, 1)}) ends.comes(ends.batch(key, Fill::zeros));
  EXPECT_TRUE(ends.arriving.memory == (Memory{{page_at(2), ""}, {page_at(3, 1), ""}}));
}

TEST(Receivers, LetSoManyBatchesWaitForWhatTheyCopyFromAndAskForTheRest) {
  Receiving ends;
  ends.prefix_comes();
  for (std::uint64_t time = 0; time < 2; ++time) {
    const std::uint64_t base = 1000 * time;
    const Slice first = ends.batch(page_at(base), Fill::text, 1 + time);
    for (std::uint64_t page = 1; page <= 128; ++page)
      ends.comes(ends.batch(page_at(base + page), Fill::text, 1 + time));
    EXPECT_EQ(ends.sessions[Ends::b]->stats().messages_sent, time);
    const Slice one_more = ends.batch(page_at(7 + time, 1), Fill::text, 1 + time);
    ends.comes(one_more);
    ByteVector message;
    ASSERT_EQ(ends.run(Ends::a, store(ends.sessions[Ends::a]->receive_message(), message)), "");
    EXPECT_EQ(message, encode(Message(Missing{{{1, PageIndex(7 + time), ends.version}}})));
    ends.comes(first);
    EXPECT_EQ(ends.unreleased(), Bytes(one_more.size())) << "until its page has come";
    const hde::PageVersion asked[] = {{page_at(7 + time, 1), ends.version}};
    ends.comes(ends.joined(std::move(ends.encoder.missing(asked).plans.at(0))));
    EXPECT_EQ(ends.unreleased(), Bytes(0));
    EXPECT_EQ(ends.arriving.memory.size(), 130 * (time + 1));
    EXPECT_EQ(ends.arriving.pages_written, 130 * (time + 1)) << "each once";
  }
}

TEST(Receivers, FailOnWhatIsNoPartOfAStream) {
  const auto error_after = [](const std::function<void(Receiving&)>& wrong, bool prefix = true) {
    Receiving ends;
    if (prefix) ends.prefix_comes();
    wrong(ends);
    return ends.received->error;
  };
  using testing::StartsWith;
  const ByteSpan nonsense = as_bytes("nonsense");
  EXPECT_THAT(error_after([&](Receiving& ends) { ends.comes(Slice::copy_of(nonsense)); }),
              HasSubstr("page batch format 110"));
  EXPECT_THAT(error_after([&](Receiving& ends) { ends.comes(ends.batch(page_at(256, 1), Fill::noise)); }),
              StartsWith("bad encoding"));
  EXPECT_THAT(error_after([&](Receiving& ends) {
                ends.comes({Part::tail, true, 0, nonsense, hde::WireCodec::zstd, 9});
              }),
              HasSubstr("does not decompress to 9"));
  EXPECT_THAT(error_after(
                  [&](Receiving& ends) {
                    ends.comes({Part::prefix, false, 0, nonsense});
                  },
                  false),
              StartsWith("bad migration stream"));
  EXPECT_THAT(error_after(
                  [&](Receiving& ends) {
                    ends.comes({Part::tail, true, 0, nonsense});
                  },
                  false),
              StartsWith("protocol error"));
  EXPECT_THAT(error_after([&](Receiving& ends) {
                ends.comes({Part::tail, true, 0, nonsense});
                ends.comes({Part::between, false, 0, nonsense});
              }),
              StartsWith("protocol error"));
}

TEST(Receivers, EndWhenTheyHearOfTheEndAfterAllHasCome) {
  Receiving ends;
  ends.prefix_comes();
  ends.comes({Part::tail, true, 0, as_bytes("tail")});
  EXPECT_FALSE(ends.received->over);
  ends.receiver->stream_ends({ends.encoder.digest().low(), ends.encoder.digest().high(), 4});
  ends.pass(1ms);
  EXPECT_EQ(std::tuple(ends.received->over, ends.received->error), std::tuple(true, ""));
}

TEST(Receivers, TakeZerosThatNeedNoWritingForAPageThatTheyAskedFor) {
  Receiving ends;
  ends.arriving.blank = true;
  ends.prefix_comes();
  ends.batch(page_at(1), Fill::text);  // is lost
  ends.encoder.acknowledge(hde::BatchId(1));
  ends.comes(ends.batch(page_at(1), Fill::text));
  EXPECT_GT(ends.unreleased(), Bytes(0)) << "it is said to be unchanged";
  ends.comes(ends.batch(page_at(1), Fill::zeros));
  EXPECT_EQ(ends.unreleased(), Bytes(0));
}

TEST(Receivers, TakeAnyNumberOfPiecesThatComeInOrder) {
  Receiving ends;
  ends.prefix_comes();
  for (std::uint64_t offset = 0; offset < 1100; ++offset) ends.comes({Part::tail, true, offset, as_bytes("x")});
  EXPECT_EQ(ends.arriving.tail, std::string(1100, 'x'));
}

}  // namespace
}  // namespace dwcp::migration::flow_test
