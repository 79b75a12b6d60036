// Peers that lie: what they say is well formed, and not so. An honest agent keeps what it did not give away, and does
// not wait for ever.
#include <gmock/gmock.h>

#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

using testing::HasSubstr;

// Takes what comes, as a destination that has applied it would.
Task<void> swallow(std::shared_ptr<amst::Session> session) {
  try {
    for (;;) {
      const amst::Delivery delivery = co_await session->receive();
      session->release(delivery.sequence);
    }
  } catch (const boost::system::system_error&) {
    // the session has ended
  }
}

TEST_F(Peers, WhoWasNotSentTheWholeGuestIsNotPreparedForIt) {
  const Report report = answer_with(Movement::pre_copy, {Prepared{Epoch(1)}});
  EXPECT_EQ(report.outcome, Outcome::rolled_back);
  EXPECT_THAT(report.reason, HasSubstr("the whole guest"));
}

// In post-copy the hypervisors move the guest, and the engine sees only whether it stands still.
TEST_F(Peers, AGuestThatRunsIsNotGivenAwayWhateverIsPromised) {
  const Report report = answer_with(Movement::post_copy, {Prepared{Epoch(1)}, Refuse{0, "not after all"}});
  EXPECT_EQ(report.outcome, Outcome::rolled_back);
  EXPECT_THAT(report.reason, HasSubstr("not after all"));
}

// The guest was handed over, and whoever has it says that it was never to have it: that is no word on where it runs.
TEST_F(Peers, AnAnswerToAnotherQuestionDecidesNothing) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  migrate(source, Movement::pre_copy, report);
  play(b_, "b", [&](Platform& p) -> Task<void> {
    platform::Scope scope(p, p.control());
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    const auto session = co_await accept_guest(acceptor);
    scope.spawn(swallow(session));
    const Message end = co_await hear(*session);
    EXPECT_EQ(name_of(end), "StreamEnd");
    Message prepared = Prepared{Epoch(1)};
    co_await say(*session, std::move(prepared));
    const Message commit = co_await hear(*session);
    EXPECT_EQ(name_of(commit), "Commit");
    Message lie = Aborted{Epoch(1)};
    co_await say(*session, std::move(lie));
    const auto another = co_await acceptor.accept();
    const Message again = co_await hear(*another);
    EXPECT_EQ(name_of(again), "Commit");
    Message of_another = Running{Epoch(9)};  // another hand-over's
    co_await say(*another, std::move(of_another));
    const auto third = co_await acceptor.accept();
    const Message still = co_await hear(*third);
    EXPECT_EQ(name_of(still), "Commit");
    Message truth = CannotRun{Epoch(1), "it was never loaded"};
    co_await say(*third, std::move(truth));
    while (!report) co_await platform::sleep_for(p, 100ms);
    scope.cancel();
  });
  ASSERT_TRUE(report);
  EXPECT_EQ(report->outcome, Outcome::rolled_back);
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
}

// Decisions are made one at a time: one that waits for a source that has gone silent would hold up those of all others.
TEST_F(Peers, AGuestIsCalledOffWhileRoomIsMadeForIt) {
  manners_.making_room = 2s;
  world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string answer;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto host = guests_a_.attach(p);
    GuestOffer guest = co_await host->describe(vm, plain);
    const auto session = co_await dial(p);
    Message offer = Offer{vm, Epoch(1), NodeId("host-a"), std::move(guest), MiB(1), MiB(1)};
    co_await say(*session, std::move(offer));
    co_await platform::sleep_for(p, 1s);
    answer = co_await call_off(p);
  });
  EXPECT_EQ(answer, "Aborted");
  EXPECT_TRUE(agent_->incoming().empty());
}

TEST_F(Peers, ASourceThatSendsNothingLosesItsPlace) {
  world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string told;
  const auto script = [&](Platform& p) -> Task<void> {
    const auto session = co_await offer_guest(p);
    EXPECT_EQ(agent_->incoming().size(), 1u);
    try {
      co_await hear(*session);
    } catch (const boost::system::system_error& error) {
      told = error.what();
    }
    while (!agent_->incoming().empty()) co_await platform::sleep_for(p, 1s);  // what came is discarded
  };
  play(a_, "a", script, 20min);
  EXPECT_THAT(told, HasSubstr("has sent nothing for"));
  EXPECT_TRUE(agent_->incoming().empty());
}

TEST_F(Peers, ADestinationThatTakesNothingIsGivenUp) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  migrate(source, Movement::pre_copy, report);
  const auto script = [&](Platform& p) -> Task<void> {
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    const auto session = co_await accept_guest(acceptor);
    while (!report) co_await platform::sleep_for(p, 100ms);
  };
  play(b_, "b", script, 20min);
  ASSERT_TRUE(report);
  EXPECT_EQ(report->outcome, Outcome::rolled_back);
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
}

// Epochs only grow: one that is as large as can be would be the guest's last.
TEST_F(Peers, AnEpochThatIsMadeUpLeavesNumbersForThoseToCome) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  std::optional<Report> report;
  std::uint64_t offered = 0;
  play(b_, "b", [&](Platform& p) -> Task<void> {
    const std::vector<platform::Endpoint> there = listen_at(a_);
    const amst::Identity self = identity("host-b");
    const amst::SessionConfig config;
    const auto liar = co_await amst::connect(p, there, self, config);
    Message commit = Commit{vm, Epoch(~std::uint64_t{0})};
    co_await say(*liar, std::move(commit));
    const Message answer = co_await hear(*liar);
    EXPECT_EQ(name_of(answer), "Refuse");
    migrate(source, Movement::pre_copy, report);
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    const auto session = co_await acceptor.accept();
    const Message message = co_await hear(*session);
    if (const auto* offer = std::get_if<Offer>(&message)) offered = offer->epoch.value;
    Message refuse = Refuse{0, "not now"};
    co_await say(*session, std::move(refuse));
    while (!report) co_await platform::sleep_for(p, 100ms);
  });
  EXPECT_EQ(offered, 1u);
}

}  // namespace
}  // namespace dwcp::migration::test
