// Guests whose hypervisors' own streams are carried: as whole, as safe and as soon there as encoded ones.
#include <gmock/gmock.h>

#include "tests/simulation/migration/peers.hpp"

namespace dwcp::migration::test {
namespace {

class Carried : public Peers {
 protected:
  void begin(Movement movement = Movement::carried) {
    start();
    migrate(*a, movement, report_);
  }
  void start() {
    session_.resume_timeout = 5s;
    b = &world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
    a = &world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  }
  // As the engine likes on such a path.
  void begin(mode::Mode path) {
    start();
    a->spawn([this, path](Platform& p) -> Task<void> {
      co_await platform::sleep_for(p, 1s);
      Request request;
      request.vm = vm;
      request.destination = listen_at(b_);
      request.destination_node = NodeId("host-b");
      request.encoding = Encoding::by_path;
      request.mode = path;
      request.policy.timeout = timeout_;
      agent_->on_progress([this](const Progress& progress) {
        if (progress.sent > Bytes(0) && while_copying_) std::exchange(while_copying_, nullptr)();
      });
      report_ = co_await agent_->migrate(std::move(request));
    });
  }
  void finish() {
    world_.run_until([this] { return report_.has_value(); }, world_.now() + 120s);
    world_.run_until(world_.now() + 5s);
    ASSERT_TRUE(report_);
    a->kill();
    b->kill();
  }
  void expect_whole_at_b() {
    EXPECT_EQ(report_->outcome, Outcome::completed) << report_->reason;
    EXPECT_EQ(guests_b_.state(vm), GuestState::running);
    EXPECT_EQ(guests_a_.state(vm), GuestState::absent);
    EXPECT_TRUE(guests_b_.report(vm).wrong_pages.empty());
  }

  sim::Program *a = nullptr, *b = nullptr;
  std::optional<Report> report_;
  std::function<void()> while_copying_;  // once
  Duration timeout_{0};
};

TEST_F(Carried, ArrivesWholeWithinItsDowntime) {
  begin();
  finish();
  expect_whole_at_b();
  EXPECT_EQ(report_->movement, Movement::carried);
  EXPECT_LE(report_->downtime, 300ms);
  EXPECT_GT(report_->downtime, 0s);
}

// What had arrived by then tells nothing of the path's rate, if the time that it took is left out.
TEST_F(Carried, KeepsItsDowntimeWhereTheHypervisorSaysLateThatItHasBegun) {
  session_.rate_limit = BitRate(50'000'000);
  manners_.started = 1s;
  begin();
  finish();
  expect_whole_at_b();
  EXPECT_LE(report_->downtime, 300ms);
}

TEST_F(Carried, IsChosenWithinADatacenter) {
  begin(mode::Mode::datacenter);
  finish();
  expect_whole_at_b();
  EXPECT_EQ(report_->movement, Movement::carried);
}

TEST_F(Carried, IsNotChosenElsewhere) {
  begin(mode::Mode::hybrid);
  finish();
  expect_whole_at_b();
  EXPECT_EQ(report_->movement, Movement::pre_copy);
}

// One migration for who asked for it, and one result: of all that was sent.
TEST_F(Carried, BeginsAnewEncodedAfterALongCut) {
  const auto sent = std::make_shared<std::vector<std::uint64_t>>();
  world_.set_record_sink([sent](const platform::Record& record) {
    for (const platform::Field& field : record.fields)
      if (record.name == "migration.ended" && field.key == "bytes_wire")
        sent->push_back(std::get<std::uint64_t>(field.value));
  });
  session_.rate_limit = BitRate(50'000'000);
  while_copying_ = [this] {
    link_->cut();
    world_.at(world_.now() + 10s, [this] { link_->restore(); });
  };
  begin(mode::Mode::datacenter);
  finish();
  expect_whole_at_b();
  EXPECT_EQ(report_->movement, Movement::pre_copy);
  EXPECT_GT(report_->total_time, 8s);
  ASSERT_EQ(sent->size(), 2u);
  EXPECT_GT(sent->front(), 0u);
  EXPECT_EQ(report_->bytes_wire, Bytes(sent->front() + sent->back()));
}

// Both together have the time that its owner allows.
TEST_F(Carried, BeginsAnewWithTheTimeThatIsLeft) {
  session_.rate_limit = BitRate(50'000'000);
  timeout_ = 10s;
  while_copying_ = [this] {
    link_->cut();
    world_.at(world_.now() + 12s, [this] { link_->restore(); });
  };
  begin(mode::Mode::datacenter);
  finish();
  EXPECT_EQ(report_->outcome, Outcome::rolled_back);
  EXPECT_GT(report_->total_time, 8s) << "it did not begin anew";
  EXPECT_LE(report_->total_time, 10500ms);
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
}

TEST_F(Carried, GoesOnAfterAShortCut) {
  world_.at(world_.now() + 1200ms, [this] { link_->cut(); });
  world_.at(world_.now() + 4s, [this] { link_->restore(); });
  begin();
  finish();
  expect_whole_at_b();
  EXPECT_EQ(report_->movement, Movement::carried);
}

TEST_F(Carried, StaysWhereThePathDoesNotComeBack) {
  world_.at(world_.now() + 1200ms, [this] { link_->cut(); });
  begin();
  finish();
  EXPECT_EQ(report_->outcome, Outcome::rolled_back);
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
  EXPECT_EQ(guests_b_.state(vm), GuestState::absent);
}

TEST_F(Carried, IsRefusedWhereTheHypervisorCannot) {
  manners_.carries = false;
  begin();
  finish();
  EXPECT_EQ(report_->outcome, Outcome::rolled_back);
  EXPECT_THAT(report_->reason, testing::HasSubstr("does not support pass-through"));
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
}

// One of version 4, or with another hypervisor.
TEST_F(Carried, IsNotAskedOfADestinationThatDoesNotKnowIt) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  migrate(source, Movement::carried, report_);
  std::vector<std::uint16_t> versions;
  play(b_, "b", [&](Platform& p) -> Task<void> {
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    const auto session = co_await acceptor.accept();
    const Message offer = co_await hear(*session);
    versions.push_back(std::get<Offer>(offer).version);
    session->abort(Failure(Errc::version_mismatch, "the peer speaks migration version 5, this agent version 4"));
    while (!report_) co_await platform::sleep_for(p, 100ms);
  });
  EXPECT_EQ(versions, std::vector<std::uint16_t>{5});
  EXPECT_THAT(report_->reason, testing::HasSubstr("node 'host-b' does not accept pass-through"));
  EXPECT_EQ(guests_a_.state(vm), GuestState::running);
}

}  // namespace
}  // namespace dwcp::migration::test
