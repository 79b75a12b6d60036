// The guest runs at its destination, and most of its memory is still at the source.
#include <gmock/gmock.h>

#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

class PostCopy : public Peers {
 protected:
  // host-a's guest leaves for host-b, and does so before its memory after `timeout`; returns when it runs there.
  void give_away(Duration timeout = 200ms, Duration switchover_timeout = 30s) {
    session_.resume_timeout = 5s;
    b = &world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
    a = &world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
    a->spawn([this, timeout, switchover_timeout](Platform& p) -> Task<void> {
      co_await platform::sleep_for(p, 1s);
      Request request;
      request.vm = vm;
      request.destination = listen_at(b_);
      request.movement = Movement::post_copy;
      request.policy.timeout = timeout;
      request.policy.on_timeout = OnTimeout::post_copy;
      request.policy.switchover_timeout = switchover_timeout;
      report_ = co_await agent_->migrate(std::move(request));
    });
    world_.run_until([&] { return guests_b_.state(vm) == GuestState::running; }, world_.now() + 60s);
    ASSERT_EQ(guests_b_.state(vm), GuestState::running);
    ASSERT_EQ(guests_a_.state(vm), GuestState::paused);
  }
  void pass(Duration time) { world_.run_until(world_.now() + time); }
  void expect_whole_at_b() {
    EXPECT_EQ(guests_b_.state(vm), GuestState::running);
    EXPECT_EQ(guests_a_.state(vm), GuestState::absent);
    EXPECT_TRUE(guests_b_.report(vm).wrong_pages.empty());
    a->kill();
    b->kill();
  }

  sim::Program *a = nullptr, *b = nullptr;
  std::optional<Report> report_;
};

TEST_F(PostCopy, EndsWhenItsLastPageHasCome) {
  give_away();
  pass(30s);
  ASSERT_TRUE(report_);
  EXPECT_EQ(report_->outcome, Outcome::completed) << report_->reason;
  expect_whole_at_b();
}

// From the moment at which its pages follow it the guest can run there only: neither time nor its owner takes it back.
TEST_F(PostCopy, ThatHasBegunIsNotTakenBack) {
  std::optional<bool> cancelled;
  world_.at(world_.now() + 1100ms, [&] { guests_b_.set_answers({.late = 8s}); });
  std::function<void()> look = [&] {
    if (guests_a_.state(vm) == GuestState::paused && guests_b_.state(vm) != GuestState::running)
      cancelled = agent_->cancel(vm);
    else
      world_.at(world_.now() + 10ms, look);
  };
  world_.at(world_.now() + 1100ms, look);
  give_away(0s, 100ms);
  guests_b_.set_answers({});
  EXPECT_EQ(cancelled, false);
  pass(60s);
  ASSERT_TRUE(report_);
  EXPECT_EQ(report_->outcome, Outcome::completed) << report_->reason;
  expect_whole_at_b();
}

// Nor does a path that breaks right then, for longer than sessions live: it runs there when that is back.
TEST_F(PostCopy, ThatHasBegunOutlivesItsPath) {
  world_.at(world_.now() + 1100ms, [&] { guests_b_.set_answers({.late = 2s}); });
  std::function<void()> look = [&] {
    if (guests_a_.state(vm) != GuestState::paused) return world_.at(world_.now() + 10ms, look);
    EXPECT_NE(guests_b_.state(vm), GuestState::running);
    link_->cut();
    world_.at(world_.now() + 40s, [&] { link_->restore(); });
  };
  world_.at(world_.now() + 1100ms, look);
  give_away(0s, 100ms);
  guests_b_.set_answers({});
  pass(60s);
  ASSERT_TRUE(report_);
  EXPECT_EQ(report_->outcome, Outcome::completed) << report_->reason;
  expect_whole_at_b();
}

// Post-copy is for a guest that does not make it in time; this one does.
TEST_F(PostCopy, IsNotNeededByAGuestThatConvergesBefore) {
  give_away(50s);
  pass(10s);
  ASSERT_TRUE(report_);
  EXPECT_EQ(report_->outcome, Outcome::completed) << report_->reason;
  EXPECT_LT(report_->total_time, 40s);
  expect_whole_at_b();
}

// For longer than a session lives: another brings the rest, and nobody gives the guest up.
TEST_F(PostCopy, GoesOnWhenThePathIsBack) {
  give_away();
  link_->cut();
  pass(30s);
  EXPECT_FALSE(report_);
  EXPECT_EQ(guests_a_.state(vm), GuestState::paused);
  link_->restore();
  pass(60s);
  ASSERT_TRUE(report_);
  EXPECT_EQ(report_->outcome, Outcome::completed) << report_->reason;
  expect_whole_at_b();
}

// Somebody else's guest of that name may run there.
TEST_F(PostCopy, PagesForAGuestThatNeverCameAreRefused) {
  sim::Program& there = world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  std::string reason;
  MoveOptions rest;
  rest.movement = Movement::post_copy;
  rest.recover = true;
  play(a_, "a", [&](Platform& p) -> Task<void> { reason = co_await objection_to(p, rest); });
  EXPECT_THAT(reason, ::testing::HasSubstr("did not receive VM 'guest'"));
  there.kill();
}

TEST_F(PostCopy, GoesOnInTheNextLifeOfItsAgent) {
  give_away();
  a->kill();
  guests_a_.agent_died();
  pass(10s);
  a->start();
  pass(60s);
  expect_whole_at_b();
}

}  // namespace
}  // namespace dwcp::migration::test
