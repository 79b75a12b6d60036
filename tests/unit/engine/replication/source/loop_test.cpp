#include "engine/replication/snapshot_pass.hpp"
#include "engine/replication/stopped_errors.hpp"
#include "tests/unit/engine/replication/source/loop_harness.hpp"

namespace dwcp::replication::source_tests {
namespace {

// Each pass reads one block, and commits the digest that the disk had at its snapshot.
struct DigestSink final : LoopHarness, PassSink {
  using LoopHarness::LoopHarness;

  void check_reachable() {
    attempts.push_back(platform.now());
    if (is_down) throw Error(Errc::unreachable, "the sink is down");
  }
  Task<void> find_newest_point() override {
    check_reachable();
    source.point_found(stored.mark, stored.time);
    co_return;
  }
  Task<Progress> advance() override {
    check_reachable();
    if (before_pass) co_await before_pass();
    SnapshotPass pass(platform, hypervisor(), source, *this);
    co_await pass.run(SnapshotPass::Series::replica, stored.mark, stored.mark);
    stored = source.last_snapshot;
    points.push_back(seen);
    source.point_added();
    co_return Progress::committed;
  }
  Task<void> read(SnapshotPass& pass) override {
    seen = digest();
    const std::vector<Extent> first(1, Extent{0, block_size});
    co_await pass.snapshot().read(0, first, std::make_shared<ByteVector>());
  }
  Task<void> finish() override { co_return; }
  bool is_full() const override { return false; }

  bool is_down = false;
  std::function<Task<void>()> before_pass;
  Instant stored;
  std::uint64_t seen = 0;
  std::vector<std::uint64_t> points;
  std::vector<TimePoint> attempts;
};

using enum SyncRequest::State;

TEST(ReplicationLoop, StartsARoundAtHalfTheRpoAndFollowsAChangeOfIt) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(21s);
    EXPECT_EQ(it.points.size(), 5U);
    EXPECT_EQ(it.loop.status().lag, 1s);
    it.source.rpo = 1h;
    co_await it.wait(10min);
    EXPECT_EQ(it.points.size(), 5U);
    it.source.rpo = 20min;
    co_await it.wait(2s);
    EXPECT_EQ(it.points.size(), 6U);
    EXPECT_EQ(it.loop.status().rpo_misses, 0U);
  });
}

TEST(ReplicationLoop, BacksOffWhileTheSinkFailsAndCountsOneMiss) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(1s);
    it.is_down = true;
    co_await it.wait(30s);
    std::vector<Duration> gaps;
    for (std::size_t i = 2; i < it.attempts.size(); ++i) gaps.push_back(it.attempts[i] - it.attempts[i - 1]);
    EXPECT_EQ(gaps, (std::vector<Duration>{2s, 4s, 8s, 8s}));
    EXPECT_EQ(it.loop.status().state, SourceState::failing);
    EXPECT_TRUE(it.loop.status().rpo_missed);
    it.is_down = false;
    co_await it.wait(8s);
    EXPECT_FALSE(it.loop.status().rpo_missed);
    EXPECT_EQ(it.loop.status().rpo_misses, 1U);
    EXPECT_EQ(it.loop.status().problem, "");
  });
}

TEST(ReplicationLoop, TakesNoSnapshotWhileItMustYield) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(1s);
    it.source.must_yield = [] { return true; };
    co_await it.wait(20s);
    EXPECT_EQ(it.loop.status().state, SourceState::paused);
    EXPECT_EQ(it.points.size(), 1U);
    it.source.must_yield = [] { return false; };
    co_await it.wait(1100ms);
    EXPECT_EQ(it.points.size(), 2U);
  });
}

TEST(ReplicationLoop, APausedGuestGetsPointsThatAreNotQuiesced) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    it.source.quiesce = true;
    co_await it.wait(20s);
    EXPECT_TRUE(it.stored.quiesced);
    it.write(3, 1, 7);
    it.host.pause_on_io_error(it.vm);
    co_await it.wait(20s);
    EXPECT_EQ(it.points.back(), it.digest());
    EXPECT_FALSE(it.stored.quiesced);
    EXPECT_NE(it.loop.status().problem, "");
  });
}

TEST(ReplicationLoop, AStoppedGuestGetsOneLastRoundWhateverItsRpo) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    it.source.rpo = 15min;
    it.source.quiesce = true;
    co_await it.wait(1s);
    it.write(3, 1, 7);
    it.host.destroy(it.vm);
    co_await it.wait(7s);
    EXPECT_EQ(it.points.back(), it.digest());
    EXPECT_FALSE(it.stored.quiesced);
    co_await it.wait(40min);
    EXPECT_EQ(it.points.size(), 2U);
    EXPECT_EQ(it.loop.status().state, SourceState::guest_off);
    it.host.boot(it.vm);
    co_await it.wait(7s);
    EXPECT_EQ(it.loop.status().state, SourceState::replicating);
    EXPECT_EQ(it.loop.status().rpo_misses, 0U);
  });
}

TEST(ReplicationLoop, TheAlertLastsUntilTheFinalStateHasArrived) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(1s);
    it.is_down = true;
    it.write(3, 1, 7);
    it.host.destroy(it.vm);
    co_await it.wait(1min);
    EXPECT_TRUE(it.loop.status().rpo_missed);
    EXPECT_EQ(it.loop.status().state, SourceState::failing);
    it.is_down = false;
    co_await it.wait(9s);
    EXPECT_EQ(it.points.back(), it.digest());
    EXPECT_EQ(it.loop.status().state, SourceState::guest_off);

    it.is_down = true;
    co_await it.wait(1min);
    EXPECT_FALSE(it.loop.status().rpo_missed) << "the sink lacks nothing";
    it.host.boot(it.vm);
    co_await it.wait(11s);
    EXPECT_TRUE(it.loop.status().rpo_missed);
  });
}

TEST(ReplicationLoop, ASinkThatLosesItsPointGetsTheStoppedGuestAgain) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    it.host.destroy(it.vm);
    co_await it.wait(20s);
    const std::size_t before = it.points.size();
    it.stored = {};
    co_await it.wait(20s);
    EXPECT_EQ(it.points.size(), before + 1);
  });
}

TEST(ReplicationLoop, ASnapshotOfAStoppedGuestThatHasRunMeanwhileIsNoPoint) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(1s);
    it.write(3, 1, 7);
    it.host.destroy(it.vm);
    it.meter->on_next_read = [&it] {
      it.host.boot(it.vm);
      it.write(3, 1, 8);
      it.host.destroy(it.vm);
    };
    co_await it.wait(20s);
    EXPECT_EQ(it.points.size(), 2U);
    EXPECT_EQ(it.points.back(), it.digest());
  });
}

TEST(ReplicationLoop, ASyncIsNotAnsweredByARoundThatBeganBeforeIt) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    it.source.rpo = 1h;
    co_await it.wait(1s);
    it.meter->read_time = 2s;
    const std::uint64_t first = it.loop.request_sync(false);
    co_await it.wait(1s);
    it.write(3, 1, 7);
    const std::uint64_t second = it.loop.request_sync(false);
    co_await it.wait(1500ms);
    EXPECT_EQ(it.state_of(first), succeeded);
    EXPECT_EQ(it.state_of(second), running);
    co_await it.wait(2s);
    EXPECT_EQ(it.state_of(second), succeeded);
    EXPECT_EQ(it.points.back(), it.digest());
    EXPECT_EQ(it.loop.find_sync(second + 2), nullptr);
  });
}

TEST(ReplicationLoop, ASyncFailsWhenRoundsKeepFailing) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(1s);
    it.is_down = true;
    const std::uint64_t request = it.loop.request_sync(false);
    co_await it.wait(29s);
    EXPECT_EQ(it.state_of(request), running);
    EXPECT_LE(it.attempts.size(), 7U);
    co_await it.wait(3s);
    EXPECT_EQ(it.state_of(request), failed);
    EXPECT_EQ(it.loop.find_sync(request)->problem, "the sink is down");
  });
}

TEST(ReplicationLoop, ASyncFailsWhenAFirstCopyKeepsFailingMidway) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(1s);
    it.before_pass = [&it]() -> Task<void> {
      it.source.status.state = SourceState::syncing;
      co_await it.wait(3s);
      throw Error(Errc::storage_full, "no space");
    };
    const std::uint64_t request = it.loop.request_sync(false);
    co_await it.wait(45s);
    EXPECT_EQ(it.state_of(request), failed);
  });
}

TEST(ReplicationLoop, AStoppedGuestThatCannotBeReadIsOffAndMissesItsRpo) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    co_await it.wait(1s);
    it.host.destroy(it.vm);
    it.before_pass = []() -> Task<void> { throw Error(unreadable_while_stopped, "a network disk"); };
    const std::uint64_t last = it.loop.request_sync(true);
    co_await it.wait(1s);
    EXPECT_EQ(it.state_of(last), failed);
    co_await it.wait(20s);
    EXPECT_EQ(it.loop.status().state, SourceState::guest_off);
    EXPECT_EQ(it.loop.status().problem, "a network disk");
    EXPECT_TRUE(it.loop.status().rpo_missed);
    it.before_pass = nullptr;
    it.host.boot(it.vm);
    co_await it.wait(9s);
    EXPECT_EQ(it.loop.status().state, SourceState::replicating);
  });
}

TEST(ReplicationLoop, ALastRoundNeedsAStoppedGuestAndAddsAPointOnlyAfterAChange) {
  with_loop<DigestSink>([](DigestSink& it) -> Task<void> {
    it.source.rpo = 1h;
    const std::uint64_t early = it.loop.request_sync(true);
    co_await it.wait(1s);
    EXPECT_EQ(it.state_of(early), failed);
    const std::size_t before = it.points.size();
    it.write(3, 1, 7);
    it.host.destroy(it.vm);
    for (int turn = 0; turn < 2; ++turn) {
      const std::uint64_t last = it.loop.request_sync(true);
      co_await it.wait(500ms);
      EXPECT_EQ(it.state_of(last), succeeded);
      EXPECT_EQ(it.points.size(), before + 1);
    }
    EXPECT_EQ(it.points.back(), it.digest());
  });
}

}  // namespace
}  // namespace dwcp::replication::source_tests
