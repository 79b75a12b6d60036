// The pipeline's stages with the source's index: the head start, and lookups beside a busy link.
#include "engine/lookup/table_loader.hpp"
#include "engine/migration/destination/stream_receiver.hpp"
#include "engine/migration/ram_access.hpp"
#include "engine/migration/source/pipeline/stream_sender.hpp"
#include "engine/platform/deadline.hpp"
#include "tests/simulation/migration/flow/puppets.hpp"
#include "tests/unit/engine/lookup/memory_disk.hpp"

namespace dwcp::migration::flow_test {
namespace {

constexpr std::uint64_t ram_seed = 7, disk_seed = 8, ram_pages = 1024;

// Its stream begins when `has_started` is set.
struct StartingGuest final : OutgoingGuest, RamAccess {
  explicit StartingGuest(platform::Platform& at) : host(at), puppet(at) {}

  Task<std::size_t> read_some(MutableByteSpan into) override {
    while (!has_started) co_await platform::sleep_for(host, 1ms);
    co_return co_await puppet.read_some(puppet.read < Bytes(200) ? into.first(10) : into);
  }
  OutgoingStatus status() const override { return {}; }
  Task<void> allow_switchover(Bytes /*limit*/) override { co_return; }
  Task<void> throttle(unsigned /*percent*/) override { co_return; }
  Task<void> switch_to_post_copy() override { co_return; }
  Task<void> emptied() override { co_return; }
  bool caches_disks() const override { return true; }
  RamReader ram_reader(Bytes /*memory*/) override {
    return [this](std::uint64_t offset, MutableByteSpan into) {
      if (offset + into.size() > ram.size()) throw Error(Errc::storage_failed, "unreadable");
      std::ranges::copy(ByteSpan(ram).subspan(offset, into.size()), into.begin());
    };
  }

  platform::Platform& host;
  Leaving puppet;
  ByteVector ram = filled(Fill::noise, page_size* ram_pages, ram_seed);
  bool has_started = false;
};

struct IndexedMove : Ends {
  explicit IndexedMove(const sim::WireOptions& wire = quick_line, const amst::SessionConfig& config = {}) : Ends(wire) {
    connect(config);
    arriving.blank = true;
    disk->bytes = filled(Fill::noise, page_size * ram_pages, disk_seed);
    const EncodingConfig encoding{.delta_cache = MiB(8), .match_window = Bytes(0)};
    sender = std::make_unique<StreamSender>(at(a), sessions[a], encoding, hde::KeptWindow{});
    receiver = std::make_unique<StreamReceiver>(at(b), sessions[b], MiB(8), Bytes(0), hde::KeptWindow{});
    sender->use_index({{"vda"}, [this] { return load(); }, [this](const auto&) { return measure(); }},
                      page_size * ram_pages * 2);
    start(b, receiver->look_up_on(disk, VmId("web"), "1"));
    sent = start(a, sender->run(guest, [this](StreamEnd end) { return tell_end(end); }));
    received = start(b, receiver->run(arriving));
    start(b, deliver());
  }
  Task<std::shared_ptr<const lookup::BlockTable>> load() {
    co_await platform::sleep_for(at(a), load_time);
    const auto table = std::make_shared<lookup::BlockTable>(ram_pages);
    lookup::Entries entries;
    for (const lookup::Key key : lookup::keys_of_pages(disk->bytes, ram_pages))
      entries.emplace_back(key, entries.size());
    table->insert(entries);
    co_return table;
  }
  Task<double> measure() const { co_return share_on_disk; }
  Task<void> tell_end(StreamEnd end) {
    receiver->stream_ends(end);
    co_return;
  }
  Task<void> deliver() {
    for (;;) {
      amst::Delivery delivery = co_await sessions[b]->receive();
      receiver->take(std::move(delivery));
    }
  }
  Composer& stream() { return guest.puppet.stream(); }
  Bytes arrived() const { return sessions[b]->stats().payload_received; }
  void expect_whole() {
    guest.has_started = true;
    stream().end({});
    guest.puppet.ends();
    EXPECT_TRUE(until([&] { return sent->over && received->over; }));
    EXPECT_EQ(sent->error + received->error, "");
    EXPECT_TRUE(arriving.memory == stream().memory);
  }

  StartingGuest guest{at(a)};
  Arriving arriving;
  std::shared_ptr<lookup::MemoryDisk> disk = std::make_shared<lookup::MemoryDisk>(at(b).storage(), ram_pages);
  Duration load_time = 1ms;
  double share_on_disk = 0;
  std::unique_ptr<StreamSender> sender;
  std::unique_ptr<StreamReceiver> receiver;
  std::shared_ptr<const Job> sent, received;
};

TEST(HeadStart, SendsPagesOnceAndBeforeTheStreamBegins) {
  IndexedMove move;
  move.pass(1s);
  EXPECT_GT(move.arrived(), MiB(4));
  move.stream().pages(0, ram_pages, Fill::noise, ram_seed);
  move.expect_whole();
  EXPECT_LT(move.arrived(), KiB(4200));
  EXPECT_EQ(move.sender->counters().guest_read, MiB(4));
  EXPECT_EQ(move.sender->counters().link, BitRate(0)) << "acknowledgements that have waited are no measurement";
}

TEST(HeadStart, LeavesPagesOnDiskToLookups) {
  IndexedMove move;
  move.guest.ram = move.disk->bytes;
  move.pass(1s);
  EXPECT_LT(move.arrived(), KiB(1));
}

TEST(HeadStart, TheStreamReplacesWhateverHasChanged) {
  IndexedMove move;
  move.pass(1s);
  move.stream().pages(0, 200, Fill::text);
  move.stream().pages(200, 200, Fill::zeros);
  move.stream().pages(400, ram_pages - 400, Fill::noise, disk_seed);
  move.stream().pages(0, 100, Fill::noise, ram_seed);  // the guest has restored the first contents
  move.expect_whole();
}

TEST(HeadStart, AFullWindowDoesNotHoldUpThePrefix) {
  IndexedMove move(quick_line, {.chunk_max = KiB(512), .send_window = MiB(1)});
  move.pass(1s);
  EXPECT_THAT(move.arrived(), Between(KiB(256), MiB(1)));
  move.stream().pages(0, ram_pages, Fill::noise, ram_seed);
  move.expect_whole();
}

TEST(HeadStart, TheStreamMayBeginAtAnyMoment) {
  for (const Duration setup : {0ms, 12ms, 14ms, 20ms, 150ms}) {
    IndexedMove move({.rate = Mbit(100), .delay = 5ms});
    move.pass(setup);
    move.stream().pages(0, ram_pages, Fill::noise, ram_seed);
    move.expect_whole();
    EXPECT_LT(move.arrived(), KiB(4200));
  }
}

TEST(HeadStart, UnreadableMemoryIsReportedAndCostsOnlyTime) {
  IndexedMove move;
  move.guest.ram.resize(MiB(1).value);
  move.pass(1s);
  move.stream().pages(0, ram_pages, Fill::noise, ram_seed);
  move.expect_whole();
  EXPECT_EQ(move.said("migration.head_start_skipped").size(), 1U);
  EXPECT_EQ(move.sender->head_start_obstacle(), "unreadable");
}

TEST(LookupStage, TheDestinationKeepsItsFirstFailure) {
  IndexedMove move;
  move.disk->fails = true;
  move.pass(1s);
  move.stream().pages(0, ram_pages, Fill::noise, disk_seed);
  move.guest.has_started = true;
  move.pass(1s);
  move.expect_whole();
  EXPECT_THAT(move.receiver->lookup_failure(), ::testing::HasSubstr("the disk is gone"));
}

TEST(LookupStage, ARunOfMissesStartsAScanOnlyIfASampleMissesToo) {
  for (const double share : {0.0, 0.25}) {
    IndexedMove move({.rate = Mbit(400), .delay = 1ms});
    move.share_on_disk = share;
    move.guest.ram = move.disk->bytes;
    move.pass(100ms);
    move.guest.has_started = true;
    for (std::uint64_t part = 0; part < 16; ++part) {
      move.stream().pages(part * ram_pages, ram_pages, Fill::noise, ram_seed);
      move.sender->steer_lookups({}, Mbit(400));
      move.pass(150ms);
    }
    EXPECT_EQ(move.disk->reads.empty(), share > 0);
  }
}

TEST(LookupStage, AGuestThatMayPauseAtAnyTimeIsNotReadFarAheadOfSlowStorage) {
  for (const bool switches_by_itself : {true, false}) {
    IndexedMove move({.rate = Mbit(10), .delay = 1ms});
    move.disk->before_read = [&](const std::vector<lookup::Range>& ranges) -> Task<void> {
      for (const lookup::Range& range : ranges)
        co_await platform::sleep_for(move.at(Ends::b), transfer_time(Bytes(range.length), Mbit(20)));
    };
    move.guest.ram = move.disk->bytes;
    move.pass(100ms);
    for (std::uint64_t copy = 0; copy < 16; ++copy)
      move.stream().pages(copy * ram_pages, ram_pages, Fill::noise, disk_seed);
    move.guest.has_started = true;
    OutgoingStatus status;
    status.switches_by_itself = switches_by_itself;
    Bytes most_unresolved{0}, found{0};
    for (int look = 0; look < 100; ++look) {
      move.sender->steer_lookups(status, Mbit(10));
      move.pass(50ms);
      found = move.sender->counters().classes[hde::PageClass::disk].in;
      most_unresolved = std::max(most_unresolved, move.guest.puppet.read - found);
    }
    EXPECT_EQ(most_unresolved < MiB(12), switches_by_itself) << most_unresolved.value;
    if (switches_by_itself) {
      EXPECT_GT(found, MiB(10));
    }
  }
}

TEST(LookupStage, LateAnswersAreAwaitedOnlyWhileSendingWouldTakeLonger) {
  struct Case {
    BitRate link;
    Duration stall;
    bool is_awaited;
  };
  for (const auto& [link, stall, is_awaited] :
       {Case{Mbit(10), 2s, true}, Case{Mbit(100), 2s, false}, Case{Mbit(1), 5500ms, false}}) {
    IndexedMove move({.rate = link, .delay = 1ms});
    move.guest.ram = move.disk->bytes;
    move.pass(100ms);
    const TimePoint recovers = move.at(Ends::b).now() + stall;
    move.disk->before_read = [&](const std::vector<lookup::Range>&) -> Task<void> {
      while (move.at(Ends::b).now() < recovers) co_await platform::sleep_for(move.at(Ends::b), 10ms);
    };
    for (std::uint64_t copy = 0; copy < 4; ++copy)
      move.stream().pages(copy * ram_pages, ram_pages, Fill::noise, disk_seed);
    move.guest.has_started = true;
    for (int look = 0; look < 120; ++look) {
      move.sender->steer_lookups({}, link);
      move.pass(50ms);
    }
    const std::uint64_t found = move.sender->counters().classes[hde::PageClass::disk].pages;
    EXPECT_EQ(found > 3 * ram_pages, is_awaited) << link.value << " bit/s: " << found;
    EXPECT_EQ(move.said("migration.lookups").size() == 1, is_awaited) << link.value << " bit/s";
  }
}

TEST(LookupStage, ATableThatLoadsLateIsUsedBesideABusyLink) {
  constexpr std::uint64_t copies = 20;
  IndexedMove move({.rate = Mbit(20), .delay = 10ms, .queue_time = 900ms});
  move.load_time = 1s;
  move.guest.has_started = true;
  for (std::uint64_t copy = 0; copy < copies; ++copy)
    move.stream().pages(copy * ram_pages, ram_pages, Fill::noise, disk_seed);
  for (int look = 0; look < 100; ++look) {
    move.pass(50ms);
    move.sender->steer_lookups({}, Mbit(20));
  }
  EXPECT_EQ(move.said("migration.lookups").size(), 1U);
  EXPECT_GT(move.sender->counters().classes[hde::PageClass::disk].pages, ram_pages * copies * 3 / 4);
}

}  // namespace
}  // namespace dwcp::migration::flow_test
