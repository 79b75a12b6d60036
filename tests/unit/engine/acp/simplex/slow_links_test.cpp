// Voters whose messages queue: retransmissions must not keep the log from deciding.
#include <gtest/gtest.h>

#include <deque>

#include "tests/simulation/acp/simplex/fake_keys.hpp"
#include "tests/unit/engine/acp/simplex/table.hpp"

namespace dwcp::acp::simplex {
namespace {

// Four voters, each behind one lossless first-in, first-out link. Each has one command pending at all times.
class QueuedVoters {
 public:
  static constexpr std::uint64_t voters = 4;

  explicit QueuedVoters(std::size_t command_bytes) : command_bytes_(command_bytes) {}

  // A link delivers `rate` bytes in a tick. Returns the fewest commands that a voter decided meanwhile.
  std::uint64_t run(unsigned ticks, std::uint64_t rate) {
    const std::uint64_t before = decided();
    for (unsigned i = 0; i < ticks; ++i) {
      for (std::uint64_t voter = 1; voter <= voters; ++voter) {
        if (table_[voter].status().waiting == 0) propose(voter);
        table_[voter].tick();
        deliver(links_[voter - 1], rate);
      }
      for (Message& message : table_.outgoing()) {
        const std::uint64_t size = encode(message).size();
        if (!partitioned) links_[message.to.value - 1].emplace_back(size, std::move(message));
      }
    }
    return decided() - before;
  }

  bool partitioned = false;  // all messages are lost

 private:
  struct Queued {
    std::uint64_t bytes_left;
    Message message;
  };

  void propose(std::uint64_t voter) {
    EXPECT_TRUE(table_[voter].propose(
        Slice::adopt(FieldWriter().put(++proposed_).put_bytes(ByteVector(command_bytes_)).take())));
  }

  void deliver(std::deque<Queued>& link, std::uint64_t budget) {
    for (; !link.empty() && link.front().bytes_left <= budget; link.pop_front()) {
      budget -= link.front().bytes_left;
      table_[link.front().message.to.value].receive(std::move(link.front().message));
    }
    if (!link.empty()) link.front().bytes_left -= budget;
  }

  std::uint64_t decided() const {
    std::uint64_t fewest = proposed_;
    for (std::uint64_t voter = 1; voter <= voters; ++voter) {
      std::uint64_t commands = 0;
      for (const Decided& block : table_.decided(voter)) commands += block.commands.size();
      fewest = std::min(fewest, commands);
    }
    return fewest;
  }

  std::size_t command_bytes_;
  std::uint64_t proposed_ = 0;
  test::Table table_{{}, [](Voter voter) { return std::make_unique<test::FakeKeys>(1, voter); }};
  std::array<std::deque<Queued>, voters> links_;
};

TEST(SimplexSlowLinks, ThroughputReturnsAfterASlowdown) {
  for (const auto& [command_bytes, rate] : {std::pair{100u, 800u}, {100u, 3200u}, {1000u, 3200u}})
    for (const unsigned slow_ticks : {100u, 400u}) {
      SCOPED_TRACE(::testing::Message() << command_bytes << " bytes, rate " << rate << ", " << slow_ticks << " ticks");
      QueuedVoters voters(command_bytes);
      const std::uint64_t before = voters.run(300, rate);
      ASSERT_GT(before, 0u);
      voters.run(slow_ticks, rate / 10);
      EXPECT_GT(voters.run(300, rate), before / 2);
    }
}

TEST(SimplexSlowLinks, ASaturatedLinkKeepsDeciding) {
  QueuedVoters voters(1000);
  for (int period = 0; period < 10; ++period) EXPECT_GT(voters.run(1200, 1600), 0u) << "period " << period;
}

TEST(SimplexSlowLinks, APartitionCausesNoBackoff) {
  constexpr std::uint64_t fast = 1'000'000;
  for (const unsigned ticks : {200u, 500u, 1000u}) {
    QueuedVoters voters(100);
    voters.run(50, fast);
    voters.partitioned = true;
    voters.run(ticks, fast);
    voters.partitioned = false;
    EXPECT_GT(voters.run(Config{}.patience_ticks, fast), 0u) << "after " << ticks << " ticks";
  }
}

}  // namespace
}  // namespace dwcp::acp::simplex
