// A peer that does not keep to the conversation: it harms its own migration, and nothing else.
#include <gmock/gmock.h>

#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

// The source comes back in another session while the guest that failed to come is being discarded.
TEST_F(Peers, AMigrationThatIsBeingDiscardedIsCalledOffAgain) {
  sim::Program& destination = world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string answer;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto session = co_await offer_guest(p);
    Message nonsense = Running{Epoch(1)};
    co_await say(*session, std::move(nonsense));
    co_await platform::sleep_for(p, 1s);
    answer = co_await call_off(p);
  });
  EXPECT_EQ(answer, "Aborted");
  EXPECT_NO_THROW(destination.rethrow_failure());
  EXPECT_TRUE(destination.alive());
  EXPECT_EQ(guests_b_.state(vm), GuestState::absent);
}

// A third node of the cluster speaks of a hand-over that it has no part in: it ends its own, of which there is none.
TEST_F(Peers, OnlyTheNodeThatOfferedAGuestMayCallItOff) {
  sim::Program& destination = world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::size_t coming = 0;
  std::string of_source;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto session = co_await offer_guest(p);
    const auto stranger = co_await dial(p, "host-c");
    Message abort = Abort{vm, Epoch(1)};
    co_await say(*stranger, std::move(abort));
    co_await hear(*stranger);
    Message commit = Commit{vm, Epoch(1)};
    co_await say(*stranger, std::move(commit));
    const Message word = co_await hear(*stranger);
    EXPECT_NE(name_of(word), "Running");
    coming = agent_->incoming().size();
    of_source = co_await call_off(p);
  });
  EXPECT_EQ(coming, 1u);
  EXPECT_EQ(of_source, "Aborted");
  EXPECT_NO_THROW(destination.rethrow_failure());
}

// It still gives back what came in, and whoever asks whether it takes guests is to hear the truth.
TEST_F(Peers, AnAgentThatEndsIsNotReady) {
  const Script life = agent(b_, guests_b_, "host-b");
  world_.start(b_, "b", [&life](Platform& p) -> Task<void> {
    platform::Scope living(p, p.control());
    living.spawn(life(p));
    co_await platform::sleep_for(p, 5s);
    living.cancel();
    co_await living.join();
  });
  bool before = false, while_it_ends = true;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto session = co_await offer_guest(p);
    before = agent_->ready();
    co_await platform::sleep_for(p, 5s);
    while_it_ends = agent_->ready();
  });
  EXPECT_TRUE(before);
  EXPECT_FALSE(while_it_ends);
}

// As where packets of full size are lost on the way, or another service has the port.
TEST_F(Peers, WhoAcceptsAndSaysNothingIsToldFromWhoIsNotThere) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  migrate(source, Movement::pre_copy, report);
  play(b_, "b", [&](Platform& p) -> Task<void> {
    const platform::StreamOptions options;
    const auto listener = p.listen(listen_at(b_).front(), options);
    platform::Scope accepting(p, p.control());
    std::vector<platform::Stream> silent;
    accepting.spawn([](platform::Listener& from, std::vector<platform::Stream>& kept, Platform& on) -> Task<void> {
      for (;;) kept.push_back(co_await from.accept(on.control()));
    }(*listener, silent, p));
    while (!report) co_await platform::sleep_for(p, 100ms);
    accepting.cancel();
  });
  ASSERT_TRUE(report);
  EXPECT_THAT(report->reason, ::testing::HasSubstr("received no reply"));
  EXPECT_THAT(report->reason, ::testing::HasSubstr("MTU"));
}

TEST_F(Peers, APageThatCouldNotBeDecodedIsSentAgain) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  migrate(source, Movement::pre_copy, report);
  std::size_t chunks = 0, before = 0, after = 0;
  play(b_, "b", [&](Platform& p) -> Task<void> {
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    const auto session = co_await accept_guest(acceptor);
    platform::Scope counting(p, p.control());
    counting.spawn([](std::shared_ptr<amst::Session> from, std::size_t& count) -> Task<void> {
      std::optional<amst::Sequence> last;  // stays here: what is acknowledged is never asked for
      for (;; ++count) {
        const amst::Delivery delivery = co_await from->receive();
        if (last) from->release(*last);
        last = delivery.sequence;
      }
    }(session, chunks));
    const Message end = co_await hear(*session);
    EXPECT_EQ(name_of(end), "StreamEnd");
    co_await platform::sleep_for(p, 2s);
    before = chunks;
    Message missing = Missing{{{0, PageIndex(1), Version(1)}}};
    co_await say(*session, std::move(missing));
    co_await platform::sleep_for(p, 2s);
    after = chunks;
    counting.cancel();
    Message refuse = Refuse{0, "seen enough"};
    co_await say(*session, std::move(refuse));
    while (!report) co_await platform::sleep_for(p, 100ms);
  });
  EXPECT_GT(before, 0u);
  EXPECT_GT(after, before);
}

// It said that it had them: their content is gone here, and what the guest has now is not what was sent.
TEST_F(Peers, PagesThatAreNoLongerHeldEndTheMigration) {
  encoding_.delta_cache = encoding_.match_window = Bytes(0);
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  migrate(source, Movement::pre_copy, report);
  play(b_, "b", [&](Platform& p) -> Task<void> {
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    const auto session = co_await accept_guest(acceptor);
    platform::Scope taking(p, p.control());
    taking.spawn([](std::shared_ptr<amst::Session> from) -> Task<void> {
      std::optional<amst::Sequence> last;  // stays here, so that the source goes on listening
      for (;;) {
        const amst::Delivery delivery = co_await from->receive();
        if (last) from->release(*last);
        last = delivery.sequence;
      }
    }(session));
    const Message end = co_await hear(*session);
    EXPECT_EQ(name_of(end), "StreamEnd");
    co_await platform::sleep_for(p, 1s);
    Missing all;
    for (std::uint64_t page = 0; page < 1024; ++page) all.pages.push_back({0, PageIndex(page), Version(1)});
    Message missing = std::move(all);
    co_await say(*session, std::move(missing));
    while (!report) co_await platform::sleep_for(p, 100ms);
    taking.cancel();
  });
  ASSERT_TRUE(report);
  EXPECT_EQ(report->outcome, Outcome::rolled_back);
  EXPECT_THAT(report->reason, ::testing::HasSubstr("no longer held here"));
}

TEST_F(Peers, PagesAreNotAskedForWhereTheEngineSendsNone) {
  const Report report = answer_with(Movement::post_copy, {Missing{{{0, PageIndex(1), Version(1)}}}});
  EXPECT_EQ(report.outcome, Outcome::rolled_back);
  EXPECT_THAT(report.reason, ::testing::HasSubstr("Missing was received during"));
}

// A third of the guest's pages are zeros, and each is a page to look at for its hypervisor.
class BlankMemory : public Peers, public ::testing::WithParamInterface<bool> {};
INSTANTIATE_TEST_SUITE_P(Both, BlankMemory, ::testing::Bool());

TEST_P(BlankMemory, IsNotFilledWithZeros) {
  manners_.begins_blank = GetParam();
  sim::Program& b = world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  sim::Program& a = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  migrate(a, Movement::pre_copy, report);
  world_.run_until([&] { return report.has_value(); }, world_.now() + 60s);
  ASSERT_TRUE(report);
  EXPECT_EQ(report->outcome, Outcome::completed) << report->reason;
  EXPECT_TRUE(guests_b_.report(vm).wrong_pages.empty());
  if (GetParam())
    EXPECT_EQ(zeros_, 0u);
  else
    EXPECT_GT(zeros_, 1000u);
  a.kill();
  b.kill();
}

}  // namespace
}  // namespace dwcp::migration::test
