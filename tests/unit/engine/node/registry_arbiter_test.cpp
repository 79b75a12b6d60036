// What migrations ask of a cluster, put to a registry in memory.
#include "engine/node/host/registry_arbiter.hpp"

#include <gmock/gmock.h>

#include "engine/acp/core/alone.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::node {
namespace {

using migration::Move;
using migration::Verdict;
using platform::native::error_of;

struct RegistryArbiterTest : platform::native::NativeTest {
  RegistryArbiter port_of(const char* host) {
    return {platform_, std::make_shared<acp::Alone>(platform_, shared), NodeId(host), [] { return true; }};
  }
  const std::shared_ptr<acp::Alone::Shared> shared = std::make_shared<acp::Alone::Shared>();
  RegistryArbiter a = port_of("a"), b = port_of("b"), c = port_of("c");
  const Move move{"uuid-1", VmId("web"), Epoch(1), NodeId("a"), NodeId("b")};
};

TEST_F(RegistryArbiterTest, BothHostsHearTheFirstVerdict) {
  run([&]() -> Task<void> {
    co_await a.intend(move);
    EXPECT_EQ(co_await b.settled(move, false), std::nullopt);
    EXPECT_EQ(co_await a.settle(move, true, Verdict::handed_over), Verdict::handed_over);
    EXPECT_EQ(co_await b.settled(move, false), Verdict::handed_over);
    EXPECT_EQ(co_await b.settle(move, false, Verdict::called_off), Verdict::handed_over);
    EXPECT_EQ(shared->registry.guest("uuid-1")->owner, NodeId("b"));
    EXPECT_EQ(co_await b.highest("uuid-1"), Epoch(1));
  });
}

TEST_F(RegistryArbiterTest, OfTwoMoversOneWins) {
  run([&]() -> Task<void> {
    co_await a.intend(move);
    Move other = move;
    other.from = NodeId("c");
    other.epoch = Epoch(2);
    EXPECT_EQ(co_await error_of(c.intend(other)), make_error_code(Errc::ownership_conflict));
  });
}

TEST_F(RegistryArbiterTest, AGuestThatCannotRunThereIsTakenBack) {
  run([&]() -> Task<void> {
    co_await a.intend(move);
    co_await a.settle(move, true, Verdict::handed_over);
    co_await a.take_back(move);
    EXPECT_EQ(shared->registry.guest("uuid-1")->owner, NodeId("a"));
  });
}

TEST_F(RegistryArbiterTest, WhoeverWasCalledOffIsToldThatAnotherHasTheGuestSince) {
  run([&]() -> Task<void> {
    co_await a.intend(move);
    EXPECT_EQ(co_await b.settle(move, false, Verdict::called_off), Verdict::called_off);
    co_await a.forget(move);
    Move elsewhere = move;
    elsewhere.to = NodeId("c");
    elsewhere.epoch = Epoch(5);
    co_await c.claim(elsewhere);
    EXPECT_EQ(co_await error_of(a.settle(move, true, Verdict::handed_over)), make_error_code(Errc::ownership_conflict));
  });
}

}  // namespace
}  // namespace dwcp::node
