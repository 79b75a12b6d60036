// A peer is looked for when a connection to it begins: its name may not have been known, or have another address now.
#include <gmock/gmock.h>

#include "engine/migration/handover/ledger.hpp"
#include "tests/unit/engine/node/two_nodes.hpp"

namespace dwcp::node::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class MovedPeer : public TwoNodes {
 protected:
  using Endpoints = std::vector<platform::Endpoint>;

  // What name service says of host-b; nothing of others.
  static Task<Endpoints> answer(Endpoints host_b, std::string wanted) {
    if (wanted != "host-b") throw Error(Errc::not_found, "host '" + wanted + "' is unknown");
    co_return host_b;
  }
  void name_service_knows(Endpoints host_b) {
    a_.config.agent.find_peer = [host_b = std::move(host_b)](const NodeId& peer) { return answer(host_b, peer.text); };
  }
  // Of a migration to it.
  std::string outcome() {
    start();
    Client client(a_);
    if (!client.ask(migrate())["ok"]) return "refused";
    const Json report = client.until_ended()["report"];
    reason_ = report["reason"];
    return report["outcome"];
  }

  // As if a former life of the host's agent had got so far.
  static void leave_behind(const NodeHost& host, migration::Entry entry) {
    platform::native::NativePlatform platform({.root = host.folder(), .lanes = 1, .compute_threads = 1});
    platform.run([](platform::Platform& p, migration::Entry left) -> Task<void> {
      const auto ledger = co_await migration::Ledger::open(p);
      co_await ledger->record(std::move(left));
    }(platform, std::move(entry)));
  }

  std::string reason_;
  const Endpoints there_{{asio::ip::address_v4::loopback(), port_b_}};
  const Endpoints nobody_{{asio::ip::address_v4::loopback(), free_port()}};
};

TEST_F(MovedPeer, IsFoundWhenNoAddressWasKnown) {
  a_.config.peers["host-b"] = {};
  name_service_knows(there_);
  EXPECT_EQ(outcome(), "completed");
}

TEST_F(MovedPeer, IsFoundAtItsNewAddress) {
  a_.config.peers["host-b"] = nobody_;
  name_service_knows(there_);
  EXPECT_EQ(outcome(), "completed");
}

TEST_F(MovedPeer, IsWhereItWasWhileNobodyKnows) {
  a_.config.agent.find_peer = [](const NodeId&) { return answer({}, "nobody"); };
  EXPECT_EQ(outcome(), "completed");
}

TEST_F(MovedPeer, ThatNobodyEverFoundIsNamed) {
  a_.config.peers["host-b"] = {};
  a_.config.agent.find_peer = [](const NodeId&) { return answer({}, "b.example"); };
  EXPECT_EQ(outcome(), "failed");
  EXPECT_THAT(reason_, AllOf(HasSubstr("host-b"), HasSubstr("host 'b.example' is unknown")));
}

// The journal has the address that host-b had then.
TEST_F(MovedPeer, IsToldOfAHandOverThatIsStillOpen) {
  migration::Entry entry{.vm = vm(), .epoch = Epoch(1), .step = migration::Step::committed, .peer = nobody_};
  entry.partner = NodeId("host-b");
  leave_behind(a_, entry);
  entry.role = migration::Role::destination;
  entry.step = migration::Step::serving;
  entry.peer.clear();
  entry.partner = NodeId("host-a");
  leave_behind(b_, entry);
  name_service_knows(there_);
  b_.start();
  a_.start();
  Client client(a_);
  while (!client.status()["unsettled"].empty()) std::this_thread::yield();
}

}  // namespace
}  // namespace dwcp::node::test
