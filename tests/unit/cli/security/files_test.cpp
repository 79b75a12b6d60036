// Files of keys and certificates: how they are written, which are taken, and what is said of the others.
#include <sys/stat.h>

#include "agent/credentials/credential_loader.hpp"
#include "agent/credentials/voter_secret.hpp"
#include "agent/native/written_files.hpp"
#include "cli/agent_names.hpp"
#include "tests/unit/cli/own_files.hpp"

namespace dwcp::cli {
namespace {

class KeyFiles : public OwnFiles {
 protected:
  CredentialFiles issued(security::Role role) const {
    const security::Issued own = security::Authority::create("prod", validity_of(1), system_entropy());
    const security::Issued node = security::Authority::load(own).value().issue(security::PeerName("prod", NodeId("a")),
                                                                               validity_of(1), system_entropy(), role);
    write_file(at("node.pem"), node.certificate, false);
    write_file(at("node.key"), node.key, true);
    write_file(at("ca.pem"), own.certificate, false);
    return files_in(at(""));
  }
};

TEST_F(KeyFiles, HaveTheirModesWhateverTheMaskIsAndLeaveItAlone) {
  const mode_t before = ::umask(027);
  write_file(at("secret"), "1", true);
  write_file(at("public"), "2", false);
  EXPECT_EQ(::umask(before), 027U);
  EXPECT_EQ(mode_of(at("secret")), 0600U);
  EXPECT_EQ(mode_of(at("public")), 0644U);
}

TEST_F(KeyFiles, InheritNothingOfAnAttemptThatWasCutOff) {
  write_file(at("key.new"), "half of an older one", false);
  write_file(at("key"), "whole", true);
  EXPECT_EQ(content_of(at("key")), "whole");
  EXPECT_EQ(mode_of(at("key")), 0600U);
  EXPECT_FALSE(std::filesystem::exists(at("key.new")));
}

TEST_F(KeyFiles, ThatCannotBeWrittenAreNamed) {
  EXPECT_EQ(thrown_by([&] { write_file(at("none/key"), "", true); }),
            "storage failed: " + named("none/key") + " cannot be written: No such file or directory");
  make_folder(at("folder"));
  EXPECT_EQ(thrown_by([&] { write_file(at("folder"), "", true); }),
            "storage failed: " + named("folder") + " cannot be written: Is a directory");
  write_file(at("file"), "", false);
  EXPECT_EQ(thrown_by([&] { make_folder(at("file/below")); }),
            "storage failed: " + named("file/below") + ": Not a directory");
  EXPECT_EQ(thrown_by([&] { make_folder(""); }), "nothing");
}

TEST_F(KeyFiles, AreValidFromAnHourAgoForClocksThatAreBehind) {
  const security::WallTime before = today();
  const security::Validity validity = validity_of(3);
  const security::WallTime after = today();
  for (const auto now : {validity.from + std::chrono::hours(1), validity.until - std::chrono::days(3)}) {
    EXPECT_TRUE(before <= now);
    EXPECT_TRUE(now <= after);
  }
}

TEST_F(KeyFiles, AreReadUpToAMebibyte) {
  write_file(at("long"), std::string(1 << 20, 'x'), false);
  EXPECT_EQ(read_text(at("long")).value().size(), 1U << 20);
  std::ofstream(at("long"), std::ios::app) << 'x';
  EXPECT_THAT(failure_in(read_text(at("long"))),
              testing::AllOf(testing::StartsWith("bad value: " + named("long") + " has 1"),
                             testing::EndsWith(" MiB; too large for a certificate")));
  // The kernel says that it is empty, and then has something to tell.
  EXPECT_EQ(failure_in(read_text("/proc/self/stat")), "storage failed: /proc/self/stat cannot be read");
}

TEST_F(KeyFiles, TheOneThatIsMissingIsNamed) {
  for (const char* name : {"node.pem", "node.key", "ca.pem"}) {
    const CredentialFiles files = issued(security::Role::host);
    std::filesystem::remove(at(name));
    EXPECT_EQ(failure_in(load(files, today())),
              "not found: " + named(name) +
                  ": No such file or directory; create certificates with dwcp pki, or enable plain text explicitly");
  }
}

TEST_F(KeyFiles, AKeyMayBeOpenToAGroupAndNotToEverybody) {
  const CredentialFiles files = issued(security::Role::host);
  ::chmod(files.key.c_str(), 0660);
  EXPECT_EQ(failure_in(load(files, today())), "nothing");
  for (const mode_t mode : {0604U, 0602U, 0601U}) {
    ::chmod(files.key.c_str(), mode);
    EXPECT_EQ(failure_in(load(files, today())),
              "bad configuration: " + named("node.key") + " is accessible to all users; run chmod 600 on it");
  }
}

TEST_F(KeyFiles, OfAnAgentAreAHostsAndValid) {
  using security::Role;
  EXPECT_EQ(failure_in(load(issued(Role::unsaid), today())), "nothing");
  for (const Role role : {Role::transfer, Role::viewer, Role::mover, Role::admin})
    EXPECT_EQ(failure_in(load(issued(role), today())),
              "bad configuration: " + named("node.pem") + ": the certificate dwcp://prod/" +
                  std::string(security::name_of(role)) +
                  "/a is not a host certificate; create one with dwcp pki issue --role host");
  EXPECT_THAT(failure_in(load(issued(Role::host), today() + std::chrono::days(2))),
              testing::StartsWith("bad configuration: " + named("node.pem") + ": "));
}

using VotersKey = OwnFiles;

TEST_F(VotersKey, IsMadeOnceForEachHostAndKeptClosed) {
  EXPECT_FALSE(read_voter_secret(at("a")).value());
  const acp::VoterSecret made = keep_voter_secret(at("a"));
  EXPECT_EQ(content_of(at("a/voter.key")), acp::to_text(made) + "\n");
  EXPECT_EQ(mode_of(at("a/voter.key")), 0600U);
  EXPECT_EQ(keep_voter_secret(at("a")), made);
  EXPECT_NE(keep_voter_secret(at("b")), made);
}

// A second key would let the host vote a second time.
TEST_F(VotersKey, ThatCannotBeReadIsNotReplaced) {
  const auto kept = [&] { return thrown_by([&] { keep_voter_secret(at("")); }); };
  const std::string file = "'" + named("voter.key") + "'";
  write_file(at("voter.key"), "damaged\n", true);
  EXPECT_EQ(kept(),
            "bad value: " + file + " is not a voter key; remove it and run 'dwcp cluster key' to create a new one");
  write_file(at("voter.key"), "", true);
  EXPECT_EQ(kept(), "storage failed: " + file + " cannot be read; run this as the agent's user");
  std::filesystem::remove(at("voter.key"));
  std::filesystem::create_symlink("voter.key", at("voter.key"));  // not even whether it is there can be told
  EXPECT_EQ(kept(), "storage failed: " + file + " cannot be read; run this as the agent's user");
}

}  // namespace
}  // namespace dwcp::cli
