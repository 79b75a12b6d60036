// Guests that start elsewhere when their host is lost, as clients order it.
#include <gmock/gmock.h>

#include "engine/migration/restarting.hpp"
#include "engine/node/registry/registry.hpp"
#include "tests/unit/engine/api/served_node.hpp"

namespace dwcp::api {
namespace {

using test::Heard;
using test::Json;
using testing::HasSubstr;

Task<void> hand_over(node::Registry& registry, std::string uuid, NodeId to) {
  const acp::Guest guest = *registry.known().guest(uuid);
  const Epoch epoch = guest.highest + Epoch(1);
  acp::Order given = acp::Intend{uuid, guest.owner, to, epoch};
  co_await registry.order(std::move(given));
  acp::Order taken = acp::Settle{uuid, epoch, to, acp::Side::destination, acp::Verdict::handed_over};
  co_await registry.order(std::move(taken));
  co_await registry.refresh();
}

// As host 'b' says it that took the guest of a lost one.
Task<void> refuse(node::Registry& registry, std::string uuid) {
  const Epoch epoch = registry.known().guest(uuid)->epoch;
  const node::Refusals refusals{uuid, epoch, {{NodeId("b"), "there is no bridge 'br20'"}}};
  acp::Order said = acp::Set{"refusals/0000", node::write(refusals).value(), Version(0)};
  co_await registry.order(std::move(said));
  co_await registry.refresh();
}

struct Protection : test::ServedNode {
  void begin() {
    a_.config.registry.emplace();
    start();
    ASSERT_EQ(ask("POST", "/v1/registry/begin").status, 201u);
  }
  // Host b took it, and could not start it.
  void refuse_at_b(const std::string& uuid) {
    a_.call<int>([uuid](node::Node& node) -> Task<int> {
      co_await hand_over(node.registry(), uuid, NodeId("b"));
      co_await refuse(node.registry(), uuid);
      co_return 0;
    });
  }
  // What the guest's own JSON comes to say.
  void expect_protected(bool wanted) {
    while (ask("GET", "/v1/guests/web-1?here").json()["protected"] != wanted) {
    }
  }
};

TEST_F(Protection, IsOrderedAndShownAndTakenBack) {
  begin();
  const Heard ordered = ask("POST", "/v1/guests/web-1/protection");
  ASSERT_EQ(ordered.status, 200u) << ordered.body;
  EXPECT_EQ(ordered.json()["protected"], true);
  EXPECT_EQ(ordered.json()["tie"], "");
  expect_protected(true);
  const Json registry = ask("GET", "/v1/registry").json();
  EXPECT_EQ(registry["protected"], 1);
  EXPECT_TRUE(registry["fence"].is_null()) << "only people confirm that a host is dead";
  EXPECT_EQ(ask("DELETE", "/v1/guests/web-1/protection").json()["protected"], false);
  expect_protected(false);
  const Caller viewer{.name = "ann", .from = "there", .role = security::Role::viewer};
  EXPECT_EQ(ask("POST", "/v1/guests/web-1/protection", "", viewer).status, 403u);
  EXPECT_EQ(ask("POST", "/v1/guests/db-7/protection").status, 404u);
}

TEST_F(Protection, SaysWhyAGuestRunsNowhereAndHasAllHostsTryAgain) {
  begin();
  const std::string uuid = ask("POST", "/v1/guests/web-1/protection").json()["uuid"];
  refuse_at_b(uuid);
  const Json waiting = ask("GET", "/v1/registry").json()["waiting"];
  ASSERT_EQ(waiting.size(), 1u);
  EXPECT_EQ(waiting[0]["name"], "web-1");
  EXPECT_EQ(waiting[0]["host"], "b");
  EXPECT_THAT(waiting[0]["text"].get<std::string>(), HasSubstr("b could not start it: there is no bridge 'br20'"));
  const Heard again = ask("POST", "/v1/guests/web-1/protection");
  EXPECT_EQ(again.status, 200u);
  EXPECT_EQ(again.json()["state"], "off");
  EXPECT_THAT(again.json()["note"].get<std::string>(), HasSubstr("'dwcp protect web-1' to retry"));
}

TEST_F(Protection, TheRemedyForAGuestThatAllHostsRefusedStartsIt) {
  begin();
  const std::string uuid = ask("POST", "/v1/guests/web-1/protection").json()["uuid"];
  a_.call<int>([uuid](node::Node& node) -> Task<int> {
    node::Registry& registry = node.registry();
    const NodeId self = registry.known().guest(uuid)->owner;
    co_await hand_over(registry, uuid, NodeId("b"));
    co_await migration::restarting_of(node.hypervisor()).power_off(VmId("web-1"));
    const node::Refusals refusals{
        uuid, registry.known().guest(uuid)->epoch, {{self, "its firmware is broken"}, {NodeId("b"), "no bridge"}}};
    acp::Order refused = acp::Set{"refusals/0000", node::write(refusals).value(), Version(0)};
    co_await registry.order(std::move(refused));
    acp::Order lost = acp::Bury{NodeId("b")};
    co_await registry.order(std::move(lost));
    co_await registry.refresh();
    co_return 0;
  });
  const auto remedy = [this] {
    const Json health = ask("GET", "/v1/health").json();
    for (const Json& finding : health["findings"])
      if (finding["check"] == "protection" && !finding["operation"].is_null()) return finding["operation"];
    return Json();
  };
  const Json operation = remedy();
  ASSERT_FALSE(operation.is_null());
  EXPECT_EQ(a_.state(vm("web-1")), migration::GuestState::absent);
  const Caller mover{.name = "ann", .from = "there", .role = security::Role::mover};
  ASSERT_EQ(ask(operation["method"].get<std::string>(), operation["path"].get<std::string>(), "", mover).status, 200u);
  while (a_.state(vm("web-1")) != migration::GuestState::running)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  EXPECT_TRUE(remedy().is_null());
}

TEST_F(Protection, SaysWhyUntilAnotherHostHasStartedTheGuest) {
  begin();
  const std::string uuid = ask("POST", "/v1/guests/web-1/protection").json()["uuid"];
  refuse_at_b(uuid);
  a_.call<int>([uuid](node::Node& node) -> Task<int> {
    co_await hand_over(node.registry(), uuid, NodeId("c"));
    co_return 0;
  });
  const Json waiting = ask("GET", "/v1/registry").json()["waiting"];
  ASSERT_EQ(waiting.size(), 1u);
  EXPECT_EQ(waiting[0]["next"], "c");
  EXPECT_EQ(waiting[0]["text"], "b could not start it: there is no bridge 'br20'; c will start it");
}

TEST_F(Protection, NeedsARegistry) {
  start();
  const Heard refused = ask("POST", "/v1/guests/web-1/protection");
  EXPECT_GE(refused.status, 400u);
  EXPECT_THAT(refused.json()["detail"].get<std::string>(), HasSubstr("has no registry"));
}

TEST_F(Protection, AHostThatComesBackEndsWhatAnotherHasStarted) {
  begin();
  const std::string uuid = ask("POST", "/v1/guests/web-1/protection").json()["uuid"];
  a_.call<int>([uuid](node::Node& node) -> Task<int> {
    node::Registry& registry = node.registry();
    const NodeId self = registry.known().guest(uuid)->owner;
    acp::Order lost = acp::Bury{self};
    co_await registry.order(std::move(lost));
    acp::Order taken = acp::TakeOver{uuid, self, NodeId("b"), registry.known().guest(uuid)->highest + Epoch(1)};
    co_await registry.order(std::move(taken));
    co_return 0;
  });
  a_.kill();
  a_.start();
  while (a_.state(vm("web-1")) != migration::GuestState::absent)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  EXPECT_EQ(a_.state(vm("web-2")), migration::GuestState::running) << "it is not protected";
  EXPECT_TRUE(ask("GET", "/v1/registry").json()["lost"].empty());
}

TEST_F(Protection, AHostThatNobodyKnowsIsNotLost) {
  begin();
  for (const char* order : {"lost", "back"}) {
    const Heard mistyped = ask("POST", std::string("/v1/hosts/bb/") + order);
    EXPECT_EQ(mistyped.status, 404u);
    EXPECT_THAT(mistyped.json()["detail"].get<std::string>(), HasSubstr("this cluster has no host 'bb'"));
  }
  EXPECT_TRUE(ask("GET", "/v1/registry").json()["lost"].empty());
  EXPECT_EQ(ask("POST", "/v1/hosts/host-a/lost").status, 409u) << "it answers";
}

}  // namespace
}  // namespace dwcp::api
