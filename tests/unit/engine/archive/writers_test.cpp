// Several writers of one archive, and how others see that a guest runs.
#include "tests/unit/engine/archive/rig.hpp"

namespace dwcp::archive::tests {
namespace {

WriterId other_cluster() { return {"new", NodeId("a"), Epoch(0)}; }
Task<void> beat_of(Rig& rig, Agent& agent) {
  return agent.writer.timeline().beat({rig.vm, NodeId("a"), rig.clock.wall_time(), 2s});
}

// Neither a round nor a heartbeat of `stale` sends a write or a deletion.
Task<void> expect_stale(Rig& rig, Agent& stale) {
  const std::size_t before = rig.store->writes + rig.store->removals;
  rig.keep = 0s;
  const Failure round = co_await attempt(rig.add_point_by(stale));
  const Failure beat = co_await attempt(beat_of(rig, stale));
  rig.keep = week;
  EXPECT_EQ(round.code, Errc::refused);
  EXPECT_EQ(beat.code, Errc::refused);
  EXPECT_NE(stale.writer.timeline().stale_reason(), "");
  EXPECT_EQ(rig.store->writes + rig.store->removals, before);
}

TEST(ArchiveWriters, AnOldClusterStopsWhetherItWasCutOffOrRestarted) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(2);
    const std::shared_ptr<Agent> cut_off = rig.agent;
    co_await rig.start_agent();
    const std::shared_ptr<Agent> restarted = rig.agent;
    co_await rig.start_agent();
    const std::shared_ptr<Agent> without_claims = rig.agent;
    co_await rig.take_over_as(other_cluster());
    co_await expect_stale(rig, *cut_off);
    co_await rig.add_points(2);
    co_await expect_stale(rig, *restarted);
    rig.store->erase("/writers/");
    co_await expect_stale(rig, *without_claims);
    co_await rig.expect(1, 2, 4, 5);
  });
}

TEST(ArchiveWriters, WithinAClusterTheHigherEpochOfTheGuestWins) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(1);
    const std::shared_ptr<Agent> previous = rig.agent;
    rig.id = {"old", NodeId("b"), Epoch(2)};
    co_await rig.start_agent();
    co_await rig.add_points(1);
    co_await expect_stale(rig, *previous);
    EXPECT_EQ(rig.timeline().newest().claim.writer, rig.id);
    co_await rig.expect(1, 3);
  });
}

TEST(ArchiveWriters, ACommitInFlightHarmsNoSuccessorEvenWithoutAtomicWrites) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(2);
    const std::shared_ptr<Agent> old = rig.agent;
    rig.store->atomic = false;
    bool is_first = true;
    rig.store->before_put = [&](std::string key) -> Task<void> {
      if (key != rig.point_name(3) || !std::exchange(is_first, false)) co_return;
      co_await rig.take_over_as(other_cluster());
      co_await rig.add_points(1);
    };
    const Failure failure = co_await attempt(rig.add_point_by(*old));
    EXPECT_EQ(failure.code, Errc::ownership_conflict);
    co_await rig.add_points(1);
    co_await rig.expect(1, 2, 4, 5);
  });
}

TEST(ArchiveWriters, AStoreWithoutAtomicConditionalWritesIsRefused) {
  with_rig([](Rig& rig) -> Task<void> {
    rig.store->atomic = false;
    const Failure failure = co_await attempt(rig.add_points(1));
    EXPECT_EQ(failure.code, Errc::refused);
    EXPECT_TRUE(rig.store->names(rig.uuid()).empty());
  });
}

TEST(ArchiveWriters, ATakeoverIsRefusedWhileTheWriterIsAliveAndOnlyOneSucceeds) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(1);
    co_await beat_of(rig, *rig.agent);
    Failure failure = co_await attempt(rig.take_over_as(other_cluster()));
    EXPECT_EQ(failure.code, Errc::ownership_conflict);
    Takeover takeover{other_cluster()};
    takeover.watched = co_await read_activity(rig.agent->repository);
    co_await take_over(rig.agent->repository, takeover);
    takeover.writer.cluster = "third";
    try {
      co_await take_over(rig.agent->repository, takeover);
      ADD_FAILURE() << "two clusters took over";
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Errc::ownership_conflict);
    }
  });
}

TEST(ArchiveWriters, EachHeartbeatIsSeenInAnyBucketWithAFrozenClockAndAcrossRestarts) {
  using Overwrites = MemoryStore::Overwrites;
  for (const Overwrites overwrites : {Overwrites::work, Overwrites::denied, Overwrites::ignored})
    with_rig([&](Rig& rig) -> Task<void> {
      rig.store->overwrites = overwrites;
      rig.store->deletes = MemoryStore::Deletes::denied;
      const Heartbeat beat{rig.vm, NodeId("a"), {}, 2s};
      for (unsigned count = 0; count < 9; ++count) {
        if (count % 3 == 0) co_await rig.start_agent();
        if (count % 3 == 0) co_await rig.add_points(1);
        const Activity before = co_await read_activity(rig.agent->repository);
        const Activity same = co_await read_activity(rig.agent->repository);
        co_await rig.timeline().beat(beat);
        const Activity after = co_await read_activity(rig.agent->repository);
        EXPECT_FALSE(same.follows(before));
        EXPECT_TRUE(after.follows(before)) << count;
        EXPECT_EQ(after.interval(), 2s);
      }
      EXPECT_EQ(rig.timeline().warning(), "");
      co_await rig.expect(1, 2, 3);
    });
}

TEST(ArchiveWriters, AnImmutableBucketToleratesLostResponses) {
  with_rig([](Rig& rig) -> Task<void> {
    rig.store->overwrites = MemoryStore::Overwrites::denied;
    rig.store->loses_responses = true;
    co_await rig.add_points(2);
    co_await rig.expect(1, 2);
  });
}

}  // namespace
}  // namespace dwcp::archive::tests
