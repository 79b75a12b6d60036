// A destination that cannot write its journal takes no guest, and goes on deciding about others.
#include <gmock/gmock.h>

#include "engine/migration/handover/ledger.hpp"
#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

TEST_F(Peers, AnOfferThatCannotBeWrittenDownIsCalledOffAtOnce) {
  sim::Program& destination = world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string to_offer, to_abort;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto host = guests_a_.attach(p);
    GuestOffer guest = co_await host->describe(vm, plain);
    const auto session = co_await dial(p);
    sim::DiskOptions full = destination.disk().options();
    full.capacity = Bytes(0);
    destination.disk().set_options(full);
    Message offer = Offer{vm, Epoch(1), NodeId("host-a"), std::move(guest), MiB(1), MiB(1)};
    co_await say(*session, std::move(offer));
    const Message refused = co_await hear(*session);
    to_offer = name_of(refused);
    Message abort = Abort{vm, Epoch(1)};
    co_await say(*session, std::move(abort));
    const Message word = co_await hear(*session);
    to_abort = name_of(word);
  });
  EXPECT_EQ(to_offer, "Refuse");
  EXPECT_EQ(to_abort, "Aborted");
  EXPECT_TRUE(agent_->incoming().empty());
}

// The room for it was set aside when it began, and is when the journal is written anew.
TEST_F(Peers, AHandOverThatBeganIsDecidedHoweverFullTheDiskIs) {
  sim::Program* host = nullptr;
  ErrorCode failure = make_error_code(Errc::timed_out);
  host = &world_.start(a_, "a", [&](Platform& p) -> Task<void> {
    const auto ledger = co_await Ledger::open(p);
    Entry open{vm, Epoch(1), Role::source, Step::intent, {}};
    co_await ledger->record(open);
    for (std::size_t i = 1; i < Ledger::records_before_compaction; ++i) {
      Entry other{VmId("other"), Epoch(i), Role::source, Step::done, {}};
      co_await ledger->record(other);
    }
    sim::DiskOptions full = host->disk().options();
    full.capacity = Bytes(0);
    host->disk().set_options(full);
    open.step = Step::committed;
    try {
      co_await ledger->record(open);
      failure = {};
    } catch (const Error& error) {
      failure = error.code();
    }
  });
  world_.run_until([&] { return host->finished(); }, world_.now() + 60s);
  host->rethrow_failure();
  EXPECT_EQ(failure, ErrorCode());
}

}  // namespace
}  // namespace dwcp::migration::test
