// Who goes where, by what is known of the cluster; and a host that is emptied.
#include "engine/node/plans/plans.hpp"

#include <gmock/gmock.h>

#include "tests/unit/engine/node/two_nodes.hpp"

namespace dwcp::node::test {
namespace {

using testing::HasSubstr;

ClusterHost known(std::string name, Bytes memory_free) {
  HostFigures figures;
  figures.ready = true;
  figures.processors = 8;
  figures.memory = GiB(64);
  figures.memory_free = memory_free;
  ClusterHost host{.name = std::move(name), .presence = Presence::alive};
  host.figures = figures;
  return host;
}
ClusterGuest running(std::string name, Bytes memory) {
  return {.uuid = "u-" + name, .name = std::move(name), .host = "a", .memory = memory, .vcpus = 1};
}

TEST(Plan, SendsEachWhereRoomIsAndNamesThoseWhoStay) {
  ClusterState cluster;
  ClusterHost closed = known("c", GiB(60)), silent = known("d", GiB(60));
  closed.figures->takes_guests = false;
  silent.presence = Presence::suspect;
  cluster.hosts = share<ClusterHost>({known("a", GiB(1)), known("b", GiB(20)), closed, silent});
  ClusterGuest off = running("off", GiB(1)), paused = running("paused", GiB(1)), moving = running("moving", GiB(1));
  off.state = Running::off;
  paused.state = Running::paused;
  paused.note = "paused by a hand-over";
  moving.migration = "a.1.7";
  cluster.guests =
      share<ClusterGuest>({running("db", GiB(32)), moving, off, paused, running("web", GiB(2)), running("x", GiB(3))});
  const Plan plan = plan_evacuation(cluster, "a");
  ASSERT_EQ(plan.moves.size(), 2u);
  EXPECT_EQ(plan.moves[0].guest + plan.moves[0].to + plan.moves[1].guest + plan.moves[1].to, "xbwebb");
  ASSERT_EQ(plan.stay.size(), 4u);
  EXPECT_THAT(plan.stay[0].reason, HasSubstr("a.1.7"));
  EXPECT_THAT(plan.stay[1].reason, HasSubstr("shut off"));
  EXPECT_THAT(plan.stay[2].reason, HasSubstr("paused"));
  EXPECT_THAT(plan.stay[3].reason, HasSubstr("b has the most, 20 GiB (c takes no guests, d does not answer)"));
  const Plan one = plan_placement(cluster, "u-web");
  ASSERT_EQ(one.moves.size(), 1u);
  EXPECT_EQ(one.moves[0].to, "b");
  EXPECT_THROW(plan_placement(cluster, "nobody"), Error);
}

TEST(Plan, AHostWithoutHypervisorIsNeitherDrainedNorADestination) {
  ClusterHost broken{.name = "b", .presence = Presence::alive, .text = "timed out", .figures = HostFigures()};
  broken.figures->ready = true;
  ClusterState cluster;
  cluster.hosts = share<ClusterHost>({known("a", GiB(20)), broken});
  cluster.guests = share<ClusterGuest>({running("web", GiB(1))});
  const Plan plan = plan_evacuation(cluster, "b");
  EXPECT_TRUE(plan.emptied.empty());
  EXPECT_THAT(plan.silent, testing::ElementsAre("b"));
  EXPECT_TRUE(plan_evacuation(cluster, "a").moves.empty());
}

TEST(Plan, RebalancesByForecastLoad) {
  ClusterState cluster;
  cluster.hosts = share<ClusterHost>({known("a", GiB(60)), known("b", GiB(60))});
  std::vector<ClusterGuest> guests;
  for (const char* name : {"a1", "a2", "b1", "b2"})
    guests.push_back({.uuid = name, .name = name, .host = {name[0]}, .memory = GiB(2), .vcpus = 8});
  cluster.guests = share(guests);
  EXPECT_TRUE(plan_rebalancing(cluster, {}).moves.empty());
  for (ClusterGuest& guest : guests)
    guest.cpu_forecast = guest.host == "a" ? pba::Range<double>{3, 4, 6} : pba::Range<double>{};
  cluster.guests = share(guests);
  const Plan plan = plan_rebalancing(cluster, {});
  ASSERT_EQ(plan.moves.size(), 1U);
  EXPECT_EQ(plan.moves[0].from, "a");
}

// host-a knows host-b by what that host would say of itself; there is no network of agents here.
class Emptying : public TwoNodes {
 protected:
  Emptying() {
    a_.config.peers["gone"] = {{asio::ip::address_v4::loopback(), free_port()}};
    a_.config.agent.session.connect_timeout = std::chrono::seconds(4);
    a_.life = [this](Node& node) -> Task<void> {
      const auto life = std::make_shared<Life>(node);
      life_ = life.get();
      auto body = [life, &node](platform::Scope& scope) -> Task<void> {
        scope.spawn(life->cluster.run());
        scope.spawn(life->plans.run());
        co_await node.run();
      };
      co_await platform::in_scope(node.platform(), body);
    };
  }
  ~Emptying() override { a_.kill(); }
  // One of them has more room, and is not there.
  struct TwoOthers final : Others {
    std::vector<std::string> names() const override { return {"gone", "host-b"}; }
    Task<ClusterStatePtr> part_of(std::string host, ClusterStatePtr) override {
      ClusterState part;
      part.hosts = share<ClusterHost>({known(host, host == "gone" ? GiB(60) : GiB(30))});
      co_return std::make_shared<const ClusterState>(std::move(part));
    }
    Task<ClusterMigration> migrate(std::string, Order) override { throw Error(Errc::refused, "not asked for"); }
    Task<ClusterMigration> cancel(std::string, std::string, std::string) override {
      throw Error(Errc::refused, "not asked for");
    }
  };
  struct Life {
    explicit Life(Node& node)
        : cluster(
              node, [] { return CalendarTime(std::chrono::seconds(1'000'000'000)); }, std::make_shared<TwoOthers>()),
          plans(cluster) {}
    Cluster cluster;
    Plans plans;
  };
  PlanPtr plan(std::function<Task<PlanPtr>(Plans&)> ask) {
    return a_.call<PlanPtr>([&](Node&) -> Task<PlanPtr> { return ask(life_->plans); });
  }
  PlanPtr ended() {
    for (;;) {
      const PlanPtr now = a_.call<PlanPtr>([this](Node&) -> Task<PlanPtr> {
        const ClusterStatePtr state = co_await life_->cluster.here();
        co_return std::make_shared<const Plan>(state->plans->front());
      });
      if (now->state != PlanState::running) return now;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
  }
  std::string closed(NodeHost& host) {
    return host.call<std::string>([](Node& node) -> Task<std::string> { co_return node.door().objection(); });
  }

  Life* life_ = nullptr;  // owned by the node's coroutine, because its timers must not outlive the platform
};

TEST_F(Emptying, MovesAllAndStaysEmptyUntilReleased) {
  start();
  const PlanPtr made = plan([](Plans& plans) { return plans.evacuate("ann", std::chrono::minutes(10)); });
  ASSERT_EQ(made->moves.size(), 2u);
  EXPECT_EQ(made->by, "2001-09-09T01:56:40.000Z");
  EXPECT_FALSE(made->keeps) << "nothing is known of the paths";
  EXPECT_THAT(made->forecast, HasSubstr("--try-path"));
  EXPECT_EQ(made->moves[0].to, "gone");
  EXPECT_EQ(closed(a_), "") << "nothing happens yet";
  plan([id = made->id](Plans& plans) { return plans.begin(id); });
  const PlanPtr done = ended();
  EXPECT_EQ(done->state, PlanState::ended);
  for (const PlannedMove& move : done->moves) {
    EXPECT_EQ(move.state, MoveState::completed) << move.reason;
    EXPECT_EQ(move.to, "host-b");
    EXPECT_THAT(move.why, HasSubstr("gone rejected it"));
    EXPECT_EQ(b_.state(VmId(move.guest)), migration::GuestState::running);
  }
  const auto hurried = a_.call<bool>([](Node& node) -> Task<bool> {
    const std::vector<JobPtr> jobs = node.jobs()->all();
    co_return std::ranges::all_of(jobs,
                                  [](const JobPtr& job) { return job->order.within == std::chrono::minutes(10); });
  });
  EXPECT_TRUE(hurried) << "the clock of this test stands still";
  // Back again: not before it is released, and its agent's restart is no release.
  a_.stop();
  a_.start();
  EXPECT_THAT(closed(a_), HasSubstr("dwcp release host-a"));
  Client client(b_);
  const Json back = {{"do", "migrate"}, {"vm", "web-1"}, {"to", "host-a"}, {"follow", true}};
  ASSERT_TRUE(client.ask(back)["ok"]);
  EXPECT_THAT(client.until_ended()["report"]["reason"].get<std::string>(), HasSubstr("dwcp release host-a"));
  EXPECT_EQ(b_.state(vm()), migration::GuestState::running);
  a_.call<bool>([](Node& node) -> Task<bool> {
    co_await node.door().open();
    co_return true;
  });
  ASSERT_TRUE(client.ask(back)["ok"]);
  EXPECT_EQ(client.until_ended()["report"]["outcome"], "completed");
}

TEST_F(Emptying, CanBeCalledOff) {
  slow_down();
  start();
  const PlanPtr made = plan([](Plans& plans) { return plans.place("web-1", ""); });
  ASSERT_EQ(made->moves.size(), 1u);
  plan([id = made->id](Plans& plans) { return plans.begin(id); });
  plan([id = made->id](Plans& plans) -> Task<PlanPtr> { co_return plans.cancel(id); });
  const PlanPtr done = ended();
  EXPECT_EQ(done->state, PlanState::cancelled);
  EXPECT_EQ(a_.state(vm()), migration::GuestState::running);
  EXPECT_EQ(closed(a_), "") << "one guest went, the host was not emptied";
  EXPECT_THROW(plan([id = made->id](Plans& plans) { return plans.begin(id); }), Error);
}

}  // namespace
}  // namespace dwcp::node::test
