// What a tried cluster is made of before anything runs: its folder, files, guests and links.
#include "cli/try/layout.hpp"

#include "cli/try/folder.hpp"
#include "cli/try/guests.hpp"
#include "cli/try/links.hpp"
#include "tests/unit/cli/own_files.hpp"
#include "tests/unit/cli/try/variable.hpp"

namespace dwcp::cli {
namespace {

using testing::ElementsAre;

using TriedFolder = OwnFiles;

TEST_F(TriedFolder, ThatIsNamedIsClosedToOthersAndStays) {
  std::filesystem::create_directory(at("empty"));
  for (const char* name : {"empty", "new/below"}) {
    {
      const TryFolder folder(at("other/../") / name);
      EXPECT_EQ(folder.path(), at(name));
      EXPECT_TRUE(folder.stays());
    }
    EXPECT_EQ(mode_of(at(name)), 0700U) << name;
  }
}

TEST_F(TriedFolder, OfItsOwnGoesWithAllThatIsInIt) {
  const Variable place("TMPDIR", named(""));
  {
    const TryFolder folder({});
    EXPECT_THAT(folder.path().string(), testing::StartsWith(named("dwcp-try-")));
    EXPECT_FALSE(folder.stays());
    std::ofstream(folder.path() / "log") << "x";
  }
  EXPECT_TRUE(std::filesystem::is_empty(at("")));
}

TEST_F(TriedFolder, ThatCannotBeIsNamed) {
  const auto made = [](const std::filesystem::path& wanted) {
    return thrown_by([&] { const TryFolder folder(wanted); });
  };
  std::ofstream(at("file")).close();
  for (const char* taken : {"file", ""})
    EXPECT_EQ(made(at(taken)), "already exists: directory " + named(taken) +
                                   " is not empty; name a new one, or omit --folder to use a temporary one");
  EXPECT_EQ(made(at("file/below")), "storage failed: directory " + named("file/below") + ": Not a directory");
  const Variable place("TMPDIR", named("none"));
  EXPECT_EQ(made({}), "storage failed: the directory for temporary files (TMPDIR): No such file or directory");
}

TEST_F(TriedFolder, LeavesRoomForTheNamesOfSockets) {
  if (named("").size() > 80) GTEST_SKIP() << "the folder for temporary files is too long itself";
  const std::string longest = named("") + std::string(83 - named("").size(), 'x');
  EXPECT_EQ(TryFolder(longest).path(), longest);
  const std::string refusal =
      " is too long for socket paths; expected at most 83 bytes, such as --folder /tmp/dwcp-try";
  EXPECT_EQ(thrown_by([&] { const TryFolder folder(longest + "x"); }),
            "bad value: directory " + longest + "x" + refusal);
  const Variable place("TMPDIR", longest);
  EXPECT_EQ(thrown_by([&] { const TryFolder folder({}); }),
            "bad value: directory " + longest + "/dwcp-try-XXXXXX" + refusal);
}

class TriedLayout : public OwnFiles {
 protected:
  TriedLayout() {
    for (int i = 0; i < 3; ++i) ports.emplace_back(context);
  }
  std::string address(std::size_t host) const { return to_string(ports[host].endpoint()); }

  asio::io_context context;
  std::vector<HeldPort> ports;
};

TEST_F(TriedLayout, EachHostHasAFileAsJoinWritesIt) {
  const TryLayout layout = lay_out(at(""), ports);
  ASSERT_EQ(layout.hosts.size(), 3U);
  const auto& settings = layout.hosts[1].settings;
  EXPECT_EQ(settings.node.agent.node.text, "host-b");
  EXPECT_EQ(to_string(settings.node.agent.listen.at(0)), address(1));
  ASSERT_THAT(settings.node.peers, ElementsAre(testing::Key("host-a")));
  EXPECT_EQ(to_string(settings.node.peers.at("host-a").at(0)), address(0));
  EXPECT_EQ(settings.state, at("host-b/state"));
  EXPECT_TRUE(settings.node.registry);
  EXPECT_THAT(content_of(at("host-c/agent.yaml")), testing::HasSubstr("place: {rack: r2}\n"));
  EXPECT_EQ(layout.hosts[2].settings.socket, at("host-c/control.sock"));
}

TEST_F(TriedLayout, OnlyTheFirstHostBeginsARegistry) {
  lay_out(at(""), ports);
  EXPECT_FALSE(std::filesystem::is_empty(at("host-a/state")));
  EXPECT_TRUE(std::filesystem::is_empty(at("host-b/state")));
  EXPECT_TRUE(std::filesystem::is_empty(at("host-c/state")));
}

TEST_F(TriedLayout, CertificatesSayWhoTheirsIsAndWhere) {
  const TryLayout layout = lay_out(at(""), ports);
  const auto admin = security::describe(content_of(layout.admin.certificate)).value();
  EXPECT_EQ(admin.name, "dwcp://try/admin/admin");
  EXPECT_THAT(admin.addresses, ElementsAre());
  EXPECT_EQ(mode_of(layout.admin.key), 0600U);
  const auto host = security::describe(content_of(at("host-c/pki/node.pem"))).value();
  EXPECT_EQ(host.name, "dwcp://try/host/host-c");
  EXPECT_THAT(host.addresses, testing::UnorderedElementsAre("127.0.0.1", "localhost", "host-c"));
  EXPECT_EQ(std::chrono::round<std::chrono::hours>(host.valid_until - host.valid_from).count(), 365 * 24 + 1);
}

TEST_F(TriedLayout, AFileThatCannotBeWrittenIsNamed) {
  std::filesystem::create_directories(at("host-b/agent.yaml"));
  EXPECT_THAT(thrown_by([&] { lay_out(at(""), ports); }),
              testing::StartsWith("already exists: " + named("host-b/agent.yaml")));
}

TEST_F(TriedLayout, APortIsHeldForItsAgentAlone) {
  const asio::ip::tcp::endpoint held(ports[0].endpoint().address, ports[0].endpoint().port);
  EXPECT_EQ(held.address(), asio::ip::address(asio::ip::address_v4::loopback()));
  EXPECT_THROW(asio::ip::tcp::acceptor(context, held, false), boost::system::system_error);
  EXPECT_NO_THROW(asio::ip::tcp::acceptor(context, held, true));
}

TEST(TriedGuests, EachKindIsOnEachHostBeforeAnyIsThereTwice) {
  EXPECT_THAT(make_try_guests(2, 7, MiB(1)).names,
              ElementsAre(ElementsAre("web-1", "db-1", "cache-1", "app-1", "queue-1", "mail-1", "web-3"),
                          ElementsAre("web-2", "db-2", "cache-2", "app-2", "queue-2", "mail-2", "web-4")));
  EXPECT_THAT(make_try_guests(2, 0, {}).names, ElementsAre(ElementsAre(), ElementsAre()));
}

TEST(TriedGuests, AreAsTheirKindsSayAndEverySecondIsHalfAsLarge) {
  std::vector<std::string> guests;
  for (const auto& [name, blueprint] : make_try_guests(2, 2, {}).catalogue) {
    const model::GuestConfig& guest = blueprint->config();
    std::ostringstream line;
    line << name.text << ": " << to_string(guest.memory) << ", " << guest.vcpus << " vCPUs, " << guest.content.zero
         << " zero, writes " << to_string(guest.dirty.rate) << ", seed " << guest.seed;
    guests.push_back(line.str());
  }
  EXPECT_THAT(guests, ElementsAre("db-1: 2 GiB, 4 vCPUs, 0.05 zero, writes 48 Mbit/s, seed 3",
                                  "db-2: 1 GiB, 4 vCPUs, 0.05 zero, writes 48 Mbit/s, seed 4",
                                  "web-1: 1 GiB, 2 vCPUs, 0.25 zero, writes 8 Mbit/s, seed 1",
                                  "web-2: 512 MiB, 2 vCPUs, 0.25 zero, writes 8 Mbit/s, seed 2"));
  EXPECT_EQ(make_try_guests(2, 1, MiB(8)).catalogue.at(VmId("web-2"))->config().memory, MiB(8));
}

TEST(TriedLinks, TheLaterCountsAndOneBetweenTwoHostsIsTheirsAlone) {
  const TryLinks links =
      parse_links({"1Mbit/s,1ms", "2Mbit/s,2ms", "host-c:host-a=3Mbit/s,3ms"}, try_host_names(3)).value();
  EXPECT_EQ(to_string(links.usual), "2 Mbit/s, 2 ms");
  ASSERT_EQ(links.others.size(), 1U);
  EXPECT_EQ(links.others[0].host, "host-c");
  EXPECT_EQ(links.others[0].other, "host-a");
  EXPECT_EQ(to_string(links.others[0].link), "3 Mbit/s, 3 ms");
}

TEST(TriedLinks, AreBetweenTwoHostsThatThereAre) {
  for (const std::string ends :
       {"host-d:host-a", "host-a:host-d", "host-b:host-b", "host-a", "host-a:", ":host-a", ""}) {
    const auto links = parse_links({ends + "=1Gbit/s,1ms"}, try_host_names(3));
    ASSERT_FALSE(links) << ends;
    EXPECT_EQ(links.error().message(), "bad value: link '" + ends +
                                           "=1Gbit/s,1ms': expected two hosts from host-a to host-c: "
                                           "host-a:host-c=1Gbit/s,1ms");
  }
  EXPECT_FALSE(parse_links({"host-a:host-b=fast"}, try_host_names(3)));
}

}  // namespace
}  // namespace dwcp::cli
