// What the journal of ownership keeps, what it forgets, and what it refuses.
#include "engine/migration/handover/ledger.hpp"

#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::migration {
namespace {

class LedgerTest : public platform::native::NativeTest {
 protected:
  static Entry came(std::uint64_t epoch, Step step, const char* from, const char* uuid = "x") {
    return {VmId("debian12"), Epoch(epoch), Role::destination, step, {}, NodeId(from), uuid};
  }
  static Entry went(std::uint64_t epoch, Step step, const char* uuid = "x") {
    return {VmId("debian12"), Epoch(epoch), Role::source, step, {}, NodeId("host-b"), uuid};
  }
  // In turn, each in a life of its own.
  void record(std::vector<Entry> entries) {
    run([this, entries = std::move(entries)]() -> Task<void> {
      for (const Entry& entry : entries) {
        const auto ledger = co_await Ledger::open(platform_);
        co_await ledger->record(entry);
      }
    });
  }
  ErrorCode refusal(Entry entry) {
    ErrorCode code;
    run([&]() -> Task<void> {
      const auto ledger = co_await Ledger::open(platform_);
      code = co_await platform::native::error_of(ledger->record(entry));
    });
    return code;
  }
  std::unique_ptr<Ledger> open() {
    std::unique_ptr<Ledger> ledger;
    run([&]() -> Task<void> { ledger = co_await Ledger::open(platform_); });
    return ledger;
  }
};

// host-a may not have heard yet that the guest ran here, whoever brought it since.
TEST_F(LedgerTest, KeepsForEachNodeWhatBecameOfItsGuest) {
  record({came(1, Step::serving, "host-a"), went(2, Step::done), came(3, Step::serving, "host-c")});
  const auto ledger = open();
  ASSERT_TRUE(ledger->find_incoming(VmId("debian12"), Epoch(1), NodeId("host-a")));
  EXPECT_EQ(ledger->find_incoming(VmId("debian12"), Epoch(1), NodeId("host-a"))->step, Step::serving);
  EXPECT_FALSE(ledger->find_incoming(VmId("debian12"), Epoch(1), NodeId("host-c")));
  ASSERT_EQ(ledger->latest().size(), 1u);
  EXPECT_EQ(ledger->latest().front().epoch, Epoch(3));
  record({came(5, Step::serving, "host-a")});
  EXPECT_FALSE(open()->find_incoming(VmId("debian12"), Epoch(1), NodeId("host-a")));  // it has offered it again
}

// Names are made up easily.
TEST_F(LedgerTest, ForgetsGuestsThatDidNotCome) {
  record({came(1, Step::intent, "host-a"), came(1, Step::aborted, "host-a")});
  EXPECT_TRUE(open()->latest().empty());
  EXPECT_EQ(open()->highest_epoch(VmId("debian12")), Epoch(0));
}

TEST_F(LedgerTest, WhatIsWrittenFirstDecides) {
  record({went(1, Step::intent), went(1, Step::aborted)});
  EXPECT_EQ(refusal(went(1, Step::committed)), make_error_code(Errc::ownership_conflict));
  record({went(2, Step::intent), went(2, Step::committed)});
  EXPECT_EQ(refusal(went(2, Step::aborted)), make_error_code(Errc::ownership_conflict));
  record({came(3, Step::intent, "host-a"), came(3, Step::refused, "host-a")});
  EXPECT_EQ(refusal(came(3, Step::prepared, "host-a")), make_error_code(Errc::ownership_conflict));
}

// From then on the cluster decides, and only its word ends that.
TEST_F(LedgerTest, WhatTheClusterWasAskedIsNotCalledOffHere) {
  const auto by_cluster = [](Entry entry) {
    entry.by_cluster = true;
    return entry;
  };
  record({by_cluster(went(1, Step::intent)), by_cluster(went(1, Step::asking))});
  EXPECT_EQ(refusal(by_cluster(went(1, Step::aborted))), make_error_code(Errc::ownership_conflict));
  run([&]() -> Task<void> {
    const auto ledger = co_await Ledger::open(platform_);
    Entry asked = by_cluster(went(1, Step::asking));
    co_await ledger->withdraw(std::move(asked));
  });
  EXPECT_EQ(refusal(by_cluster(went(1, Step::asking))), make_error_code(Errc::ownership_conflict));
  EXPECT_EQ(open()->unsettled().front().step, Step::aborted);
}

TEST_F(LedgerTest, TellsGuestsOfOneNameApart) {
  record({went(7, Step::done, "x"), came(1, Step::owned, "host-a", "y")});
  const auto ledger = open();
  EXPECT_EQ(ledger->latest().size(), 2u);
  EXPECT_EQ(ledger->highest_epoch(VmId("debian12"), "y"), Epoch(1));
  EXPECT_EQ(ledger->highest_epoch(VmId("debian12")), Epoch(7));
  EXPECT_EQ(ledger->highest_epoch(VmId("debian12"), {}, Epoch(6)), Epoch(1));
}

TEST_F(LedgerTest, NoStepContradictsOneBefore) {
  struct Case {
    Role role;
    Step before, next;
    bool is_refused;
  };
  std::vector<Case> cases;
  for (const Step given_up : {Step::aborted, Step::rejected, Step::taken_back})
    for (const Step next : {Step::committed, Step::asking, Step::aborted, Step::rejected})
      cases.push_back({Role::source, given_up, next, next == Step::committed || next == Step::asking});
  for (const Step given_away : {Step::committed, Step::done, Step::asking})
    for (const Step next : {Step::aborted, Step::committed, Step::done, Step::taken_back})
      cases.push_back({Role::source, given_away, next, next == Step::aborted});
  for (const Step next : {Step::owned, Step::serving, Step::refused, Step::aborted})
    cases.push_back({Role::destination, Step::refused, next, next == Step::owned || next == Step::serving});
  run([&]() -> Task<void> {
    const auto ledger = co_await Ledger::open(platform_);
    Entry entry = went(0, Step::intent);
    entry.by_cluster = true;
    for (const Case& one : cases) {
      ++entry.epoch.value;
      entry.role = one.role;
      entry.step = one.before;
      co_await ledger->record(entry);
      entry.step = one.next;
      const ErrorCode code = co_await platform::native::error_of(ledger->record(entry));
      EXPECT_EQ(code, one.is_refused ? make_error_code(Errc::ownership_conflict) : ErrorCode())
          << static_cast<int>(one.before) << " and then " << static_cast<int>(one.next);
    }
  });
}

TEST_F(LedgerTest, ForgetsOnlySettledHandOversOfTheSameGuestThatLeftAgain) {
  Entry again = went(5, Step::intent);
  again.partner = NodeId("host-c");
  record({went(1, Step::aborted), went(2, Step::done, "y"), came(3, Step::serving, "host-c"), went(4, Step::rejected),
          went(6, Step::done, "y"), went(7, Step::rejected), again});
  const auto ledger = open();
  const VmId vm("debian12");
  std::vector<std::uint64_t> kept;
  for (std::uint64_t epoch = 1; epoch <= 7; ++epoch)
    if (ledger->find_outgoing(vm, Epoch(epoch))) kept.push_back(epoch);
  EXPECT_EQ(kept, (std::vector<std::uint64_t>{1, 5, 6, 7}));
  EXPECT_TRUE(ledger->find_incoming(vm, Epoch(3), NodeId("host-c")));
  EXPECT_EQ(ledger->unsettled(), (std::vector{went(1, Step::aborted), again}));
}

TEST_F(LedgerTest, AGuestThatLeavesForAnotherNodeNeedsNoFormerEntry) {
  Entry again = went(2, Step::intent);
  again.partner = NodeId("host-c");
  record({went(1, Step::rejected), again});
  EXPECT_FALSE(open()->find_outgoing(VmId("debian12"), Epoch(1)));
}

// Older agents counted epochs by name, so theirs may be higher.
TEST_F(LedgerTest, AnEntryWithAUuidIsNewerThanOneWithout) {
  record({went(9, Step::done, ""), came(2, Step::serving, "host-a")});
  EXPECT_EQ(open()->latest(), std::vector{came(2, Step::serving, "host-a")});
}

TEST_F(LedgerTest, EpochsGoByTheUuidWhateverTheName) {
  Entry renamed = came(8, Step::serving, "host-a");
  renamed.vm = VmId("alma9");
  record({renamed, went(3, Step::done)});
  const auto ledger = open();
  EXPECT_EQ(ledger->highest_epoch(VmId("debian12"), "x"), Epoch(8));
  EXPECT_EQ(ledger->highest_epoch(VmId("debian12"), "x", Epoch(8)), Epoch(8));
  EXPECT_EQ(ledger->highest_epoch(VmId("debian12"), "x", Epoch(7)), Epoch(3));
  EXPECT_EQ(ledger->highest_epoch(VmId("debian12")), Epoch(3));
}

TEST_F(LedgerTest, AnEntryThatNamesNoNodeAnswersToAny) {
  record({came(1, Step::prepared, "")});
  EXPECT_EQ(open()->find_incoming(VmId("debian12"), Epoch(1), NodeId("host-c")), came(1, Step::prepared, ""));
}

}  // namespace
}  // namespace dwcp::migration
