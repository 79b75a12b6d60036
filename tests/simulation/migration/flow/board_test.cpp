// The pipes of a session: what they put on the wire, who is held back, and how they end.
#include "engine/migration/pipes/pipe_board.hpp"
#include "tests/simulation/migration/flow/puppets.hpp"

namespace dwcp::migration::flow_test {
namespace {

// Pipes at "a", whose pieces "b" keeps as they come.
struct Written : Ends {
  explicit Written(const sim::WireOptions& wire = quick_line, const amst::SessionConfig& config = {}) : Ends(wire) {
    connect(config);
    board = std::make_shared<PipeBoard>(at(a), sessions[a], true);
    start(b, keep());
  }
  Task<void> keep() {
    for (;;) {
      amst::Delivery delivery = co_await sessions[b]->receive();
      pieces.push_back(decode_pipe_piece(delivery.payload.bytes(), PipePiece::large_size_max).value());
      kept.push_back(std::move(delivery));
      if (releases) sessions[b]->release(kept.back().sequence);
    }
  }
  void write(Pipe& pipe, const ByteVector& bytes) {
    EXPECT_EQ(run(a, pipe.write(bytes)), "");
    pass(100ms);
  }
  std::shared_ptr<PipeBoard> board;
  std::vector<amst::Delivery> kept;
  std::vector<PipePiece> pieces;
  bool releases = true;
};

// Pipes at "b", to which "a" says what the test wants.
struct Heard : Ends {
  Heard() : Ends(quick_line) {
    connect();
    board = std::make_shared<PipeBoard>(at(b), sessions[b], false);
    start(b, store(board->carry(), ended));
  }
  void say(std::uint64_t offset, std::string_view text, bool end = false, PipeId pipe = 1,
           hde::WireCodec codec = hde::WireCodec::stored) {
    const auto size = static_cast<std::uint32_t>(text.size());
    send(pipes_channel, encode(PipePiece{pipe, {}, end, codec, offset, size, as_bytes(text)}));
    pass(10ms);
  }
  std::string take() {
    if (!first) run(b, store(board->accept(), first));
    Slice taken;
    const std::string error = run(b, store(first->take(), taken));
    return error.empty() ? std::string(as_text(taken.bytes())) : error;
  }
  std::shared_ptr<PipeBoard> board;
  std::shared_ptr<Pipe> first;
  std::optional<Failure> ended;
};

TEST(Boards, CutWhatIsWrittenIntoPiecesAndEndOnce) {
  Written ends(quick_line, {.streams = 1});
  ends.board->open({});
  const auto pipe = ends.board->open({.purpose = 7});
  ends.write(*pipe, ByteVector(KiB(300).value));
  for (int time = 0; time < 2; ++time) EXPECT_EQ(ends.run(Ends::a, pipe->end()), "");
  EXPECT_EQ(ends.run(Ends::a, pipe->write(as_bytes("more"))), "internal error: pipe 3 is written to after its end");
  ends.write(*ends.board->open({.urgent = true}), ByteVector(10));
  std::vector<std::string> seen;
  for (const PipePiece& piece : ends.pieces)
    seen.push_back(std::to_string(piece.pipe) + "/" + std::to_string(piece.traits.purpose) + ": " +
                   std::to_string(piece.offset) + "+" + std::to_string(piece.size) + (piece.end ? " end" : ""));
  EXPECT_THAT(seen,
              testing::UnorderedElementsAre("3/7: 0+262144", "3/7: 262144+45056", "3/7: 307200+0 end", "5/0: 0+10"));
  EXPECT_EQ(ends.board->written(), KiB(300)) << "without what is urgent";
}

TEST(Boards, SendLargePiecesOnlyWithALongQueue) {
  Written ends;
  const auto pipe = ends.board->open({.gathered = true});
  ends.write(*pipe, ByteVector(KiB(300).value));
  EXPECT_EQ(ends.pieces.size(), 1U);
  EXPECT_EQ(pipe->piece_size(), PipePiece::large_size_max);
  ends.board->set_bulk_limit(KiB(512));
  EXPECT_EQ(pipe->piece_size(), PipePiece::size_max);
}

TEST(Boards, CompressWhatIsMeantToAndLooksAsIfItShrinks) {
  Written ends;
  ends.board->set_link(Mbit(8));
  const auto pipe = ends.board->open({.compress = true});
  const auto zeros_within = [](Bytes size, Bytes from, Bytes count) {
    ByteVector bytes = filled(Fill::noise, size);
    std::fill_n(&bytes[from.value], count.value, std::byte{0});
    return bytes;
  };
  const std::vector<std::pair<ByteVector, bool>> cases{{ByteVector(256), false},
                                                       {ByteVector(257), true},
                                                       {ByteVector(4096), true},
                                                       {zeros_within(KiB(256), KiB(224), KiB(32)), true},
                                                       {zeros_within(KiB(256), KiB(4), KiB(28)), false},
                                                       {zeros_within(KiB(256), KiB(0), KiB(12)), false},
                                                       {zeros_within(KiB(8), KiB(4), KiB(4)), true}};
  for (const auto& [bytes, shrinks] : cases) {
    ends.write(*pipe, bytes);
    EXPECT_EQ(ends.pieces.back().codec != hde::WireCodec::stored, shrinks) << ends.pieces.size();
    EXPECT_TRUE(unpack(ends.pieces.back()).value() == bytes) << ends.pieces.size();
  }
  ends.write(*ends.board->open({}), ByteVector(4096));
  EXPECT_EQ(ends.pieces.back().codec, hde::WireCodec::stored);
}

TEST(Boards, CompressNothingForAPathThatIsFasterThanThat) {
  Written ends;
  ends.board->set_link(Mbit(100'000));
  ends.write(*ends.board->open({.compress = true}), filled(Fill::text, KiB(64)));
  EXPECT_EQ(ends.pieces.back().codec, hde::WireCodec::stored);
  EXPECT_FALSE(ends.at(Ends::a).compute().times().contains("encode"));
}

TEST(Boards, LearnHowDisksShrinkAndFromNothingElse) {
  Written ends;
  ends.board->set_link(Mbit(8));
  ends.write(*ends.board->open({.compress = true}), ByteVector(KiB(256).value));
  EXPECT_EQ(ends.board->on_the_wire(MiB(16)), MiB(16));
  const auto disk = ends.board->open({.compress = true, .disk = true});
  ends.write(*disk, ByteVector(KiB(256).value));
  EXPECT_EQ(ends.run(Ends::a, disk->end()), "");
  EXPECT_NEAR(number(ends.board->on_the_wire(MiB(16))), number(MiB(15)), 10e3);
}

TEST(Boards, CompressTwoPiecesForEachCoreAtOnceAndNoMoreThanTwiceTheLine) {
  for (const auto& [limit, at_once] : {std::pair(GiB(1), 4u), std::pair(KiB(16), 2u), std::pair(Bytes(0), 1u)}) {
    Written ends;
    ends.board->set_bulk_limit(limit);
    ends.board->set_link(Mbit(8));
    const auto pipe = ends.board->open({.compress = true});
    const auto writing = ends.start(Ends::a, pour(pipe, KiB(160), Fill::text));
    ends.pass(1us);
    EXPECT_EQ(ends.board->written(), KiB(16) * (at_once + 1)) << "and one waits for them";
    ASSERT_TRUE(ends.until([&] { return writing->over; }));
    EXPECT_EQ(ends.run(Ends::a, pipe->end()), "");
    EXPECT_EQ(ends.run(Ends::a, ends.sessions[Ends::a]->drained()), "");
    EXPECT_EQ(ends.pieces.size(), 11u) << "the end follows all of them";
  }
}

TEST(Boards, HoldBulkBackAtItsLimitUntilThatRisesOrSomethingArrives) {
  Written ends;
  ends.releases = false;
  ends.board->set_bulk_limit(KiB(40));
  const auto pipe = ends.board->open({});
  ends.start(Ends::a, pour(pipe, without_end));
  const auto written = [&] {
    ends.pass(1s);
    return ends.board->written();
  };
  EXPECT_EQ(written(), KiB(48));
  ends.board->set_bulk_limit(KiB(56));
  EXPECT_EQ(written(), KiB(64));
  ends.sessions[Ends::b]->release(ends.kept[0].sequence);
  EXPECT_EQ(written(), KiB(80));
}

TEST(Boards, HoldNoPipeBackForWhatIsUnreadOfOthersOnceItsOwnHasArrived) {
  Written ends;
  ends.board->set_bulk_limit(KiB(40));
  const auto pipe = ends.board->open({});
  ends.write(*pipe, ByteVector(10));
  ends.releases = false;
  ends.start(Ends::a, pour(ends.board->open({}), without_end));
  ends.pass(1s);
  ends.write(*pipe, ByteVector(10));
}

TEST(Boards, LetOnlyDisksAndUrgentPipesSendWhileDisksGoFirst) {
  Written ends;
  ends.board->let_disks_go_first(true);
  const auto memory = ends.start(Ends::a, pour(ends.board->open({}), KiB(16)));
  ends.write(*ends.board->open({.disk = true}), ByteVector(10));
  ends.write(*ends.board->open({.urgent = true}), ByteVector(10));
  EXPECT_FALSE(memory->over);
  ends.board->let_disks_go_first(false);
  ends.pass(1us);
  EXPECT_TRUE(memory->over);
}

TEST(Boards, TellWhoeverWaitsOrComesLaterWhyTheyHaveEnded) {
  for (const bool by_peer : {true, false}) {
    Written ends;
    if (by_peer) ends.start(Ends::a, lend_to_pipes(ends.sessions[Ends::a], ends.board));
    ends.board->let_disks_go_first(true);
    const auto pipe = ends.board->open({}), later = ends.board->open({.compress = true, .disk = true});
    std::shared_ptr<Pipe> accepted;
    const std::shared_ptr<const Job> waiting[] = {ends.start(Ends::a, pour(pipe, KiB(16))),
                                                  ends.start(Ends::a, drain(pipe)),
                                                  ends.start(Ends::a, store(ends.board->accept(), accepted))};
    ends.pass(10ms);
    if (by_peer) {
      ends.sessions[Ends::b]->abort({Errc::session_closed, "the peer ended"});
      ends.pass(100ms);
      EXPECT_THROW(ends.board->open({}), Error);
    }
    ends.board.reset();
    ends.pass(10ms);
    const auto why = HasSubstr(by_peer ? "the peer ended" : "session closed: the migration ended");
    for (const auto& job : waiting) EXPECT_THAT(job->error, why);
    EXPECT_THAT(ends.run(Ends::a, pour(later, KiB(16))), why);
    EXPECT_THAT(ends.run(Ends::a, later->end()), why);
  }
}

TEST(Boards, ThatEndWhileTheyCompressTellTheWriter) {
  Written ends;
  const auto writing = ends.start(Ends::a, pour(ends.board->open({.compress = true}), MiB(1), Fill::text));
  ends.pass(1us);
  ends.board.reset();
  ends.pass(100ms);
  EXPECT_EQ(writing->error, "session closed: the migration ended");
}

TEST(Boards, OfASourceEndItsSessionWhenThePeerSaysNonsense) {
  Ends ends(quick_line);
  ends.connect();
  const auto& session = ends.sessions[Ends::b];
  ends.start(Ends::b, lend_to_pipes(session, std::make_shared<PipeBoard>(ends.at(Ends::b), session, false)));
  ends.send(pipes_channel, Slice::copy_of(as_bytes("?")));
  ends.pass(100ms);
  EXPECT_THAT(ends.sessions[Ends::a]->ended().message(), HasSubstr("of 1 bytes is shorter than its header"));
}

TEST(Boards, PutPiecesInOrderAndReleaseThemWhenTheyAreRead) {
  Heard ends;
  const auto unreleased = [&] {
    ends.pass(1s);
    return ends.sessions[Ends::a]->stats().unreleased;
  };
  ends.say(7, "", true);
  EXPECT_EQ(unreleased(), Bytes(0));
  ends.say(3, "defg");
  ends.say(0, "abc");
  EXPECT_EQ(ends.take(), "abc");
  EXPECT_EQ(unreleased(), Bytes(19 + 4));
  EXPECT_EQ(ends.take(), "defg");
  EXPECT_EQ(ends.take(), "");
  EXPECT_EQ(unreleased(), Bytes(0));
}

TEST(Boards, RefusePiecesThatContradictOthers) {
  enum Case { ends_twice, twice_unread, within_what_was_read };
  for (const auto& [one, why] :
       {std::pair(ends_twice, "pipe 1 ends twice"), std::pair(twice_unread, "pipe 1 has two pieces at 3"),
        std::pair(within_what_was_read, "pipe 1 has two pieces at 2")}) {
    Heard ends;
    ends.say(0, "abc");
    EXPECT_EQ(ends.take(), "abc");
    ends.say(3, "d", true);
    ends.say(one == within_what_was_read ? 2 : 3, one == ends_twice ? "" : "x", one == ends_twice);
    ASSERT_TRUE(ends.ended) << why;
    EXPECT_EQ(ends.ended->code, Errc::protocol_error);
    EXPECT_THAT(ends.take(), HasSubstr(why));
  }
}

TEST(Boards, TellTheReaderOfAPieceThatDoesNotDecompress) {
  Heard ends;
  ends.say(0, "abc", false, 1, hde::WireCodec::zstd);
  EXPECT_EQ(ends.take(), "protocol error: a pipe segment does not decompress");
}

TEST(Boards, TakeAsManyPipesAsTheyMayHave) {
  Heard ends;
  for (std::size_t own = 1; own < PipeBoard::pipes_max; ++own) ends.board->open({});
  ends.say(0, "a");
  EXPECT_FALSE(ends.ended);
  ends.say(0, "a", false, 3);
  EXPECT_THAT(ends.ended.value().detail, HasSubstr("the peer opens more than 256 pipes"));
}

TEST(Boards, SendWhatIsUrgentAheadOfWhatWaitsInTheSession) {
  Written ends(slow_line, {.streams = 1});
  ends.start(Ends::a, pour(ends.board->open({}), MiB(1)));
  ends.pass(1ms);
  ends.start(Ends::a, pour(ends.board->open({.urgent = true}), KiB(16)));
  ends.pass(500ms);
  EXPECT_EQ(std::ranges::count(ends.pieces, PipeId{3}, &PipePiece::pipe), 1);
}

}  // namespace
}  // namespace dwcp::migration::flow_test
