// The replica as a sink: rounds between two modelled hosts, over a session on loopback.
#include "engine/replication/round.hpp"

#include "engine/platform/mutex.hpp"
#include "engine/replication/attempt.hpp"
#include "engine/replication/receiver.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/engine/replication/source/modelled_guest.hpp"

namespace dwcp::replication::source_tests {
namespace {

class ReplicaSink : public platform::native::NativeTest {
 protected:
  ReplicaSink() {
    a_.host.boot(a_.vm);
    replica_.retain({1h, GiB(1)});
  }

  void with_link(const std::function<Task<void>()>& test) {
    std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
      scope.spawn(serve());
      scope.spawn(link_.run());
      co_await test();
      link_.session()->abort(Failure(Errc::session_closed, "the test is over"));
      scope.cancel();
    };
    run([&] { return platform::in_scope(platform_, body); });
  }

  Task<void> round() {
    a_.meter->read = source_.status.sent = Bytes(0);
    Round next(platform_, a_.hypervisor(), link_, source_);
    co_await next.begin(Epoch(1));
    for (Progress progress = Progress::syncing; progress != Progress::committed;) progress = co_await next.advance();
    EXPECT_EQ(b_.meter->replica_digest, a_.digest());
  }

  ModelledHost a_{platform_}, b_{platform_};
  Source source_{a_.vm, a_.uuid()};
  Replica replica_{platform_, b_.hypervisor(), ReplicaIndex{a_.uuid()}};
  std::function<void(ReplicaHead&)> edit_head_ = [](ReplicaHead&) {};
  std::map<RequestKind, unsigned> requests_;
  Mark departure_ = 0;  // these two stand in for a hypervisor that has kept a migrated guest's disk
  bool is_unchanged_ = false;

  Task<void> serve() {
    const std::shared_ptr<amst::Session> session = co_await acceptor_.accept();
    co_await serve_link(platform_, session, std::bind_front(&ReplicaSink::handle, this));
  }
  Task<ByteVector> handle(RequestHeader header, Slice body) {
    const auto lock = co_await mutex_.lock();
    ++requests_[header.kind];
    if (header.kind == RequestKind::departure && departure_ != 0) co_return serialize(departure_);
    if (header.kind == RequestKind::digests && is_unchanged_) {
      const DigestWindow unchanged{{}, MiB(8).value, false, true};
      if (deserialize<DigestRequest>(body.bytes()).value().tracked_since.value_or(0) == departure_)
        co_return serialize(unchanged);
    }
    ByteVector reply = co_await receiver_.handle(header, std::move(body), Epoch(1));
    if (header.kind != RequestKind::begin) co_return reply;
    ReplicaHead head = deserialize<ReplicaHead>(reply).value();
    edit_head_(head);
    co_return serialize(head);
  }

  const amst::Identity left_{NodeId("a"), "test"}, right_{NodeId("b"), "test"};
  Receiver receiver_{platform_, b_.hypervisor(), replica_};
  platform::Mutex mutex_{platform_, platform_.control()};
  amst::Acceptor acceptor_{platform_, {loopback()}, right_, {}};
  Link link_{platform_, [this] { return amst::connect(platform_, acceptor_.local(), left_, amst::SessionConfig()); }};
};

TEST_F(ReplicaSink, ReadsOnlyDataAndThenOnlyChanges) {
  with_link([&]() -> Task<void> {
    co_await round();
    EXPECT_EQ(a_.meter->read, MiB(4));
    a_.write(100, 2, 5);
    co_await round();
    EXPECT_EQ(a_.meter->read, KiB(128));
    EXPECT_EQ(source_.status.resyncs, 0U);
  });
}

TEST_F(ReplicaSink, AFirstCopyOntoTheDiskThatAMigrationLeftReadsOnlyTheChanges) {
  with_link([&]() -> Task<void> {
    edit_head_ = [](ReplicaHead& head) { head.extension.emplace(); };
    co_await round();
    for (const bool is_tracked : {true, false})
      for (const bool is_unchanged : {true, false}) {
        departure_ = is_tracked ? source_.last_snapshot.mark : 12345;
        is_unchanged_ = is_unchanged;
        co_await replica_.forget_points();
        a_.write(10, 2, static_cast<std::uint32_t>(source_.status.points + 5));
        co_await round();
        EXPECT_EQ(a_.meter->read, is_tracked && is_unchanged ? KiB(128) : MiB(4));
        EXPECT_EQ(replica_.index().scrub.active, is_tracked && is_unchanged) << "the digests are computed afterwards";
      }
  });
}

TEST_F(ReplicaSink, DoesNotReadTrimmedRanges) {
  with_link([&]() -> Task<void> {
    co_await round();
    a_.write(0, 30, 0);
    a_.write(10, 1, 5);
    co_await round();
    EXPECT_EQ(a_.meter->read, KiB(64));
    EXPECT_EQ(requests_[RequestKind::zeros], 0U) << "a receiver of 0.3.0 does not know the request";

    edit_head_ = [](ReplicaHead& head) { head.extension.emplace(); };
    a_.write(30, 30, 0);
    a_.write(40, 1, 5);
    co_await round();
    EXPECT_EQ(a_.meter->read, KiB(64));
    EXPECT_EQ(requests_[RequestKind::zeros], 1U);
  });
}

TEST_F(ReplicaSink, ZerosOverrideDataOfTheSameRoundAndReadNoHoles) {
  with_link([&]() -> Task<void> {
    co_await round();
    const auto call = [&](RequestKind kind, ByteVector body) {
      return link_.call({0, kind, a_.uuid(), 1}, std::move(body));
    };
    co_await call(RequestKind::begin, serialize(Epoch(1)));
    const DiskLayout disk{"vda", MiB(8)};
    const std::vector<Extent> block(1, Extent{MiB(6).value, block_size}), tail(1, Extent{MiB(4).value, MiB(4).value});
    const Slice contents = Slice::adopt(ByteVector(block_size, std::byte{1}));
    const Batch batch = co_await encode_batch(platform_.compute(), disk, block, contents);
    co_await call(RequestKind::data, serialize(batch));
    b_.meter->read = Bytes(0);
    const ZeroRanges zeros{"vda", tail};
    co_await call(RequestKind::zeros, serialize(zeros));
    const Commit commit{3};
    co_await call(RequestKind::commit, serialize(commit));
    EXPECT_EQ(b_.meter->replica_digest, a_.digest());
    EXPECT_LE(b_.meter->read, KiB(16));
  });
}

TEST(ZeroRanges, AreRefusedUnlessTheyFitTheDisk) {
  const Manifest manifest{VmId("web"), "uuid", {{"vda", MiB(1)}}};
  const auto parse = [&](std::vector<Extent> extents) {
    parse_zero_ranges(serialize(ZeroRanges{"vda", std::move(extents)}), manifest);
  };
  EXPECT_NO_THROW(parse({{0, 4096}, {4096, MiB(1).value - 4096}}));
  for (const Extent& second :
       {Extent{0, 4096}, {8192, 0}, {8192, 512}, {8192, MiB(1).value}, {8192, ~std::uint64_t{4095}}})
    EXPECT_THROW(parse({{0, 4096}, second}), Error) << second.offset << " " << second.length;
}

TEST_F(ReplicaSink, ComparesAStoppedGuestOnceAndSendsOnlyTheDifference) {
  with_link([&]() -> Task<void> {
    co_await round();
    a_.write(10, 1, 5);
    a_.host.destroy(a_.vm);
    co_await round();
    EXPECT_LT(source_.status.sent, KiB(80));
    EXPECT_TRUE(source_.newest_point->stopped);
    co_await round();
    EXPECT_EQ(a_.meter->read, Bytes(0));
  });
}

TEST_F(ReplicaSink, CommitsNothingIfTheGuestStartsDuringARound) {
  with_link([&]() -> Task<void> {
    co_await round();
    const std::uint64_t committed = a_.digest();
    a_.write(0, 64, 5);
    a_.host.destroy(a_.vm);
    a_.meter->on_next_read = [&] { a_.host.boot(a_.vm); };
    const Failure failure = co_await attempt(round());
    EXPECT_EQ(failure.code, Errc::ownership_conflict);
    EXPECT_EQ(b_.meter->replica_digest, committed);
    co_await round();
  });
}

TEST_F(ReplicaSink, SendsTheBlocksThatTheReplicaAsksFor) {
  with_link([&]() -> Task<void> {
    co_await round();
    edit_head_ = [](ReplicaHead& head) {
      head.extension.emplace().repairs = {{"vda", {{8192, 4096}, {GiB(1).value, 4096}}}, {"gone", {{0, 4096}}}};
    };
    co_await round();
    EXPECT_EQ(a_.meter->read, KiB(4));
    EXPECT_GT(source_.status.sent, KiB(4));
  });
}

}  // namespace
}  // namespace dwcp::replication::source_tests
