#include "hypervisor/libvirt/migration/timer_syncs.hpp"

#include <gtest/gtest.h>

namespace dwcp::libvirt {
namespace {

using namespace std::chrono_literals;

struct Polls {
  explicit Polls(bool is_multifd = false) : watch(is_multifd) { poll(); }
  void poll(Duration takes = 1ms) {
    watch.see({now, now + takes, syncs, marked});
    now += takes;
  }
  void pass(Duration time) {
    for (const TimePoint end = now + time; now < end; now += 100ms) poll();
  }
  // A round of this length, and the sync that ends it.
  void round(Duration length, Bytes found) {
    pass(length);
    ++syncs;
    marked += found;
    poll();
  }

  TimerSyncs watch;
  TimePoint now{1h};
  unsigned syncs = 1;
  Bytes marked = MiB(512);
};

TEST(TimerSyncs, TheFirstRoundAndShortRoundsAreNotTheTimers) {
  Polls polls;
  polls.pass(60s);
  polls.syncs += 1000;
  polls.poll();
  for (int round = 0; round < 5; ++round) polls.round(4s, Bytes(0));
  EXPECT_FALSE(polls.watch.may_hide_writes());
}

TEST(TimerSyncs, ALateSyncIsTrustedOnlyIfItFindsPages) {
  Polls polls;
  polls.round(20s, MiB(100));
  for (int round = 0; round < 5; ++round) polls.round(5s, KiB(256));
  EXPECT_FALSE(polls.watch.may_hide_writes());
  polls.round(5s, KiB(4));
  EXPECT_TRUE(polls.watch.may_hide_writes());
  polls.round(1s, MiB(100));
  EXPECT_TRUE(polls.watch.may_hide_writes()) << "a later sync does not bring lost writes back";
}

TEST(TimerSyncs, PagesThatMultifdCountsLateProveNothing) {
  for (const Bytes found : {KiB(512), MiB(1)}) {
    Polls polls(true);
    polls.round(1s, MiB(100));
    polls.round(5s, found);
    EXPECT_EQ(polls.watch.may_hide_writes(), found == KiB(512));
  }
}

TEST(TimerSyncs, ASampleThatIsTooLowProvesNothing) {
  Polls polls;
  polls.round(1s, MiB(100));
  polls.pass(5s);
  polls.watch.see({polls.now, polls.now, polls.syncs, polls.marked - MiB(10)});
  polls.round(0s, Bytes(0));
  EXPECT_TRUE(polls.watch.may_hide_writes());
}

TEST(TimerSyncs, SeveralSyncsBetweenTwoPollsMayIncludeAnEmptyOne) {
  for (const bool in_first_round : {true, false}) {
    Polls polls;
    if (!in_first_round) polls.round(1s, MiB(1));
    polls.syncs += 2;
    polls.marked += MiB(100);
    polls.poll(6s);
    EXPECT_TRUE(polls.watch.may_hide_writes());
  }
}

TEST(TimerSyncs, ASwitchoverAfterAGapInThePollsIsNotTrusted) {
  Polls polls;
  polls.round(1s, MiB(100));
  EXPECT_FALSE(polls.watch.may_hide_writes(polls.now + 3s));
  polls.pass(6s);
  EXPECT_FALSE(polls.watch.may_hide_writes(polls.now + 100ms));
  EXPECT_TRUE(polls.watch.may_hide_writes(polls.now + 3s));
}

}  // namespace
}  // namespace dwcp::libvirt
