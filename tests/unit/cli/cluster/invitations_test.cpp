// Invitations: how long they last, how many there may be, and what one is good for.
#include "agent/membership/invitations.hpp"

#include "agent/membership/admission.hpp"
#include "agent/membership/host_files.hpp"
#include "agent/native/written_files.hpp"
#include "cli/agent_names.hpp"
#include "tests/unit/cli/own_files.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;

class Invited : public OwnFiles {
 protected:
  std::ptrdiff_t files() const {
    return std::distance(std::filesystem::directory_iterator(at("state/invitations")), {});
  }

  const security::WallTime noon{1'800'000'000s};
  const Invitations invitations{at("state")};
};

TEST_F(Invited, ForAnHourAndNoLonger) {
  const security::Invitation made = invitations.add(noon);
  EXPECT_EQ(invitations.find(made.id, noon), made.secret);
  EXPECT_EQ(invitations.find(made.id, noon + 1h - 1s), made.secret);
  EXPECT_FALSE(invitations.find(made.id, noon + 1h));
}

TEST_F(Invited, OnceAndEachByItself) {
  const security::Invitation first = invitations.add(noon), second = invitations.add(noon);
  EXPECT_NE(first.secret, second.secret);
  EXPECT_TRUE(invitations.use_up(first.id));
  EXPECT_FALSE(invitations.use_up(first.id));
  EXPECT_FALSE(invitations.find(first.id, noon));
  EXPECT_EQ(invitations.find(second.id, noon), second.secret);
}

TEST_F(Invited, ByFilesThatOthersCannotRead) {
  const security::Invitation made = invitations.add(noon);
  EXPECT_EQ(mode_of(at("state/invitations")), 0700U);
  EXPECT_EQ(mode_of(at("state/invitations") / made.id), 0600U);
  EXPECT_EQ(content_of(at("state/invitations") / made.id), "1800003600 " + security::to_token(made) + "\n");
}

TEST_F(Invited, AHundredAtMostAndThoseThatEndedMakeRoom) {
  invitations.add(noon - 1s);
  for (int i = 1; i < 100; ++i) invitations.add(noon);
  EXPECT_EQ(thrown_by([&] { invitations.add(noon + 1h - 2s); }),
            "out of budget: 100 invitations are open, which is the maximum; each ends when it expires, or when its "
            "file in " +
                named("state/invitations") + " is removed");
  EXPECT_EQ(files(), 100);
  invitations.add(noon + 1h - 1s);
  EXPECT_EQ(files(), 100);
  invitations.add(noon + 1h);
  EXPECT_EQ(files(), 2);
}

TEST_F(Invited, NotByAFileThatIsDamaged) {
  const security::Invitation made = invitations.add(noon);
  for (const char* text : {"1800003600 dwcp1-short\n", "1800003600\n", ""}) {
    std::ofstream(at("state/invitations") / made.id) << text;
    EXPECT_FALSE(invitations.find(made.id, noon)) << text;
  }
  invitations.add(noon);
  EXPECT_EQ(files(), 1);
}

TEST_F(Invited, OnlyByNamesOfSixteenLettersAndDigitsOfTokens) {
  const security::Invitation made = invitations.add(noon);
  const auto is_taken = [&](const std::string& id) {
    std::filesystem::copy_file(at("state/invitations") / made.id, at("state/invitations") / id);
    const bool found = invitations.find(id, noon).has_value();
    EXPECT_EQ(invitations.use_up(id), found) << id;
    return found;
  };
  EXPECT_TRUE(is_taken("az27az27az27az27"));
  for (const char* id : {"az27az27az27az2", "az27az27az27az27a", "../7az27az27az27"}) EXPECT_FALSE(is_taken(id)) << id;
  for (const char last : std::string("`{18A")) EXPECT_FALSE(is_taken(std::string("az27az27az27az2") + last)) << last;
}

TEST_F(Invited, HostsAreLetInOnlyWhereTheWholeAuthorityIs) {
  const security::Issued own = security::Authority::create("prod", validity_of(1000), system_entropy());
  const security::Invitation made = invitations.add(noon);
  const api::Admit admit = admission(at(""), invitations, "prod");
  const api::Newcomer who{"b", security::make_signing_request("b", system_entropy()).request, {"b.example"}, made.id};
  const std::string refusal = "not enabled: this host has no CA key in " + named("") +
                              " (security.authority); join through the host where 'dwcp cluster init' ran";
  write_file(at("ca.key"), own.key, true);
  EXPECT_EQ(thrown_by([&] { admit(who); }), refusal);
  write_file(at("ca.pem"), own.certificate, false);
  std::filesystem::remove(at("ca.key"));
  EXPECT_EQ(thrown_by([&] { admit(who); }), refusal);

  write_file(at("ca.key"), own.key, true);
  const auto facts = security::describe(admit(who).certificate).value();
  EXPECT_EQ(facts.name, "dwcp://prod/host/b");
  EXPECT_THAT(facts.addresses, testing::ElementsAre("b.example"));
  EXPECT_EQ(std::chrono::round<std::chrono::hours>(facts.valid_until - facts.valid_from).count(), 365 * 24 + 1);
  EXPECT_EQ(files(), 0);
}

using MembersFiles = OwnFiles;

TEST_F(MembersFiles, NameEveryAddressOfEveryPeer) {
  write_membership({at("etc")}, {"certificate",
                                 "key",
                                 "authorities",
                                 "10.0.0.3:4700",
                                 {{"a", {"10.0.0.1:4700", "10.0.1.1:4700"}}, {"b", {"10.0.0.2:4700"}}},
                                 at("state")});
  EXPECT_THAT(content_of(at("etc/agent.yaml")),
              testing::HasSubstr("\npeers:\n  \"a\": [\"10.0.0.1:4700\", \"10.0.1.1:4700\"]\n"
                                 "  \"b\": [\"10.0.0.2:4700\"]\nstate: "));
  for (const auto& [name, text, mode] :
       {std::tuple{"node.pem", "certificate", 0644U}, {"node.key", "key", 0600U}, {"ca.pem", "authorities", 0644U}}) {
    EXPECT_EQ(content_of(at("etc/pki") / name), text);
    EXPECT_EQ(mode_of(at("etc/pki") / name), mode) << name;
  }
}

TEST_F(MembersFiles, AnyOfThemTellsThatAHostWasSetUp) {
  make_folder(at("pki"));
  for (const char* name : {"agent.yaml", "pki/node.pem", "pki/node.key"}) {
    write_file(at(name), "", false);
    EXPECT_EQ(thrown_by([&] { check_new({at("")}); }),
              "already exists: " + named(name) +
                  "; this host has been set up already; move the file away to start again, or use --folder");
    std::filesystem::remove(at(name));
  }
  EXPECT_EQ(thrown_by([&] { check_new({at("")}); }), "nothing");
}

}  // namespace
}  // namespace dwcp::cli
