#include "tests/unit/engine/replication/replica/replica_rig.hpp"

namespace dwcp::replication {
namespace {

class FullSpool : public ReplicaRig {
 protected:
  // Returns whether the round has succeeded.
  Task<bool> rewrite(std::size_t count, std::uint32_t number) {
    for (std::size_t block = 0; block < count; ++block) write(block, number);
    const ErrorCode error = co_await platform::native::error_of(round());
    EXPECT_TRUE(!error || error == Errc::storage_full) << error.message();
    co_return !error;
  }
  // With seven points, each 64 blocks from the next.
  Task<void> fill() {
    for (std::uint32_t number = 2; number <= 7; ++number) co_await rewrite(64, number);
    spool_.leave_free(Bytes(0));
  }
};

TEST_F(FullSpool, ARoundThatIsLargerThanTheHistoryCostsNoPoint) {
  with_replica([&]() -> Task<void> {
    co_await fill();
    for (int attempts = 0; attempts < 8; ++attempts) {
      const bool has_arrived = co_await rewrite(blocks, 8);  // although its first batch would fit
      EXPECT_FALSE(has_arrived);
    }
    co_await expect_restorable(1, 7);
  });
}

TEST_F(FullSpool, ASmallRoundCostsOnlyTheOldestPoint) {
  with_replica([&]() -> Task<void> {
    co_await fill();
    co_await rewrite(8, 8);
    co_await rewrite(8, 8);
    co_await expect_restorable(2, 7);
  });
}

TEST_F(FullSpool, AnUndoLogGetsItsRoomToo) {
  with_replica([&]() -> Task<void> {
    co_await fill();
    spool_.leave_free(KiB(2));
    co_await rewrite(32, 0);
    EXPECT_EQ(index().pending.size(), 1U);
    co_await replica_->settle();
    co_await expect_restorable(2, 7);
  });
}

}  // namespace
}  // namespace dwcp::replication
