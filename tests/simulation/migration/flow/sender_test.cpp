// The source's half of the data path: how far it reads, what it sends when, and what it tells.
#include <numeric>

#include "engine/migration/destination/stream_receiver.hpp"
#include "engine/migration/source/pipeline/stream_sender.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "tests/simulation/migration/flow/puppets.hpp"

namespace dwcp::migration::flow_test {
namespace {

constexpr EncodingConfig modest{.delta_cache = MiB(8), .match_window = MiB(8)};

// A sender, and a receiver whose chunks can be held up.
struct Sending : Ends {
  explicit Sending(const sim::WireOptions& wire = quick_line, const EncodingConfig& encoding = modest,
                   const amst::SessionConfig& config = {}, const EncodingConfig& kept = modest)
      : Ends(wire) {
    connect(config);
    sender.emplace(at(a), sessions[a], encoding, hde::KeptWindow{});
    receiver.emplace(at(b), sessions[b], kept.delta_cache, kept.match_window, hde::KeptWindow{});
    sent = start(a, sender->run(guest, [this](StreamEnd end) { return tell_end(end); }));
    received = start(b, receiver->run(arriving));
    start(b, hand_on());
    start(a, listen());
  }
  Task<void> tell_end(StreamEnd end) {
    receiver->stream_ends(end);
    co_return;
  }
  Task<void> hand_on() {
    for (;;) {
      amst::Delivery delivery = co_await sessions[b]->receive();
      const bool pages = delivery.channel == pages_channel;
      (pages ? batches : opaque).push_back(Bytes(delivery.payload.size()));
      if (pages && forgets)
        sessions[b]->release(delivery.sequence);
      else if (pages && holds)
        held.push_back(std::move(delivery));
      else
        receiver->take(std::move(delivery));
    }
  }
  Task<void> listen() {
    for (;;) {
      const ByteVector bytes = co_await sessions[a]->receive_message();
      const Missing missing = std::get<Missing>(decode(bytes).value());
      asked_again += missing.pages.size();
      sender->resend(missing);
    }
  }
  void let_go() {
    holds = false;
    for (amst::Delivery& delivery : std::exchange(held, {})) receiver->take(std::move(delivery));
  }
  void arrives_whole(ByteSpan devices = {}) {
    if (guest.stream().tail.empty()) guest.stream().end(devices);
    guest.ends();
    EXPECT_TRUE(until([&] { return sent->over && received->over; }));
    EXPECT_EQ(sent->error + received->error, "");
    EXPECT_TRUE(arriving.memory == guest.stream().memory);
    EXPECT_TRUE(arriving.tail == guest.stream().tail);
  }
  Bytes most_queued(Duration time) {
    Bytes most{0};
    for (; time > 0s; time -= 10ms, pass(10ms)) most = std::max(most, sessions[a]->stats().queued);
    return most;
  }
  static Bytes sum(const std::vector<Bytes>& sizes) { return std::accumulate(sizes.begin(), sizes.end(), Bytes(0)); }

  Leaving guest{at(a)};
  Arriving arriving;
  std::optional<StreamSender> sender;
  std::optional<StreamReceiver> receiver;
  std::shared_ptr<const Job> sent, received;
  std::vector<Bytes> batches, opaque;
  bool holds = false, forgets = false;
  std::vector<amst::Delivery> held;
  std::size_t asked_again = 0;
};

TEST(Senders, BringTheWholeStreamAndCountIt) {
  for (const bool compress : {true, false}) {
    EncodingConfig encoding = modest;
    encoding.compress = compress;
    Sending ends(quick_line, encoding);
    ends.guest.stream().pages(0, 100, Fill::text);
    ends.guest.stream().command(as_bytes("ping"));
    ends.guest.stream().pages(100, 50, Fill::zeros);
    ends.guest.stream().pages(0, 10, Fill::noise, 0, 1);
    ends.arrives_whole(ByteVector(KiB(200).value));
    EXPECT_THAT(ends.arriving.between, testing::EndsWith("ping"));
    const SenderCounters counters = ends.sender->counters();
    EXPECT_EQ(std::tuple(counters.guest_read, counters.wire_made, counters.wire_acked, counters.classes.bytes_out()),
              std::tuple(page_size * 160, ends.sum(ends.batches), ends.sum(ends.batches), ends.sum(ends.batches)));
    EXPECT_EQ(counters.classes[hde::PageClass::zero].pages, 50u);
    EXPECT_EQ(counters.classes[hde::PageClass::zstd].pages, compress ? 100u : 0u);
    EXPECT_EQ(ends.sum(ends.opaque) < KiB(10), compress);
    EXPECT_THAT(ends.said("migration.unreadable_section"), IsEmpty());
  }
}

TEST(Senders, PaceRoundsOfTheSamePagesUntilTheGuestIsPaused) {
  Sending ends;
  ends.sender->pace_rounds(100ms);
  constexpr unsigned rounds = 24;
  const Bytes round = MiB(1);
  for (unsigned i = 0; i < rounds; ++i) ends.guest.stream().pages(0, round.value / page_size.value, Fill::text, 1);
  ends.pass(500ms);
  EXPECT_THAT(ends.guest.read.value / round.value, Between(5U, 12U)) << "a read may span two of these rounds";
  ends.guest.is.guest_stopped = true;
  ends.pass(500ms);
  EXPECT_GE(ends.guest.read, round * rounds);
  ends.arrives_whole();
}

TEST(Senders, NeedChunksOfHalfAMebibyteAndKeepWithinThem) {
  try {
    Sending ends(quick_line, modest, {.chunk_max = KiB(511)});
    ADD_FAILURE();
  } catch (const Error& error) {
    EXPECT_EQ(error.detail(), "the session has chunks of at most 511 KiB; a migration needs 512 KiB on both sides");
  }
  Sending ends(quick_line, modest, {.chunk_max = KiB(512)}, {.match_window = Bytes(0)});
  ends.sender->read_ahead(GiB(1), Bytes(0));
  ends.guest.stream().pages(0, 300, Fill::text, 1);
  ends.pass(100ms);
  ends.guest.stream().pages(300, 300, Fill::text, 1);
  ends.guest.stream().pages(600, 300, Fill::noise);
  ends.arrives_whole();
  EXPECT_GT(ends.asked_again, 250u) << "the destination keeps nothing to copy from";
  EXPECT_THAT(std::ranges::max(ends.batches), Between(KiB(450), KiB(512)));
}

TEST(Senders, LetAFewPagesWaitFiveMillisecondsForMore) {
  Sending ends;
  for (std::uint64_t time = 0; time < 2; ++time) {
    ends.guest.stream().pages(2 * time, 1, Fill::noise);
    ends.pass(4ms);
    ends.guest.stream().pages(2 * time + 1, 1, Fill::noise);
    ends.pass(900us);
    EXPECT_EQ(ends.sender->counters().guest_read, KiB(8) * time);
    ends.pass(5ms);
    EXPECT_EQ(ends.batches.size(), time + 1);
    EXPECT_EQ(ends.arriving.memory.size(), 2 * time + 2);
  }
}

TEST(Senders, KeepTheTailFromTheGuestUntilEveryPageIsWritten) {
  Sending ends;
  ends.holds = true;
  ends.guest.stream().pages(0, 300, Fill::text);
  ends.guest.stream().end({});
  ends.guest.ends();
  ends.pass(1s);
  EXPECT_EQ(ends.opaque.size(), 1u) << "the prefix";
  EXPECT_FALSE(ends.sent->over);
  ends.let_go();
  ends.arrives_whole();
}

TEST(Senders, ReadAsFarAheadAsTheyAreAllowedInBatchesOfASixteenthOfThat) {
  Sending ends;
  ends.holds = true;
  ends.sender->hold_back(true);
  ends.guest.endless({Fill::noise});
  const auto read = [&] {
    ends.pass(200ms);
    return number(ends.guest.read);
  };
  EXPECT_EQ(read(), 0);
  ends.sender->hold_back(false);
  EXPECT_NEAR(read(), number(KiB(2048 + 80)), 90e3);
  EXPECT_THAT(std::ranges::max(ends.batches), Between(KiB(120), KiB(170)));
  ends.sender->read_ahead(MiB(3), MiB(2));
  EXPECT_NEAR(read(), number(KiB(3750)), 200e3) << "what is read brings the end of the round nearer";
}

TEST(Senders, ReadNoMoreForARoundOnceItHasEnded) {
  Sending ends;
  ends.holds = true;
  ends.sender->read_ahead(KiB(256), MiB(8));
  for (int round = 0; round < 2; ++round) ends.guest.stream().pages(0, round == 0 ? 8 : 512, Fill::noise);
  ends.pass(200ms);
  EXPECT_LT(ends.guest.read, KiB(600));
}

TEST(Senders, ReadMoreWhileAPathIsSeenToGrow) {
  Sending ends({.rate = Mbit(200), .delay = 40ms});
  ends.forgets = true;
  ends.sender->read_ahead(KiB(256), Bytes(0));
  ends.guest.endless({Fill::noise});
  ends.pass(800ms);
  EXPECT_GT(ends.sender->counters().wire_acked, MiB(6)) << "ten round trips of 256 KiB would be 2.5 MiB";
}

TEST(Senders, KeepLittleInLineAndFewBatchesBehindIt) {
  Sending ends({.rate = Mbit(80), .delay = 50ms, .queue_time = 100ms});
  ends.forgets = true;
  ends.sender->read_ahead(MiB(8), GiB(1));
  ends.guest.endless({Fill::noise});
  EXPECT_THAT(ends.most_queued(2s), Between(MiB(2), MiB(3)));
  const SenderCounters counters = ends.sender->counters();
  EXPECT_NEAR(number(counters.link), 80e6, 20e6);
  EXPECT_NEAR(number(counters.wire_made), number(counters.guest_read), 0.01 * number(counters.guest_read));
  EXPECT_THAT(counters.guest_read - counters.wire_acked - ends.sessions[Ends::a]->stats().window,
              Between(MiB(5), MiB(9)))
      << "four are encoded, and three wait for that";
  ends.sender->work_in_bulk();
  const Bytes line = bytes_in(700ms, counters.link);
  EXPECT_THAT(ends.most_queued(300ms), Between(line - MiB(1), line));
}

TEST(Senders, TellTheGuestLessAndLessOfWhatFitsWhileTheyReadOn) {
  for (const bool stopped : {false, true}) {
    Sending ends;
    ends.holds = true;
    ends.guest.is.guest_stopped = stopped;
    auto reads = [&, first = std::uint64_t{0}]() mutable {
      ends.guest.stream().pages(std::exchange(first, first + 33), 33, Fill::noise);
      ends.pass(50ms);
    };
    reads();
    EXPECT_THAT(ends.guest.allowed, IsEmpty()) << "nothing fits yet";
    EXPECT_EQ(ends.sender->dirty_within(KiB(200)), KiB(200));
    reads();
    reads();
    if (stopped)
      EXPECT_THAT(ends.guest.allowed, IsEmpty());
    else
      EXPECT_THAT(ends.guest.allowed, ElementsAre(Between(KiB(65), KiB(80)), Bytes(0)));
  }
}

TEST(Senders, SendHotPagesWhenTheyLoseTheirRoom) {
  Sending ends;
  ends.sender->let_hot_pages_wait(KiB(64));
  for (int round = 0; round < 3; ++round) ends.guest.stream().pages(0, 4, Fill::noise);
  ends.pass(100ms);
  EXPECT_EQ(std::tuple(ends.sender->counters().guest_read, ends.sender->counters().hot.pages),
            std::tuple(KiB(16), KiB(16)));
  EXPECT_EQ(ends.sender->dirty_within(KiB(64)), Bytes(0));
  ends.sender->let_hot_pages_wait(Bytes(0));
  ends.pass(100ms);
  EXPECT_TRUE(ends.arriving.memory == ends.guest.stream().memory);
}

TEST(Senders, CopyFromEarlierBatchesOnlyInBulkAndWhereTheyCompress) {
  enum Case { in_bulk, line_is_short, in_bulk_again, plain };
  for (const Case one : {in_bulk, line_is_short, in_bulk_again, plain}) {
    EncodingConfig encoding = modest;
    encoding.compress = one != plain;
    Sending ends(quick_line, encoding);
    if (one == line_is_short || one == in_bulk_again) ends.sender->keep_line_short(40ms);
    if (one == in_bulk_again) ends.sender->work_in_bulk();
    for (const std::uint64_t first : {0u, 100u}) {
      ends.guest.stream().pages(first, 16, Fill::text, 1);
      ends.pass(50ms);
    }
    ends.arrives_whole();
    const bool copies = one == in_bulk || one == in_bulk_again;
    EXPECT_EQ(ends.sender->counters().classes.matched > KiB(60), copies) << one;
    EXPECT_EQ(ends.sender->kept_window().size(), ends.receiver->kept_window().size());
  }
}

TEST(Senders, SendWhatIsKnownToHaveArrivedAsADeltaAndInFullWhenItsBaseIsGone) {
  for (const Bytes bases : {MiB(1), Bytes(0)}) {
    Sending ends(quick_line, modest, {}, {.delta_cache = bases, .match_window = MiB(8)});
    for (int round = 0; round < 3; ++round) {
      ends.guest.stream().pages(3, 4, Fill::noise, round == 0 ? 1 : 2);
      ends.pass(50ms);
    }
    ends.guest.stream().pages(3, 4, Fill::noise, 2);
    ByteVector& bytes = ends.guest.stream().bytes;
    bytes[bytes.size() - 100] ^= std::byte{1};
    ends.guest.stream().memory[{0, PageIndex(6)}][4096 - 100 + 13] ^= 1;
    ends.arrives_whole();
    EXPECT_EQ(ends.sender->counters().classes[hde::PageClass::delta].pages, 1u);
    EXPECT_EQ(ends.asked_again > 0, bases == Bytes(0));
  }
}

TEST(Senders, SayWhatToRaiseWhenAPageThatIsAskedForIsGone) {
  Sending ends(quick_line, {.memory = MiB(16), .delta_cache = Bytes(0), .match_window = Bytes(0)});
  ends.guest.stream().pages(5, 2, Fill::noise);
  ends.pass(100ms);
  ends.sender->resend({{{0, PageIndex(5), Version(1)}, {0, PageIndex(6), Version(1)}}});
  ends.pass(1ms);
  EXPECT_EQ(
      ends.sent->error,
      "missing base: 2 pages that the destination lacks are no longer held here; raise encoding.memory above 16 MiB");
}

TEST(Senders, PassOnAllThatFollowsASectionThatTheyCannotReadAndSaySo) {
  Sending ends;
  const std::string section("\1\0\0\0\11\5dirty\0\0\0\0\0\0\0\1 and whatever follows", 40);
  std::ranges::copy(as_bytes(section), std::back_inserter(ends.guest.stream().bytes));
  ends.guest.stream().tail = section;
  ends.guest.ends();
  EXPECT_TRUE(ends.until([&] { return ends.sent->over && ends.received->over; }));
  EXPECT_EQ(ends.sent->error + ends.received->error, "");
  EXPECT_THAT(ends.arriving.tail, testing::EndsWith(" and whatever follows"));
  EXPECT_THAT(ends.said("migration.unreadable_section"), ElementsAre("section=dirty"));
}

TEST(Senders, FailOnAStreamThatIsNoneOrEndsTooSoon) {
  for (const bool cut : {true, false}) {
    Sending ends;
    ends.guest.stream().pages(0, 1, Fill::noise);
    cut ? ends.guest.ends() : ends.guest.stream().bytes.push_back(std::byte{0x55});
    ends.pass(100ms);
    EXPECT_THAT(ends.sent->error, testing::StartsWith("bad migration stream: "));
  }
}

// Processor time is modelled by the codec's level: zstd9 takes 25 ns a byte, zstd16 some 200.
TEST(Senders, TakeTheSlowestCodecsOnlyInBulkOnAPathThatHasBeenSlowForAWhile) {
  Sending ends({.rate = BitRate(800'000), .delay = 5ms, .queue_time = 200ms}, modest, {.streams = 1});
  ends.forgets = true;
  ends.sender->read_ahead(KiB(128), Bytes(0));
  ends.guest.endless({Fill::text});
  const auto ns_a_byte = [&](Duration time) {
    const auto spent = [&] { return ends.at(Ends::a).compute().times()["encode"]; };
    const auto [before, read] = std::pair(spent(), ends.guest.read);
    ends.pass(time);
    return static_cast<double>((spent() - before).count()) / number(ends.guest.read - read);
  };
  EXPECT_LT(ns_a_byte(3s), 40);
  ends.pass(2s);
  EXPECT_GT(ns_a_byte(1s), 100);
  ends.sender->keep_line_short(40ms);
  EXPECT_LT(ns_a_byte(4s), 40);
}

TEST(Senders, GiveUpCompressingWhereThePathWaitsForIt) {
  Sending ends({.rate = Mbit(40'000), .delay = 50us});
  ends.forgets = true;
  ends.sender->read_ahead(MiB(32), Bytes(0));
  ends.guest.endless({Fill::text});
  EXPECT_TRUE(ends.until([&] { return ends.sender->counters().classes[hde::PageClass::raw].pages > 0; }, 250ms));
}

TEST(Senders, SendPagesThatAreAskedForAheadOfTheLine) {
  Sending ends(slow_line, modest, {.streams = 1});
  ends.holds = true;
  ends.guest.stream().pages(0, 1, Fill::noise);
  ends.pass(100ms);
  ends.guest.stream().pages(1, 400, Fill::noise);
  ends.pass(100ms);
  ends.sender->resend({{{0, PageIndex(0), Version(1)}}});
  ends.pass(800ms);
  EXPECT_EQ(std::ranges::count_if(ends.batches, [](Bytes size) { return size < KiB(5); }), 2);
}

TEST(Senders, JudgeThePathFromTheFirstByteOfTheStreamOn) {
  Sending ends({.rate = Mbit(32), .delay = 5ms}, modest, {.streams = 2});
  ends.forgets = true;
  ends.sender->hold_back(true);
  ends.pass(10s);
  ends.guest.endless({Fill::noise});
  ends.sender->hold_back(false);
  ASSERT_TRUE(ends.until([&] { return ends.sender->counters().link > BitRate(0); }));
  EXPECT_NEAR(number(ends.sender->counters().link), 32e6, 12e6);
}

TEST(Senders, FollowAPathThatBecomesSlowerWhileTheyWaitForItsLineOrItsWindow) {
  for (const Bytes window : {MiB(64), MiB(2)}) {
    Sending ends({.rate = Mbit(64), .delay = 5ms}, modest,
                 {.streams = 2, .chunk_max = KiB(512), .send_window = window});
    ends.forgets = true;
    ends.sender->read_ahead(MiB(4), Bytes(0));
    ends.guest.endless({Fill::noise});
    ends.pass(500ms);
    ends.link->set_rate(Mbit(16));
    ends.pass(8s);
    EXPECT_LT(ends.sender->counters().link, Mbit(28));
  }
}

TEST(Senders, HaveAQuarterOfAMebibyteInAShortLineAndThreeInBulkOfAPathThatIsNotKnown) {
  Sending ends(slow_line, modest, {.streams = 1});
  ends.holds = true;
  ends.sender->keep_line_short(40ms);
  ends.guest.endless({Fill::noise});
  ends.sender->read_ahead(MiB(1), Bytes(0));
  EXPECT_THAT(ends.most_queued(100ms), Between(KiB(150), KiB(256)));
  ends.sender->work_in_bulk();
  ends.sender->read_ahead(MiB(5), Bytes(0));
  EXPECT_THAT(ends.most_queued(100ms), Between(MiB(2), MiB(3)));
}

TEST(Senders, LetPagesWaitForTheirBatchWhileOthersAreBeforeThem) {
  Sending ends(slow_line, modest, {.streams = 1});
  ends.sender->keep_line_short(40ms);
  ends.guest.stream().pages(0, 256, Fill::noise);
  ends.pass(10ms);
  const Bytes lined_up = ends.sender->counters().guest_read;
  ends.guest.stream().pages(256, 1, Fill::noise);
  ends.pass(50ms);
  EXPECT_EQ(ends.sender->counters().guest_read, lined_up);
  ends.arrives_whole();
}

// Else the session's window could be full of batches that wait for one which waits for room in it.
TEST(Senders, HandOverBatchesThatMayCopyFromEachOtherInTheirOrder) {
  Sending ends(quick_line, modest, {.streams = 1});
  ends.guest.stream().pages(0, 24, Fill::text);
  ends.guest.stream().pages(0, 1, Fill::text);  // is encoded sooner
  ends.pass(100ms);
  EXPECT_THAT(ends.batches, ElementsAre(testing::Gt(KiB(40)), testing::Lt(KiB(4))));
}

}  // namespace
}  // namespace dwcp::migration::flow_test
