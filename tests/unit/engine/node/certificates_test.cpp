// Whose certificate moves guests: agents over TLS, row by row of the table in docs/security.md.
#include <gmock/gmock.h>

#include "tests/unit/engine/node/two_nodes.hpp"
#include "tests/unit/engine/security/cluster.hpp"

namespace dwcp::node::test {
namespace {

using migration::GuestState;
using testing::HasSubstr;

class WhoMovesGuests : public TwoNodes {
 protected:
  using Role = security::Role;
  using Certificate = std::shared_ptr<security::CredentialStore>;

  WhoMovesGuests() {
    for (NodeHost* host : {&a_, &b_}) {
      host->config.agent.cluster = "prod";
      host->config.agent.session.connect_timeout = std::chrono::seconds(2);  // who is refused is refused again
    }
  }
  static Certificate issue(const security::test::Cluster& authority, const std::string& node, Role role) {
    const security::Pem pem = authority.pem(node, month_, "prod", role);
    return std::make_shared<security::CredentialStore>(security::Credentials::load(pem, now_).value());
  }
  // What becomes of a guest that `source` offers to `destination`.
  Json offered(Certificate source, Certificate destination) {
    a_.config.agent.credentials = std::move(source);
    b_.config.agent.credentials = std::move(destination);
    b_.start();
    a_.start();
    Client client(a_);
    Json answer = client.ask(migrate());
    EXPECT_TRUE(answer["ok"]) << answer;
    Json report = client.until_ended()["report"];
    client.go_away();
    if (report["outcome"] != "completed") {
      EXPECT_EQ(a_.state(vm()), GuestState::running) << report;
      EXPECT_EQ(b_.state(vm()), GuestState::absent) << report;
    }
    a_.stop();
    b_.stop();
    return report;
  }

  static inline const security::WallTime now_ =
      std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  static inline const security::Validity month_{now_ - std::chrono::hours(24), now_ + std::chrono::hours(24 * 30)};
  const security::test::Cluster cluster_{1, month_}, others_{2, month_};
  const Certificate host_a_ = issue(cluster_, "host-a", Role::host), host_b_ = issue(cluster_, "host-b", Role::host);
};

TEST_F(WhoMovesGuests, NobodyWithoutACertificate) {
  a_.guests().boot(vm());
  const Json plain = offered(nullptr, host_b_);
  EXPECT_EQ(plain["outcome"], "rolled_back") << plain;
  const Json stranger = offered(issue(others_, "host-a", Role::host), host_b_);
  EXPECT_EQ(stranger["outcome"], "rolled_back");
  EXPECT_THAT(stranger["reason"].get<std::string>(), HasSubstr("certificate"));
}

TEST_F(WhoMovesGuests, NeitherWhoCarriesFilesNorAPerson) {
  a_.guests().boot(vm());
  for (const Role role : {Role::transfer, Role::viewer, Role::mover, Role::admin}) {
    const Json offers = offered(issue(cluster_, "host-a", role), host_b_);
    EXPECT_EQ(offers["outcome"], "rolled_back") << security::name_of(role);
    EXPECT_THAT(offers["reason"].get<std::string>(), HasSubstr("refuses our certificate"));
  }
  const Json takes = offered(host_a_, issue(cluster_, "host-b", Role::transfer));
  EXPECT_EQ(takes["outcome"], "rolled_back");
  EXPECT_THAT(takes["reason"].get<std::string>(), HasSubstr("dwcp://prod/transfer/host-b"));
}

TEST_F(WhoMovesGuests, AHostWhereItIsNamed) {
  a_.guests().boot(vm());
  b_.config.agent.offers_from = {NodeId("host-c")};
  const Json unnamed = offered(host_a_, host_b_);
  EXPECT_EQ(unnamed["outcome"], "rolled_back");
  EXPECT_THAT(unnamed["reason"].get<std::string>(), HasSubstr("does not accept guests from node 'host-a'"));
  b_.config.agent.offers_from->insert(NodeId("host-a"));
  const Json named = offered(host_a_, host_b_);
  EXPECT_EQ(named["outcome"], "completed") << named;
}

}  // namespace
}  // namespace dwcp::node::test
