#include <fstream>

#include "tests/unit/engine/replication/replica/replica_rig.hpp"

namespace dwcp::replication {
namespace {

using ReplicaTest = ReplicaRig;

TEST_F(ReplicaTest, EveryPointRestoresAndTheDigestsFollow) {
  with_replica([&]() -> Task<void> {
    for (std::uint32_t number = 2; number <= 4; ++number) {
      write(3, number), write(500 + number, number), write(number * 10, 0);
      co_await round();
    }
    co_await restart_agent();
    co_await scrub();
    EXPECT_TRUE(index().scrub.checked_at);
    co_await expect_restorable(1, 4);
  });
}

TEST_F(ReplicaTest, AScrubFindsOneBlockAndItsRepairKeepsAllPoints) {
  with_replica([&]() -> Task<void> {
    write(3, 2);
    co_await round();
    host_.corrupt_replica(vm_);
    co_await scrub();
    EXPECT_EQ(index().damaged(), page_size);
    co_await expect_restorable(1, 0);
    const Bytes sent = co_await round();
    EXPECT_EQ(sent, page_size);
    co_await scrub();
    co_await expect_restorable(1, 3);
  });
}

TEST_F(ReplicaTest, DamageThatIsOverwrittenCostsOnlyThePointsThatNeededTheBlock) {
  with_replica([&]() -> Task<void> {
    write(last, 2);
    co_await round();
    co_await round();
    host_.corrupt_replica(vm_);
    write(last, 3);
    co_await round();
    const std::vector<std::uint64_t> good = co_await restorable();
    EXPECT_EQ(good, (std::vector<std::uint64_t>{1, 4}));
    EXPECT_EQ(index().points().size(), 2U);
  });
}

TEST_F(ReplicaTest, APointWhoseUndoLogCoversTheDamageStaysUsable) {
  with_replica([&]() -> Task<void> {
    write(last, 2);
    co_await round();
    host_.corrupt_replica(vm_);
    co_await scrub();
    co_await expect_restorable(1, 1);
  });
}

TEST_F(ReplicaTest, AModifiedImageIsRefusedUntilItIsCheckedAlsoAfterARestart) {
  with_replica([&]() -> Task<void> {
    co_await modify_image(700);  // in a hole
    co_await restart_agent();
    co_await round();
    co_await restart_agent();
    co_await expect_restorable(1, 0);
    while (scrubber_->can_step()) co_await scrubber_->step();
    EXPECT_EQ(index().damaged(), page_size);
    co_await round();
    co_await expect_restorable(1, 3);
  });
}

TEST_F(ReplicaTest, AMissingImageCostsThePointsOnlyOnceTheSourceReplacesThem) {
  with_replica([&]() -> Task<void> {
    co_await port_.remove_replica(manifest_.uuid);
    const Failure failure = co_await attempt(replica_->settle());
    EXPECT_EQ(failure.code, Errc::not_found);
    EXPECT_EQ(index().points().size(), 1U);
    co_await expect_restorable(1, 0);
    co_await round();
    co_await expect_restorable(2, 1);
  });
}

TEST_F(ReplicaTest, ASourceOfTheLastReleaseIsMadeToCompareADamagedDisk) {
  with_replica([&]() -> Task<void> {
    host_.corrupt_replica(vm_);
    co_await scrub();
    const ReplicaHead head = co_await begin(false);
    EXPECT_FALSE(head.extension);
    EXPECT_TRUE(head.mark != 0 && head.disks.empty());
  });
}

TEST_F(ReplicaTest, AResyncReadsNoImageAndFindsExactlyWhatDiffers) {
  with_replica([&]() -> Task<void> {
    co_await begin();
    traffic_->read = Bytes(0);
    const DigestWindow window = co_await digests(true);
    EXPECT_EQ(traffic_->read, Bytes(0));

    co_await modify_image(40);  // stands for the source's disk now
    const std::vector<std::string> required;
    const auto disks = co_await port_.open_replica(manifest_, required);
    ChunkScanner scanner(platform_.compute(), {disks.get(), 0, manifest_.disks[0]}, 0, window);
    std::vector<std::uint64_t> different;
    while (!scanner.done()) {
      const ScannedChunks chunks = co_await scanner.next();
      for (const ChunkDigest& chunk : chunks.digests)
        if (!window.matches(chunk)) different.push_back(chunk.offset);
    }
    EXPECT_EQ(different, std::vector<std::uint64_t>{2 * chunk_size});
  });
}

TEST_F(ReplicaTest, TrimmingAHoleReadsAndLogsNothing) {
  with_replica([&]() -> Task<void> {
    for (std::size_t block = blocks / 2; block < last; ++block) write(block, 0);
    traffic_->read = Bytes(0);
    co_await round();
    EXPECT_EQ(traffic_->read + index().history_size(), Bytes(0));
  });
}

TEST_F(ReplicaTest, DigestsSurviveACrashWhileAPointIsApplied) {
  with_replica([&]() -> Task<void> {
    for (std::size_t block = 200; block < 600; ++block) write(block, 2);
    traffic_->fail_flush = true;
    const ErrorCode error = co_await platform::native::error_of(round());
    EXPECT_EQ(error, Errc::storage_failed);
    host_.lose_unflushed();
    co_await restart_agent();
    co_await scrub();
    co_await expect_restorable(1, 2);
  });
}

TEST_F(ReplicaTest, LostOrStaleDigestsAreRebuiltWithoutBlamingTheImage) {
  with_replica([&]() -> Task<void> {
    const auto file = spool_file(".blockindex"), backup = folder_.path() / "backup";
    std::filesystem::copy_file(file, backup);
    write(3, 2);
    co_await round();
    std::filesystem::rename(backup, file);
    co_await restart_agent();
    co_await scrubber_->start(false);
    while (scrubber_->can_step()) co_await scrubber_->step();
    EXPECT_FALSE(index().scrub.checked_at) << "computing digests is no check";
    co_await expect_restorable(1, 2);
    host_.corrupt_replica(vm_);
    co_await scrub();
    EXPECT_EQ(index().damaged(), page_size);
  });
}

TEST_F(ReplicaTest, AScrubUnlistsThePointsBehindADamagedUndoLog) {
  with_replica([&]() -> Task<void> {
    for (std::uint32_t number = 2; number <= 4; ++number) {
      write(3, number);
      co_await round();
    }
    std::fstream(spool_file(hex_id(index().history[1].log) + ".log")).seekp(100) << "rot";
    co_await scrub();
    co_await expect_restorable(3, 2);
  });
}

TEST_F(ReplicaTest, PointsExpireByElapsedTimeAloneAndThreeRemain) {
  with_replica([&]() -> Task<void> {
    for (const int days : {0, 400, -400, 0, 400}) {
      clocks_.step = std::chrono::days(days);
      co_await round();
      co_await restart_agent();
    }
    co_await expect_restorable(1, 6);
    clocks_.step = {};
    EXPECT_GE(replica_->age(*index().current), Duration(0));
    clocks_.passed += std::chrono::days(2);
    co_await round();
    co_await expect_restorable(5, 3);
  });
}

TEST_F(ReplicaTest, LimitsThatMayBeOutdatedDropNoPoint) {
  with_replica([&]() -> Task<void> {
    replica_->retain({Duration(0), Bytes(1), false});
    for (std::uint32_t number = 2; number <= 5; ++number) {
      write(1, number);
      co_await round();
    }
    co_await expect_restorable(1, 5);
    replica_->retain({Duration(0), Bytes(1), true});
    co_await round();
    co_await expect_restorable(6, 1);
  });
}

TEST_F(ReplicaTest, TheFirstPointAfterAnOutageIsNotThinnedOut) {
  with_replica([&]() -> Task<void> {
    clocks_.step = std::chrono::hours(1);
    clocks_.passed -= std::chrono::minutes(1);  // round() adds it again, so only the wall clock has advanced
    co_await round();
    co_await round();
    co_await expect_restorable(1, 3);
  });
}

TEST_F(ReplicaTest, AFailoverOnACopyLeavesAllPoints) {
  with_replica([&]() -> Task<void> {
    write(3, 2);
    co_await round();
    co_await replica_->restore_copy(index().history.at(0).mark, Duration::max());
    co_await port_.promote_copy(manifest_);
    EXPECT_TRUE(host_.is_shut_off(vm_));
    co_await scrub();
    co_await expect_restorable(1, 2);
  });
}

}  // namespace
}  // namespace dwcp::replication
