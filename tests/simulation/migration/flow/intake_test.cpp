// The guest's stream on its way to batches and opaque pieces, and what is done to these before they are sent.
#include "engine/migration/source/pipeline/encode/codec_trial.hpp"
#include "engine/migration/source/pipeline/read/stream_intake.hpp"
#include "engine/migration/source/pipeline/send/opaque_cutter.hpp"
#include "sim/work_model.hpp"
#include "tests/simulation/migration/flow/puppets.hpp"

namespace dwcp::migration::flow_test {
namespace {

using qemu_stream::Part;

struct Intakes : testing::Test {
  // What was composed since the last call, in reads of at most `step`.
  void read(Bytes batch = Bytes(0), Bytes most = MiB(1), Bytes step = MiB(1)) {
    for (ByteSpan rest(stream.bytes); !rest.empty();) {
      if (intake.needs_buffer()) intake.begin(pool.try_acquire());
      const MutableByteSpan room = intake.room(batch, most);
      const std::size_t count = std::min({room.size(), rest.size(), step.value});
      std::memcpy(room.data(), rest.data(), count);
      rest = rest.subspan(count);
      intake.took(count);
      if (step < page_size || intake.has_batch()) take();
    }
    stream.bytes.clear();
  }
  void take() { std::ranges::move(intake.take_batches(), std::back_inserter(batches)); }
  // Pages in each batch since the last call.
  std::vector<std::size_t> sizes() {
    take();
    std::vector<std::size_t> all;
    for (const Batch& batch : std::exchange(batches, {})) {
      all.push_back(batch.pages.size());
      const ByteSpan input = batch.input.bytes();
      for (const hde::PageIn& page : batch.pages) {
        EXPECT_GT(page.version, std::exchange(versions[page.key], page.version));
        EXPECT_TRUE(page.content.empty() ||
                    (page.content.begin() >= input.begin() && page.content.end() <= input.end()));
        memory[page.key] = as_text(page.content);
      }
    }
    return all;
  }

  Ends ends{quick_line};
  platform::BufferPool pool{ends.at(Ends::a), ends.at(Ends::a).control(), StreamBuffer::size, MiB(64)};
  Composer stream;
  StreamIntake intake;
  std::vector<Batch> batches;
  Memory memory;
  std::map<hde::PageKey, Version> versions;
};

TEST_F(Intakes, CloseABatchAtItsContentItsNumberOfPagesAndWhereTheOrderTurns) {
  stream.pages(0, 7, Fill::noise);
  read(Bytes(0), KiB(12));
  EXPECT_THAT(sizes(), ElementsAre(3, 3, 1));
  stream.pages(7, 1001, Fill::zeros);
  read(Bytes(0), KiB(12));
  EXPECT_THAT(sizes(), ElementsAre(1000, 1));
  EXPECT_EQ(intake.collector().turns(), 0u);
  stream.pages(5, 2, Fill::noise);
  stream.pages(6, 3, Fill::noise);
  stream.pages(0, 1, Fill::noise, 0, 1);
  read();
  EXPECT_THAT(sizes(), ElementsAre(2, 4));
  EXPECT_EQ(intake.collector().turns(), 2u);
  EXPECT_TRUE(memory == stream.memory);
}

TEST_F(Intakes, ReadAsMuchAsABatchIsToHoldAndLetItGrowToTwiceThat) {
  intake.begin(pool.try_acquire());
  EXPECT_EQ(intake.room(Bytes(0), MiB(1)).size(), MiB(2).value);
  EXPECT_EQ(intake.room(KiB(32), MiB(1)).size(), KiB(32).value);
  EXPECT_EQ(intake.room(MiB(3), MiB(1)).size(), MiB(2).value);
  stream.pages(0, 7, Fill::noise);
  read(KiB(32), KiB(20));
  EXPECT_TRUE(intake.has_gathered());
  EXPECT_THAT(sizes(), ElementsAre(5, 2));
  EXPECT_FALSE(intake.has_gathered());
  stream.pages(7, 20, Fill::noise);
  read();
  intake.room(KiB(32), MiB(1));
  EXPECT_THAT(sizes(), ElementsAre(16, 4));
}

TEST_F(Intakes, SeeTheEndOfARoundBeforeMuchOfTheNextIsRead) {
  stream.pages(9, 1, Fill::noise);
  stream.pages(0, 30, Fill::noise);
  read();
  EXPECT_EQ(intake.collector().turns(), 0u);
  stream.pages(30, 1, Fill::noise);
  read();
  EXPECT_EQ(intake.collector().turns(), 1u);
}

TEST_F(Intakes, KeepPagesWholeHoweverTheStreamIsCut) {
  stream.pages(0, 100, Fill::noise);
  read(Bytes(0), MiB(1), Bytes(3000));
  sizes();
  EXPECT_TRUE(memory == stream.memory);
}

TEST_F(Intakes, LetHotPagesWaitFromTheSecondRoundToTheEndOfMemory) {
  intake.collector().set_room_for_hot(MiB(1));
  stream.pages(0, 5, Fill::noise);
  read();
  EXPECT_THAT(sizes(), ElementsAre(5));
  for (int round = 0; round < 2; ++round) stream.pages(0, 5, Fill::noise);
  read(Bytes(0), KiB(8));
  EXPECT_THAT(sizes(), IsEmpty());
  intake.collector().set_room_for_hot(Bytes(0));
  EXPECT_THAT(sizes(), ElementsAre(2, 2, 1));
  intake.collector().set_room_for_hot(MiB(1));
  stream.pages(0, 5, Fill::noise);
  stream.end({});
  read();
  EXPECT_THAT(sizes(), ElementsAre(5));
  intake.collector().set_room_for_hot(MiB(1));
  EXPECT_EQ(intake.collector().waiting().room, Bytes(0));
  EXPECT_TRUE(memory == stream.memory);
}

TEST_F(Intakes, GatherOpaqueBytesByTheirPart) {
  const std::size_t prefix = stream.bytes.size();
  stream.command(as_bytes("ping"));
  stream.end(as_bytes("registers"));
  read();
  take();
  std::vector<std::pair<Part, std::size_t>> parts;
  for (const auto& opaque : intake.collector().take_opaque()) parts.emplace_back(opaque.part, opaque.bytes.size());
  EXPECT_THAT(parts, ElementsAre(std::pair(Part::prefix, prefix), std::pair(Part::between, 9),
                                 std::pair(Part::tail, stream.tail.size())));
}

TEST(OpaquePieces, FitTheChunksOfTheSessionAndCountByTheirPart) {
  const std::vector<PageCollector::Opaque> collected{{Part::between, ByteVector(5)},
                                                     {Part::tail, ByteVector(MiB(24).value)}};
  OpaqueCutter small(KiB(512)), large(MiB(4));
  const std::vector<OpaquePiece> pieces = small.cut(collected, true);
  ASSERT_EQ(pieces.size(), 1u + 49);
  EXPECT_EQ(std::tuple(pieces[1].offset, pieces[1].bytes.size(), pieces[1].ram_ended), std::tuple(0u, 524'274u, true));
  EXPECT_EQ(large.cut(collected, true).size(), 1u + 32);
}

TEST(OpaquePieces, ArePackedFromHalfAKibibyteWhereAnEighthIsGained) {
  Ends ends(quick_line);
  const auto packed = [&](const ByteVector& bytes, hde::Codec codec) {
    Slice chunk;
    ends.run(Ends::a, store(packed_chunk(ends.at(Ends::a), {Part::tail, true, 77, bytes}, codec), chunk));
    const OpaquePiece piece = decode_opaque(chunk.bytes()).value();
    EXPECT_EQ(piece.offset, 77u);
    EXPECT_TRUE(piece.size > 0 ? unpack(piece).value() == bytes : std::ranges::equal(piece.bytes, bytes));
    return piece.codec;
  };
  EXPECT_EQ(packed(ByteVector(511), hde::Codec::zstd1), hde::WireCodec::stored);
  EXPECT_EQ(packed(ByteVector(512), hde::Codec::zstd1), hde::WireCodec::zstd);
  EXPECT_EQ(packed(ByteVector(512), hde::Codec::lz4), hde::WireCodec::lz4);
  EXPECT_EQ(packed(ByteVector(512), hde::Codec::none), hde::WireCodec::stored);
  for (const std::uint64_t noise : {90u, 80u}) {
    ByteVector bytes = filled(Fill::noise, KiB(noise));
    bytes.resize(KiB(100).value);
    EXPECT_EQ(packed(bytes, hde::Codec::zstd1), noise == 80 ? hde::WireCodec::zstd : hde::WireCodec::stored);
  }
}

TEST(CodecTrials, TellTheChooserWhatBothMadeOfTheSamePartOfABatch) {
  Ends ends(quick_line);
  const hde::CodecChooser::Trial trial{hde::Codec::zstd1, hde::Codec::zstd6};
  const Slice whole = Slice::adopt(filled(Fill::text, KiB(640))), part = whole.sub(0, KiB(320).value);
  const auto made = [&](hde::Codec codec) {
    return hde::CodecChooser::Made{hde::compressed_size(codec, part.bytes()),
                                   sim::modelled_time({hde::compress_work(codec, part.size())}, 1)};
  };
  hde::CodecChooser told({}), expected({});
  EXPECT_EQ(ends.run(Ends::a, compare_codecs(ends.at(Ends::a), told, trial, whole, 20ms)), "");
  expected.observe_trial(trial, KiB(320), made(trial.used), made(trial.rival), 10ms);
  for (const BitRate link : {Mbit(1), Mbit(100'000)}) {
    told.observe_link(link);
    expected.observe_link(link);
    EXPECT_EQ(told.expected(trial.rival), expected.expected(trial.rival));
  }
}

}  // namespace
}  // namespace dwcp::migration::flow_test
