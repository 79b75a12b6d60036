// What the journal of ownership takes of a disk, and what it does when that fails.
#include <gtest/gtest.h>

#include "engine/migration/handover/ledger.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "sim/world.hpp"

namespace dwcp::migration::test {
namespace {

class LedgerDisk : public ::testing::Test {
 protected:
  using Use = std::function<Task<void>(platform::Platform&, Ledger&)>;

  LedgerDisk() {
    world_.set_record_sink([this](const platform::Record& record) {
      if (record.name == "ledger.not_compacted") failures_.push_back(std::get<std::string>(record.fields.at(0).value));
    });
  }
  static Entry left(const char* vm, Step step, std::uint64_t epoch = 1, bool by_cluster = false) {
    return {VmId(vm), Epoch(epoch), Role::source, step, {}, NodeId("b"), vm, by_cluster};
  }
  static std::uint64_t size_of(const Entry& entry) { return platform::Journal::size_of(encode(entry)).value; }
  // For so many entries, whose partner may have any name.
  static std::uint64_t room_of(const Entry& entry, unsigned entries) { return (size_of(entry) + 256) * entries; }
  std::uint64_t used() { return program_.disk().used().value; }

  // In a life of its own.
  void use(Use how) {
    use_ = std::move(how);
    program_.restart();
    world_.run_until([this] { return program_.finished(); }, world_.now() + std::chrono::minutes(1));
    ASSERT_TRUE(program_.finished());
    program_.rethrow_failure();
  }
  void record(const std::vector<Entry>& entries) {
    use([&](platform::Platform&, Ledger& ledger) -> Task<void> {
      for (const Entry& entry : entries) co_await ledger.record(entry);
    });
  }
  std::vector<Entry> latest() {
    std::vector<Entry> all;
    use([&](platform::Platform&, Ledger& ledger) -> Task<void> {
      all = ledger.latest();
      co_return;
    });
    return all;
  }

  static constexpr std::size_t many = Ledger::records_before_compaction;
  const Entry open_ = left("a", Step::intent), over_ = left("b", Step::done);
  Use use_;
  std::vector<std::string> failures_;
  sim::World world_{sim::WorldOptions{.fidelity = sim::Fidelity::flow}};
  sim::Program& program_ =
      world_.add_program(world_.add_host("host"), "a", [this](platform::Platform& p) -> Task<void> {
        const auto ledger = co_await Ledger::open(p);
        co_await use_(p, *ledger);
      });
};

TEST_F(LedgerDisk, EachHandOverBeginsWithRoomForAllThatAreOpen) {
  const Entry by_cluster = left("c", Step::intent, 1, true);
  record({over_});
  EXPECT_EQ(used(), size_of(over_));
  record({open_});
  const std::uint64_t with_one = size_of(over_) + size_of(open_) + room_of(open_, 6);
  EXPECT_EQ(used(), with_one);
  record({left("a", Step::committed)});
  EXPECT_EQ(used(), with_one);
  record({by_cluster});
  EXPECT_EQ(used(), with_one + size_of(open_) + size_of(by_cluster) + room_of(by_cluster, 8));
}

TEST_F(LedgerDisk, IsCompactedAgainAndAgainToWhatCountsWithItsRoom) {
  const std::uint64_t compact = size_of(open_) + size_of(over_) + room_of(open_, 6);
  std::vector<std::size_t> shrunk_at;
  use([&](platform::Platform&, Ledger& ledger) -> Task<void> {
    co_await ledger.record(open_);
    for (std::size_t count = 2; count <= 2 * many; ++count) {
      const std::uint64_t before = used();
      co_await ledger.record(over_);
      if (used() < before) shrunk_at.push_back(count);
    }
  });
  EXPECT_EQ(shrunk_at, (std::vector{many, 2 * many}));
  EXPECT_EQ(used(), compact);
  EXPECT_EQ(latest(), (std::vector{open_, over_}));
  EXPECT_TRUE(failures_.empty());
}

TEST_F(LedgerDisk, ThatCannotBeCompactedSaysSoAndLosesNothing) {
  program_.disk().fail_next(sim::Disk::Operation::rename, 1);
  std::vector<Entry> entries(many - 1, over_);
  entries.push_back(open_);
  record(entries);
  ASSERT_EQ(failures_.size(), 1u);
  EXPECT_NE(failures_[0].find("rename"), std::string::npos) << failures_[0];
  EXPECT_EQ(latest(), (std::vector{open_, over_}));
}

// The watcher of a guest and its migration may speak at the same moment.
TEST_F(LedgerDisk, OfTwoDecisionsAtOnceTheFirstCounts) {
  const Entry committed = left("a", Step::committed), aborted = left("a", Step::aborted);
  for (const bool withdrawn : {false, true}) {
    program_.disk().remove("ownership.journal");
    ErrorCode refusal;
    use([&](platform::Platform& p, Ledger& ledger) -> Task<void> {
      platform::Scope first(p, p.control());
      first.spawn(withdrawn ? ledger.withdraw(open_) : ledger.record(aborted));
      co_await platform::sleep_for(p, std::chrono::microseconds(1));
      try {
        co_await ledger.record(committed);
      } catch (const Error& error) {
        refusal = error.code();
      }
      co_await first.join();
    });
    EXPECT_EQ(refusal, make_error_code(Errc::ownership_conflict)) << withdrawn;
    EXPECT_EQ(latest(), std::vector{aborted}) << withdrawn;
  }
}

}  // namespace
}  // namespace dwcp::migration::test
