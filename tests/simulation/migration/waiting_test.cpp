// Guests that wait for a slow line, and for peers that have fallen silent.
#include <gmock/gmock.h>

#include "tests/simulation/migration/peers.hpp"
#include "tests/simulation/migration/two_hosts.hpp"
#include "tests/simulation/migration/verdicts/court.hpp"

namespace dwcp::migration::test {
namespace {

using testing::HasSubstr;

// Several guests of host-a that do not compress, and one line to host-b.
class SeveralGuests {
 public:
  SeveralGuests(std::vector<VmId> vms, Bytes memory, BitRate rate, std::map<std::string, LinkConfig> links = {})
      : line_(world.add_link(a_, b_, sim::LinkOptions(sim::WireOptions{.rate = rate, .delay = 20ms}))),
        catalogue_(catalogue_of(vms, memory)),
        links_(std::move(links)) {
    live(b_, guests_b, "host-b");
    program_ = &live(a_, guests_a, "host-a");
    world.run_until(world.now() + 1s);
    for (const VmId& guest : vms) guests_a.boot(guest);
  }
  void move(const VmId& guest, Policy policy = {}) {
    program_->spawn([this, guest, policy](Platform&) -> Task<void> {
      Request request;
      request.vm = guest;
      request.policy = policy;
      request.destination.push_back(world.endpoint(b_, line_, port));
      reports[guest] = co_await source->migrate(std::move(request));
    });
  }
  void run_for(Duration time) { world.run_until(world.now() + time); }

  sim::World world{sim::WorldOptions{}};

 private:
  static model::Catalogue catalogue_of(const std::vector<VmId>& vms, Bytes memory) {
    model::Catalogue all;
    for (const VmId& guest : vms)
      all[guest] = model::Blueprint::make({.memory = memory, .content = {0, 0, 0, 1}}).value();
    return all;
  }
  sim::Program& live(sim::Machine& machine, model::GuestHost& guests, const char* node) {
    return world.start(machine, std::string("agent of ") + node, [&, node](Platform& p) -> Task<void> {
      const auto host = guests.attach(p);
      AgentConfig config;
      config.node = NodeId(node);
      config.listen.push_back(world.endpoint(machine, line_, port));
      config.links = links_;
      Agent living(p, *host, config);
      living.on_progress([&](const Progress& now) { notes[now.vm] = now.note; });
      if (&machine == &a_) source = &living;
      co_await living.run();
    });
  }

  sim::Machine &a_ = world.add_host("host-a"), &b_ = world.add_host("host-b");
  const sim::Link& line_;
  const model::Catalogue catalogue_;
  const std::map<std::string, LinkConfig> links_;
  sim::Program* program_ = nullptr;

 public:
  model::GuestHost guests_a{catalogue_, {.seed = 1}, [this] { return world.now(); }};
  model::GuestHost guests_b{catalogue_, {.seed = 2}, [this] { return world.now(); }};
  Agent* source = nullptr;
  std::map<VmId, std::string> notes;
  std::map<VmId, Report> reports;
};

// Three guests are sent over a line on which they go one after the other.
TEST(SlowLine, WhoeverWaitsForItCanBeCalledOff) {
  const std::vector<VmId> vms{VmId("web-1"), VmId("web-2"), VmId("web-3")};
  SeveralGuests all(vms, MiB(16), BitRate(20'000'000));
  for (const VmId& guest : vms) {
    all.move(guest);
    all.run_for(500ms);
  }
  all.run_for(1s);
  EXPECT_THAT(all.notes[vms[1]], HasSubstr("waiting for other migrations"));
  EXPECT_TRUE(all.source->cancel(vms[1]));
  all.run_for(200ms);
  ASSERT_EQ(all.reports.size(), 1u) << "it alone has ended, and at once";
  EXPECT_EQ(all.reports[vms[1]].outcome, Outcome::rolled_back);
  EXPECT_EQ(all.reports[vms[1]].downtime, 0s);
  all.world.run_until([&] { return all.reports.size() == 3; }, all.world.now() + 1min);
  // Nobody is on the line any more, and nobody waits for those who were.
  all.reports.erase(vms[1]);
  all.notes.clear();
  all.move(vms[1]);
  all.world.run_until([&] { return all.reports.size() == 3; }, all.world.now() + 1min);
  EXPECT_THAT(all.notes[vms[1]], testing::Not(HasSubstr("waits")));
  for (const VmId& guest : vms) {
    EXPECT_EQ(all.reports[guest].outcome, Outcome::completed) << guest.text << ": " << all.reports[guest].reason;
    EXPECT_EQ(all.guests_b.state(guest), GuestState::running);
    EXPECT_EQ(all.guests_a.state(guest), GuestState::absent);
  }
}

// One is stopped after a second, with most of its memory still to come; those that run give way.
TEST(SharedLine, IsLeftToTheGuestThatStandsStill) {
  const std::vector<VmId> vms{VmId("web-1"), VmId("web-2"), VmId("web-3")};
  SeveralGuests all(vms, MiB(32), BitRate(100'000'000),
                    {{"line", {.rate = BitRate(100'000'000), .reserve = BitRate(5'000'000)}}});
  for (const VmId& guest : vms)
    all.move(guest, guest == vms[0] ? Policy{.timeout = 1s, .on_timeout = OnTimeout::stop_guest} : Policy{});
  all.world.run_until([&] { return all.reports.contains(vms[0]); }, all.world.now() + 1min);
  const Report& stopped = all.reports[vms[0]];
  EXPECT_TRUE(stopped.forced_stop);
  EXPECT_LT(stopped.downtime, 5500ms) << "beside others that take their full share it is 7 s";
}

// The destination is there all the time, and does nothing after a word of the conversation.
TEST_F(Peers, ASilentDestinationIsWaitedForAsLongAsItIsSaid) {
  sim::Program& source = world_.start(a_, "a", agent(a_, guests_a_, "host-a"));
  const auto script = [&](Platform& p) -> Task<void> {
    amst::Acceptor acceptor(p, listen_at(b_), identity("host-b"), {});
    Epoch epoch(0);
    for (const auto& [last_word, reason] : {std::pair("Offer", "the destination's answer took longer than 30 s"),
                                            std::pair("StreamEnd", "has been paused for 30 s")}) {
      std::optional<Report> report;
      migrate(source, Movement::pre_copy, report);
      const auto session = co_await acceptor.accept();
      platform::Scope taking(p, p.control());
      taking.spawn(take_all(session));
      for (std::string_view word; word != last_word;) {
        const Message said = co_await hear(*session);
        word = name_of(said);
        Message accept = Accept{};
        if (word == "Offer" && word != last_word) co_await say(*session, std::move(accept));
      }
      const Message abort = co_await hear(*session);
      EXPECT_EQ(name_of(abort), "Abort");
      epoch = Epoch(epoch.value + 1);
      Message aborted = Aborted{epoch};
      co_await say(*session, std::move(aborted));
      while (!report) co_await platform::sleep_for(p, 10ms);
      taking.cancel();
      EXPECT_EQ(report->outcome, Outcome::rolled_back);
      EXPECT_THAT(report->reason, HasSubstr(reason));
      EXPECT_GE(report->total_time, 30s) << reason;
      EXPECT_LT(report->total_time, 32s) << reason;
      EXPECT_EQ(guests_a_.state(vm), GuestState::running);
    }
  };
  play(b_, "b", script, 5min);
}

// Whoever is missed for long is asked ever more rarely, and still soon after he is back.
class LongAway : public testing::TestWithParam<bool> {};
INSTANTIATE_TEST_SUITE_P(Who, LongAway, testing::Bool(),
                         [](const auto& test) { return test.param ? "TheCluster" : "TheDestination"; });

TEST_P(LongAway, AHandOverIsSettledSecondsAfterTheReturn) {
  const bool cluster = GetParam();
  Court court;
  Stage stage;
  stage.guest.memory = MiB(4);
  if (cluster) stage.arbiter = [&](Platform& p, NodeId host) { return court.arbiter(p, std::move(host)); };
  TwoHosts hosts(stage);
  const std::string_view moment = cluster ? "migration.asking" : "migration.decided";
  hosts.migrate();
  hosts.world().run_until([&] { return hosts.count(moment) > 0; }, hosts.world().now() + 60s);
  const auto be_away = [&](bool away) {
    if (cluster)
      court.line(NodeId("a")).away = court.line(NodeId("b")).away = away;
    else
      away ? hosts.kill(1) : hosts.restart(1);
  };
  be_away(true);
  hosts.run_for(20min);
  EXPECT_EQ(hosts.running(), 0u);
  be_away(false);
  hosts.run_for(15s);
  EXPECT_EQ(hosts.state(0), GuestState::absent);
  EXPECT_EQ(hosts.state(1), GuestState::running);
  EXPECT_TRUE(hosts.agent(0).unsettled().empty());
}

}  // namespace
}  // namespace dwcp::migration::test
