// What must hold when the wrong one answers, or says what is not so, or dies just then.
#include <gmock/gmock.h>

#include "engine/migration/pipes/pipe_board.hpp"
#include "engine/migration/source/pipeline/stream_sender.hpp"
#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

class Guards : public Peers {
 protected:
  Guards() {
    world_.set_record_sink([this](const platform::Record& r) {
      decided_ |= r.name == "migration.decided";
      prepared_ |= r.name == "migration.prepared";
      started_ |= r.name == "migration.started";
    });
  }
  // Both agents run, and host-a moves the guest to host-b.
  void begin() {
    b = &world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
    a = &world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
    migrate(*a, Movement::pre_copy, report_);
  }
  void end_life(sim::Program& program, model::GuestHost& guests) {
    program.kill();
    guests.agent_died();
  }
  void pass(Duration time) { world_.run_until(world_.now() + time); }

  sim::Program *a = nullptr, *b = nullptr;
  std::optional<Report> report_;
  bool started_ = false, prepared_ = false, decided_ = false;
};

// The hand-over to host-b is decided, and another honest node of the cluster answers at host-b's address.
TEST_F(Guards, AnotherNodeAtTheDestinationsAddressIsNotBelieved) {
  begin();
  world_.run_until([&] { return decided_; }, world_.now() + 60s);
  ASSERT_TRUE(decided_);
  end_life(*a, guests_a_);
  end_life(*b, guests_b_);
  model::GuestHost guests_d(catalogue_, {.seed = 4}, [this] { return world_.now(); });
  sim::Program& d = world_.start(b_, "d", agent(b_, guests_d, "host-d"));
  a->start();
  pass(60s);
  EXPECT_EQ(guests_a_.state(vm), GuestState::paused);
  end_life(d, guests_d);
  b->start();
  pass(60s);
  EXPECT_EQ(guests_b_.state(vm), GuestState::running);
  EXPECT_EQ(guests_a_.state(vm), GuestState::absent);
  a->kill();
  b->kill();
}

TEST_F(Guards, ASourceThatDiesWhileItDiscardsItsGuestLeavesNoPausedCopy) {
  begin();
  world_.run_until([&] { return guests_b_.state(vm) == GuestState::running; }, world_.now() + 60s);
  pass(1s);
  ASSERT_EQ(guests_a_.state(vm), GuestState::paused);  // being discarded, which takes three seconds
  end_life(*a, guests_a_);
  pass(1s);
  a->start();
  pass(30s);
  EXPECT_EQ(guests_a_.state(vm), GuestState::absent);
  EXPECT_EQ(guests_b_.state(vm), GuestState::running);
  a->kill();
  b->kill();
}

// The destination loses its power just after the guest began to run there: it has lived on, and may have written to
// disks.
TEST_F(Guards, AGuestThatRanForAMomentIsNotTakenBack) {
  manners_.resumed = 2s;
  begin();
  world_.run_until([&] { return guests_b_.state(vm) == GuestState::running; }, world_.now() + 60s);
  pass(1s);
  ASSERT_EQ(guests_b_.state(vm), GuestState::running);
  b->kill();
  guests_b_.power_off();
  pass(1s);
  b->start();
  pass(60s);
  EXPECT_NE(guests_a_.state(vm), GuestState::running);
  a->kill();
  b->kill();
}

TEST_F(Guards, AGuestThatWasHandedOverIsNotCalledBack) {
  begin();
  world_.run_until([&] { return report_.has_value(); }, world_.now() + 60s);
  ASSERT_EQ(guests_b_.state(vm), GuestState::running);
  a->kill();
  std::string answer;
  play(a_, "again", [&](Platform& p) -> Task<void> { answer = co_await call_off(p); });
  EXPECT_EQ(answer, "Refuse");
  EXPECT_EQ(guests_b_.state(vm), GuestState::running);
  b->kill();
}

// host-b had the guest later than host-a, and it ended there: what host-a still has of it is not to live on.
TEST_F(Guards, AnOlderLifeOfAGuestIsRefused) {
  begin();
  world_.run_until([&] { return report_.has_value(); }, world_.now() + 60s);
  a->kill();
  guests_b_.destroy(vm);
  guests_a_.boot(vm);  // from a copy of its disk
  std::string reason;
  play(a_, "again", [&](Platform& p) -> Task<void> { reason = co_await objection_to(p, plain); });
  EXPECT_THAT(reason, ::testing::HasSubstr("stale copy"));
  b->kill();
}

// It was handed over, and its source cannot be asked any more: nobody else would ever let it run.
TEST_F(Guards, AGuestThatWasHandedOverRunsInTheNextLifeOfItsHost) {
  manners_.resuming = 3s;
  begin();
  world_.run_until([&] { return decided_; }, world_.now() + 60s);
  pass(1s);
  ASSERT_EQ(guests_b_.state(vm), GuestState::paused);  // owned, and being let run
  link_->cut();
  end_life(*b, guests_b_);
  b->start();
  pass(30s);
  EXPECT_EQ(guests_b_.state(vm), GuestState::running);
  EXPECT_NE(guests_a_.state(vm), GuestState::running);
  a->kill();
  b->kill();
}

// The source took its guest back while the path was cut, and told nobody before it died.
TEST_F(Guards, AGuestThatWasTakenBackIsCalledOffInTheNextLifeOfItsHost) {
  begin();
  world_.run_until([&] { return prepared_; }, world_.now() + 60s);
  link_->cut();
  world_.run_until([&] { return report_.has_value(); }, world_.now() + 60s);
  ASSERT_FALSE(decided_);
  ASSERT_EQ(guests_a_.state(vm), GuestState::running);
  ASSERT_EQ(guests_b_.state(vm), GuestState::paused);
  end_life(*a, guests_a_);
  link_->restore();
  a->start();
  pass(60s);
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
  EXPECT_EQ(guests_b_.state(vm), GuestState::absent);
  a->kill();
  b->kill();
}

// Another node offers one of that name while host-b still looks whether it has such a guest: it is refused, and takes
// nothing along.
TEST_F(Guards, OfTwoGuestsThatAreOfferedAtOnceTheFirstComes) {
  manners_.finding = 2s;
  link_->set_rate(BitRate(10'000'000));
  begin();
  std::string answer;
  play(a_, "c", [&](Platform& p) -> Task<void> {
    GuestOffer guest;
    guest.guest.memory = MiB(32);
    const auto session = co_await dial(p, "host-c");
    while (!started_) co_await platform::sleep_for(p, 100ms);
    co_await platform::sleep_for(p, 1s);
    Message offer = Offer{vm, Epoch(1), NodeId("host-c"), std::move(guest), MiB(1), MiB(1)};
    co_await say(*session, std::move(offer));
    const Message word = co_await hear(*session);
    answer = name_of(word);
  });
  EXPECT_EQ(answer, "Refuse");
  world_.run_until([&] { return report_.has_value(); }, world_.now() + 5min);
  ASSERT_TRUE(report_);
  EXPECT_EQ(report_->outcome, Outcome::completed) << report_->reason;
  a->kill();
  b->kill();
}

// Its source may be gone for good, and nobody else asks: what had come of the guest goes in the agent's next life.
TEST_F(Guards, AHalfLoadedGuestIsNotWaitedFor) {
  link_->set_rate(BitRate(20'000'000));
  begin();
  world_.run_until([&] { return report_.has_value(); }, world_.now() + 3s);
  end_life(*a, guests_a_);
  end_life(*b, guests_b_);
  b->start();
  pass(5s);
  EXPECT_TRUE(agent_->unsettled().empty());
  b->kill();
}

// Every page came and was verified, and together they are not the memory that the source speaks of.
TEST_F(Guards, MemoryThatIsNotWhatTheSourceHasIsNotPromised) {
  world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string word, reason;
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto host = guests_a_.attach(p);
    const auto session = co_await offer_guest(p);
    PipeBoard pipes(p, session, true);
    const auto leaving = co_await host->start_outgoing(vm, plain, pipes);
    EncodingConfig encoding;
    encoding.delta_cache = encoding.match_window = MiB(1);
    StreamSender sender(p, session, encoding, {});
    std::function<Task<void>(StreamEnd)> on_end = [&](StreamEnd end) -> Task<void> {
      end.digest_low ^= 1;
      Message said = end;
      co_await say(*session, std::move(said));
    };
    co_await leaving->allow_switchover(Bytes(~std::uint64_t{0}));
    co_await sender.run(*leaving, std::move(on_end));
    const Message answer = co_await hear(*session);
    word = name_of(answer);
    if (const auto* refuse = std::get_if<Refuse>(&answer)) reason = refuse->reason;
  });
  EXPECT_EQ(word, "Refuse");
  EXPECT_THAT(reason, testing::HasSubstr("digest"));
  EXPECT_EQ(guests_b_.state(vm), GuestState::absent);
}

}  // namespace
}  // namespace dwcp::migration::test
