// A host with an invitation becomes a member, and nothing else.
#include <gmock/gmock.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "agent/membership/admission.hpp"
#include "agent/membership/host_files.hpp"
#include "agent/membership/join_connection.hpp"
#include "agent/native/written_files.hpp"
#include "cli/agent/api_client.hpp"
#include "cli/agent_names.hpp"
#include "engine/api/message.hpp"
#include "tests/unit/cli/agent/sent.hpp"
#include "tests/unit/cli/agent/two_agents.hpp"

namespace dwcp::cli {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;

std::string send_with_token(const platform::Endpoint& at, const security::Invitation& invitation,
                            const std::string& text) {
  platform::native::NativePlatform platform({.lane_threads = false});
  const JoinRequest request = [&](const auto&) { return text; };
  std::string response;
  const auto ask = [&]() -> Task<void> { response = co_await ask_to_join(platform, at, invitation, request); };
  platform.run(ask());
  return response;
}

class Joining : public TwoAgents {
 protected:
  Joining() : invitations_(folder_.path() / "state") {
    const security::Issued own = security::Authority::create("prod", validity_of(1), system_entropy());
    make_folder(authority());
    write_file(authority() / "ca.pem", own.certificate, false);
    write_file(authority() / "ca.key", own.key, true);
    const security::Issued issued = security::Authority::load(own).value().issue(
        security::PeerName("prod", NodeId("host-a")), validity_of(1), system_entropy());
    authorities_ = own.certificate;
    a_.config.agent.cluster = "prod";
    a_.config.agent.credentials = std::make_shared<security::CredentialStore>(
        security::Credentials::load({issued.certificate, issued.key, own.certificate}, today()).value());
    a_.config.agent.tls.invited = [this](std::string_view id) { return invitations_.find(id, today()); };
    a_.config.peers.clear();
    a_.start();
  }
  ~Joining() override { a_.stop(); }

  std::filesystem::path authority() const { return folder_.path() / "authority"; }
  OrderedJson ask(const security::Invitation& invitation, const std::string& method, const std::string& target,
                  const OrderedJson& body = {}) {
    const platform::Endpoint at{asio::ip::address_v4::loopback(), port_a_};
    return OrderedJson::parse(body_of_response(
        send_with_token(at, invitation, api::request_text(method, target, body.is_null() ? "" : body.dump())),
        "host-a"));
  }

  Invitations invitations_;
  std::string authorities_;
};

TEST_F(Joining, GivesACertificateForTheHostsOwnKeyOnce) {
  const security::Invitation invitation = invitations_.add(today());
  const security::SigningRequest asked = security::make_signing_request("host-c", system_entropy());
  const OrderedJson body = {{"node", "host-c"}, {"request", asked.request}};
  const OrderedJson member = ask(invitation, "POST", "/v1/join", body);
  EXPECT_EQ(member["host"], "host-a");
  EXPECT_EQ(member["authorities"], authorities_);
  const auto credentials = security::Credentials::load({member["certificate"], asked.key, authorities_}, today());
  ASSERT_TRUE(credentials) << credentials.error().message();
  EXPECT_EQ((*credentials)->name(), security::PeerName("prod", NodeId("host-c")));
  EXPECT_THAT([&] { ask(invitation, "POST", "/v1/join", body); },
              ThrowsMessage<Error>(HasSubstr("does not know this token")));
}

// Both asked while it was good.
TEST_F(Joining, OfTwoHostsWithOneInvitationOneBecomesAMember) {
  const security::Invitation invitation = invitations_.add(today());
  const api::Admit admit = admission(authority(), invitations_, "prod");
  const auto member = [&](const char* name) {
    return admit({name, security::make_signing_request(name, system_entropy()).request, {}, invitation.id}).certificate;
  };
  EXPECT_THAT(member("host-c"), HasSubstr("BEGIN CERTIFICATE"));
  EXPECT_THAT([&] { member("host-d"); }, ThrowsMessage<Error>(HasSubstr("just been used")));
}

TEST_F(Joining, LetsNobodyLookOrTakeAName) {
  const security::Invitation invitation = invitations_.add(today());
  for (const char* closed : {"/v1/guests", "/v1/cluster", "/metrics"})
    EXPECT_THROW(ask(invitation, "GET", closed), Error) << closed;
  EXPECT_THROW(ask(invitation, "POST", "/v1/migrations", {{"guest", "web-1"}, {"to", "host-b"}}), Error);
  const security::SigningRequest asked = security::make_signing_request("host-a", system_entropy());
  EXPECT_THAT(
      [&] {
        ask(invitation, "POST", "/v1/join", {{"node", "host-a"}, {"request", asked.request}});
      },
      ThrowsMessage<Error>(HasSubstr("has a host 'host-a'")));
  EXPECT_THAT(
      [&] {
        ask(invitation, "POST", "/v1/join", {{"node", "host-c"}, {"request", "none"}});
      },
      ThrowsMessage<Error>(HasSubstr("PEM signing request")));
  EXPECT_TRUE(invitations_.find(invitation.id, today())) << "what failed does not use it up";
}

TEST_F(Joining, StrangersAreNotHeard) {
  EXPECT_THROW(ask(security::make_invitation(system_entropy()), "GET", "/livez"), Error);
  const security::Invitation old = invitations_.add(today() - std::chrono::hours(2));
  EXPECT_THROW(ask(old, "GET", "/livez"), Error);
  EXPECT_FALSE(invitations_.find(old.id, today()));
  security::Invitation guessed = invitations_.add(today());
  guessed.secret[0] ^= std::byte{1};
  EXPECT_THROW(ask(guessed, "GET", "/livez"), Error);
  EXPECT_FALSE(invitations_.find("../../authority/ca.key", today()));
}

TEST_F(Joining, DoesNotWaitForEverForWhoSaysNothing) {
  asio::io_context context;
  const asio::ip::tcp::acceptor silent(context, {asio::ip::address_v4::loopback(), 0});
  const platform::Endpoint at{asio::ip::address_v4::loopback(), silent.local_endpoint().port()};
  EXPECT_THAT([&] { send_with_token(at, invitations_.add(today()), "GET /livez HTTP/1.1\r\n\r\n"); },
              ThrowsMessage<Error>(HasSubstr("no response for 10 s")));
}

TEST_F(Joining, WritesWhatAnAgentStartsWith) {
  const HostFolder folder{folder_.path() / "host-c"};
  const security::Issued own = security::Authority::create("prod", validity_of(1), system_entropy());
  const security::Issued issued = security::Authority::load(own).value().issue(
      security::PeerName("prod", NodeId("host \"c\"")), validity_of(1), system_entropy());
  check_new(folder);
  write_membership(folder, {issued.certificate,
                            issued.key,
                            own.certificate,
                            "10.0.0.3:4700",
                            {{"host-a: b", {"10.0.0.1:4700"}}},
                            folder_.path() / "state"});
  const Settings settings = load_settings(folder.configuration(), {}).value();
  EXPECT_EQ(settings.node.agent.node.text, "host \"c\"");
  EXPECT_EQ(settings.node.agent.cluster, "prod");
  EXPECT_TRUE(settings.node.peers.contains("host-a: b"));
  EXPECT_TRUE(settings.node.discovery);
  EXPECT_THROW(check_new(folder), Error);
  const HostFolder first{folder_.path() / "first"};  // which knows nobody yet
  write_membership(first,
                   {issued.certificate, issued.key, own.certificate, "10.0.0.3:4700", {}, folder_.path() / "state"});
  EXPECT_TRUE(load_settings(first.configuration(), {}).value().node.peers.empty());
}

}  // namespace
}  // namespace dwcp::cli
