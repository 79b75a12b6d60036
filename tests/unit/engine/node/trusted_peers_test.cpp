// Hosts that take guests from some, and send them to some, of their cluster only.
#include <gmock/gmock.h>

#include "tests/unit/engine/node/two_nodes.hpp"

namespace dwcp::node::test {
namespace {

using migration::GuestState;
using testing::AllOf;
using testing::HasSubstr;

class TrustedPeers : public TwoNodes {
 protected:
  Json move_to(const std::string& to) {
    Client client(a_);
    Json request = migrate();
    request["to"] = to;
    Json answer = client.ask(request);
    return answer["ok"] ? client.until_ended()["report"] : answer["error"];
  }
  const std::string address_ = "127.0.0.1:" + std::to_string(port_b_);
};

TEST_F(TrustedPeers, AGuestGoesToNoAddressWhereOnlyNamedPeersAreTrusted) {
  a_.config.named_peers_only = true;
  start();
  const Json refused = move_to(address_);
  EXPECT_EQ(refused["code"], static_cast<int>(Errc::bad_value)) << refused;
  EXPECT_THAT(refused["detail"].get<std::string>(),
              AllOf(HasSubstr("'" + address_ + "' is an address"), HasSubstr("security.named_peers_only"),
                    HasSubstr("peers: host-b")));
  EXPECT_EQ(a_.state(vm()), GuestState::running);
  EXPECT_EQ(move_to("host-b")["outcome"], "completed");
}

TEST_F(TrustedPeers, AnAddressDoesWhereNothingElseIsSaid) {
  start();
  EXPECT_EQ(move_to(address_)["outcome"], "completed");
}

TEST_F(TrustedPeers, AGuestIsTakenFromWhomTheFileNames) {
  b_.config.agent.offers_from = {NodeId("host-c")};
  start();
  const Json refused = move_to("host-b");
  EXPECT_EQ(refused["outcome"], "rolled_back");
  EXPECT_THAT(
      refused["reason"].get<std::string>(),
      AllOf(HasSubstr("node 'host-b' does not accept guests from node 'host-a'"), HasSubstr("security.offers_from")));
  EXPECT_EQ(a_.state(vm()), GuestState::running);
  EXPECT_EQ(b_.state(vm()), GuestState::absent);
  b_.stop();
  b_.config.agent.offers_from->insert(NodeId("host-a"));
  b_.start();
  EXPECT_EQ(move_to("host-b")["outcome"], "completed");
}

}  // namespace
}  // namespace dwcp::node::test
