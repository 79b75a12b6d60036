// All that a host refuses, and why; and what of another one's words changes nothing.
#include <gmock/gmock.h>

#include "engine/migration/agent_state.hpp"
#include "tests/simulation/migration/peers.hpp"
#include "tests/simulation/migration/two_hosts.hpp"

namespace dwcp::migration::test {
namespace {

using testing::HasSubstr;

class Refusals : public Peers {
 protected:
  // What host-b says to this, in a session of its own: a word and its reason, or the session's end.
  Task<std::string> answer_to(Platform& p, Message first) {
    const auto session = co_await dial(p);
    std::string said;
    try {
      co_await say(*session, std::move(first));
      const Message word = co_await hear(*session);
      said = name_of(word);
      if (const auto* refuse = std::get_if<Refuse>(&word)) said += ": " + refuse->reason;
      if (const auto* cannot = std::get_if<CannotRun>(&word)) said += ": " + cannot->reason;
    } catch (const boost::system::system_error& error) {
      said = error.what();
    }
    co_return said;
  }
};

TEST_F(Refusals, EachSaysWhyAndLeavesNothing) {
  manners_.carries = false;
  world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  play(a_, "a", [&](Platform& p) -> Task<void> {
    const auto host = guests_a_.attach(p);
    GuestOffer guest = co_await host->describe(vm, plain);
    const Offer good{vm, Epoch(1), NodeId("host-a"), std::move(guest), MiB(1), MiB(1)};
    const auto but = [&good](const std::function<void(Offer&)>& change) {
      Offer offer = good;
      change(offer);
      return Message(std::move(offer));
    };
    const std::pair<const char*, Message> cases[] = {
        {"Refuse: bad value: VM 'guest' is offered with memory 0 B",
         but([](Offer& o) { o.guest.guest.memory = Bytes(0); })},
        {"at most", but([](Offer& o) { o.delta_cache = GiB(1024); })},
        {"at most", but([](Offer& o) { o.match_window = GiB(1024); })},
        {"implausibly high", but([](Offer& o) { o.epoch = Epoch(std::uint64_t{1} << 40); })},
        {"cluster registry", but([](Offer& o) { o.version = version_by_cluster; })},
        {"pass-through", but([](Offer& o) {
           o.guest.options.movement = Movement::carried;
           o.version = version_for(Movement::carried);
         })},
        {"did not receive VM 'guest' from 'host-a'", but([](Offer& o) { o.guest.options.recover = true; })},
        {"CannotRun: node 'host-b' does not hold the guest", Message(Commit{vm, Epoch(1)})},
        {"Aborted", Message(Abort{vm, Epoch(1)})},
        {"Running is not a message that the destination expects in this phase", Message(Running{Epoch(1)})},
        {"Prepared is not a message that the destination expects in this phase", Message(Prepared{Epoch(1)})},
    };
    for (const auto& [why, message] : cases) {
      Message first = message;
      const std::string said = co_await answer_to(p, std::move(first));
      EXPECT_THAT(said, HasSubstr(why));
      EXPECT_THAT(said, testing::Not(HasSubstr("session closed"))) << "as if all were well";
      EXPECT_TRUE(agent_->incoming().empty()) << why;
      EXPECT_TRUE(agent_->unsettled().empty()) << why;
    }
    guests_b_.boot(vm);
    for (const auto& [why, message] : {std::pair("exists on node 'host-b'", Message(good)),
                                       std::pair("journal has no record", Message(Commit{vm, Epoch(1)}))}) {
      Message first = message;
      const std::string said = co_await answer_to(p, std::move(first));
      EXPECT_THAT(said, HasSubstr(why));
      EXPECT_EQ(guests_b_.state(vm), GuestState::running) << why;
    }
  });
}

// One that was off when it was to migrate: nothing is left of that.
TEST_F(Refusals, AGuestThatWasOffMigratesWhenItRuns) {
  world_.start(b_, "b", agent(b_, guests_b_, "host-b"));
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  guests_a_.destroy(vm);
  std::string refusal;
  source.spawn([&](Platform& p) -> Task<void> {
    co_await platform::sleep_for(p, 500ms);
    Request request;
    request.vm = vm;
    request.destination = listen_at(b_);
    try {
      co_await agent_->migrate(std::move(request));
    } catch (const Error& error) {
      refusal = error.detail();
    }
    guests_a_.boot(vm);
  });
  std::optional<Report> report;
  migrate(source, Movement::pre_copy, report);
  world_.run_until([&] { return report.has_value(); }, world_.now() + 60s);
  EXPECT_THAT(refusal, HasSubstr("is not running on node 'host-a'"));
  ASSERT_TRUE(report);
  EXPECT_EQ(report->outcome, Outcome::completed) << report->reason;
}

// The destination has all of the guest, and says anything but that it is prepared for this very hand-over.
TEST_F(Refusals, NoOtherWordGivesAGuestAway) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  const auto script = [&](Platform& p) -> Task<void> {
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    for (std::uint64_t epoch = 1; epoch <= 9; ++epoch) {
      const Message words[] = {Prepared{Epoch(epoch + 1)},  Prepared{Epoch(epoch - 1)}, Running{Epoch(epoch)},
                               CannotRun{Epoch(epoch), ""}, Aborted{Epoch(epoch)},      Accept{},
                               Commit{vm, Epoch(epoch)}};
      // A message that is cut short, and one that is none.
      ByteVector word = epoch <= 7 ? encode(words[epoch - 1]) : encode(Message(Prepared{Epoch(epoch)}));
      if (epoch > 7) word.resize(epoch == 8 ? word.size() - 1 : 0);
      std::optional<Report> report;
      migrate(source, Movement::pre_copy, report);
      const auto session = co_await accept_guest(acceptor);
      platform::Scope taking(p, p.control());
      taking.spawn(take_all(session));
      const Message end = co_await hear(*session);
      EXPECT_EQ(name_of(end), "StreamEnd");
      const std::string said(epoch <= 7 ? name_of(words[epoch - 1]) : "");
      co_await session->send_message(std::move(word));
      const Message answer = co_await hear(*session);
      EXPECT_EQ(name_of(answer), "Abort") << said;
      Message aborted = Aborted{Epoch(epoch)};
      co_await say(*session, std::move(aborted));
      while (!report) co_await platform::sleep_for(p, 10ms);
      taking.cancel();
      EXPECT_EQ(report->outcome, Outcome::rolled_back) << said;
      EXPECT_THAT(report->reason, HasSubstr(said.empty() ? "protocol error" : said + " was received during"));
      EXPECT_EQ(guests_a_.state(vm), GuestState::running) << said;
    }
  };
  play(b_, "b", script, 5min);
}

// The destination may run it, and cannot be asked.
TEST(Unconfirmed, AGuestIsNotSentOnFromWhereItWas) {
  Stage stage;
  stage.guest.memory = MiB(4);
  stage.refusals_are_reports = true;
  TwoHosts hosts(stage);
  hosts.migrate();
  hosts.world().run_until([&] { return hosts.count("migration.decided") > 0; }, hosts.world().now() + 60s);
  hosts.kill(1);
  hosts.kill(0);
  hosts.restart(0);
  hosts.run_for(1s);
  ASSERT_TRUE(hosts.ready(0));
  hosts.migrate();
  ASSERT_TRUE(hosts.finish());
  EXPECT_THAT(hosts.report()->reason, HasSubstr("was handed over under epoch 1; the destination has not confirmed it"));
  EXPECT_EQ(hosts.running(), 0u);
}

// One guest, which may be another that has the name by now.
class Namesake final : public Hypervisor {
 public:
  Task<std::vector<VmId>> list() override { co_return std::vector<VmId>(1, vm); }
  Task<GuestInfo> find(VmId) override {
    if (before) before();
    GuestInfo info;
    info.state = state;
    info.uuid = "its own";
    info.owes_pages = owes_pages;
    co_return info;
  }
  Task<GuestOffer> describe(VmId, MoveOptions) override { throw Error(Errc::internal, "not here"); }
  Task<std::unique_ptr<OutgoingGuest>> start_outgoing(VmId, MoveOptions, Pipes&) override { co_return nullptr; }
  Task<std::unique_ptr<IncomingGuest>> start_incoming(VmId, GuestOffer, Pipes&) override { co_return nullptr; }
  Task<void> resume(VmId) override { return touch("resume"); }
  Task<void> discard(VmId) override {
    co_await touch("discard");
    state = GuestState::absent;
  }
  Task<void> switch_off(VmId) override { return touch("switch off"); }
  Duration switchover_typical() const override { return 10ms; }

  GuestState state = GuestState::paused;
  bool owes_pages = false;
  std::string touched;
  std::function<void()> before;  // whatever it is asked

 private:
  Task<void> touch(const char* how) {
    if (before) before();
    touched += how;
    co_return;
  }
};

void play_alone(std::function<Task<void>(Platform&)> script) {
  sim::World world{sim::WorldOptions{}};
  const sim::Program& program = world.start(world.add_host("host-a"), "a", std::move(script));
  world.run_until([&] { return program.finished(); }, world.now() + 60s);
  EXPECT_TRUE(program.finished());
  program.rethrow_failure();
}

TEST(Namesakes, AreLeftAloneWhateverBecomesOfAHandOver) {
  Namesake host;
  const auto script = [&](Platform& p) -> Task<void> {
    AgentConfig config;
    config.node = NodeId("host-a");
    const auto state = std::make_shared<Agent::State>(p, host, config);
    state->ledger = co_await Ledger::open(p);
    Entry entry;
    entry.vm = vm;
    entry.uuid = "another";
    entry.partner = NodeId("host-b");
    const auto begin = [&](Role role, Step step) {
      entry.epoch = Epoch(entry.epoch.value + 1);
      entry.role = role;
      entry.step = step;
      return state->ledger->record(entry);
    };
    for (const GuestState guest : {GuestState::paused, GuestState::running}) {
      host.state = guest;
      for (const Settlement settlement :
           {Settlement::destination_runs, Settlement::destination_cannot, Settlement::destination_dead}) {
        co_await begin(Role::source, Step::committed);
        co_await state->conclude(entry, settlement);
        EXPECT_EQ(host.touched, "") << "concluded";
      }
      for (const auto& [role, step] :
           {std::pair(Role::source, Step::intent), std::pair(Role::source, Step::aborted),
            std::pair(Role::destination, Step::owned), std::pair(Role::destination, Step::prepared)}) {
        co_await begin(role, step);
        co_await state->recover_guest(entry);
        EXPECT_EQ(host.touched, "") << "recovered";
      }
      co_await begin(Role::destination, Step::prepared);
      Commit commit{vm, entry.epoch};
      const Message cannot = co_await state->on_commit(std::move(commit), entry.partner);
      EXPECT_EQ(name_of(cannot), "CannotRun");
      co_await begin(Role::destination, Step::prepared);
      Abort abort{vm, entry.epoch};
      const Message aborted = co_await state->on_abort(std::move(abort), entry.partner);
      EXPECT_EQ(name_of(aborted), "Aborted");
      EXPECT_EQ(host.touched, "") << "told";
    }
  };
  play_alone(script);
}

// The paused copy that came of the former offer is not in the way.
TEST(FormerOffers, EndWhenTheirOwnerOffersTheGuestAgain) {
  Namesake host;
  play_alone([&](Platform& p) -> Task<void> {
    AgentConfig config;
    config.node = NodeId("host-b");
    const auto state = std::make_shared<Agent::State>(p, host, config);
    state->ledger = co_await Ledger::open(p);
    const NodeId owner("host-a");
    Entry former{vm, Epoch(1), Role::destination, Step::prepared, {}, owner, "its own"};
    co_await state->ledger->record(former);
    GuestOffer guest;
    guest.guest = {GuestState::running, MiB(1), 1, "its own"};
    const Offer offer{vm, Epoch(2), owner, std::move(guest), MiB(1), MiB(1)};
    co_await state->admit(offer, owner);
    EXPECT_TRUE(state->ledger->unsettled().empty());
  });
  EXPECT_EQ(host.touched, "discard");
}

// A cluster to which every other host is dead.
class Widowed final : public Arbiter {
 public:
  Task<Epoch> highest(std::string) override { co_return Epoch(0); }
  Task<void> intend(Move) override { co_return; }
  Task<Verdict> settle(Move, bool, Verdict wanted) override { co_return wanted; }
  Task<void> take_back(Move) override { co_return; }
  Task<void> forget(Move) override { co_return; }
  Task<void> claim(Move) override { co_return; }
  bool is_dead(const NodeId&) const override { return true; }
};

// Of a guest that ran there by post-copy: nobody waits for them any more.
TEST(LastPages, AreNotBroughtToADeadHost) {
  Namesake host;
  host.owes_pages = true;
  Widowed cluster;
  play_alone([&](Platform& p) -> Task<void> {
    AgentConfig config;
    config.node = NodeId("host-a");
    config.arbiter = &cluster;
    const auto state = std::make_shared<Agent::State>(p, host, config);
    Entry given{vm, Epoch(1), Role::source, Step::committed, {}, NodeId("host-b"), "its own"};
    given.by_cluster = true;
    co_await state->bring_rest(given);
  });
}

// As while libvirtd restarts; and soon after it is back, however long that took.
TEST(Hypervisors, ThatAreOutOfReachAreAskedAgain) {
  Namesake host;
  unsigned asked = 0;
  play_alone([&](Platform& p) -> Task<void> {
    const auto state = std::make_shared<Agent::State>(p, host, AgentConfig{});
    const TimePoint back = p.now() + 26s;
    Agent::State::Act act = [&asked, &p, back]() -> Task<void> {
      if (++asked; p.now() < back) throw Error(asked % 2 == 1 ? Errc::unreachable : Errc::hypervisor_failed, "not now");
      co_return;
    };
    co_await state->until_done(vm, "ask", std::move(act));
    EXPECT_LT(p.now() - back, 10s);
  });
  EXPECT_GT(asked, 5u);
}

// A hand-over to a host that has died since, and an agent's next life. What becomes of the agent, and of the hand-over.
std::string settle_alone(Namesake& host, std::size_t& unsettled) {
  Widowed cluster;
  std::string ended;
  play_alone([&](Platform& p) -> Task<void> {
    Entry given{vm, Epoch(1), Role::source, Step::committed, {}, NodeId("host-b"), "its own"};
    given.by_cluster = true;
    co_await (co_await Ledger::open(p))->record(given);
    AgentConfig config;
    config.node = NodeId("host-a");
    config.arbiter = &cluster;
    Agent agent(p, host, config);
    platform::Scope living(p, p.control(), [&ended](std::exception_ptr thrown) {
      try {
        std::rethrow_exception(thrown);
      } catch (const Error& error) {
        ended = error.detail();
      }
    });
    living.spawn(agent.run());
    co_await platform::sleep_for(p, 10s);
    unsettled = agent.unsettled().size();
    living.cancel();
  });
  return ended;
}

TEST(Hypervisors, ThatRefuseOnceHoldUpNoHandOver) {
  unsigned asked = 0;
  for (unsigned refused = 0; refused <= asked; ++refused) {
    Namesake host;
    asked = 0;
    host.before = [&asked, refused] {
      if (++asked == refused) throw Error(Errc::hypervisor_failed, "not now");
    };
    std::size_t unsettled = 1;
    EXPECT_EQ(settle_alone(host, unsettled), "") << refused;
    EXPECT_EQ(unsettled, 0u) << refused;
    EXPECT_EQ(host.touched, "switch off") << refused;
  }
  EXPECT_GE(asked, 3u);
}

// What nobody can mend ends the agent, which says what it was.
TEST(Hypervisors, ThatMakeNoSenseEndTheAgentWithTheirWords) {
  for (unsigned sane = 0; sane < 3; ++sane) {
    Namesake host;
    unsigned asked = 0;
    host.before = [&asked, sane] {
      if (++asked > sane) throw Error(Errc::internal, "two guests are one");
    };
    std::size_t unsettled = 0;
    EXPECT_EQ(settle_alone(host, unsettled), "two guests are one") << sane;
    EXPECT_EQ(unsettled, 1u) << sane;
    EXPECT_EQ(host.touched, "") << sane;
  }
}

}  // namespace
}  // namespace dwcp::migration::test
