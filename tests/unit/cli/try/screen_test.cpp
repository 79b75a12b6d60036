// What dwcp try says of its cluster, word for word.
#include "cli/try/screen.hpp"

#include "tests/unit/cli/own_files.hpp"
#include "tests/unit/cli/try/variable.hpp"

namespace dwcp::cli {
namespace {

TriedCluster two_tried_hosts() {
  TriedCluster cluster;
  cluster.folder = "/t";
  std::uint16_t port = 4000;
  for (const std::string& name : try_host_names(2)) {
    TryHostLayout& host = cluster.layout.hosts.emplace_back();
    host.name = name;
    host.folder = cluster.folder / name;
    host.endpoint = {asio::ip::address_v4::loopback(), ++port};
    host.settings.socket = host.folder / "s";
  }
  cluster.layout.admin = files_in("/t/admin");
  cluster.guests = {{"web-1", "db-1"}, {"web-2"}};
  cluster.links.usual = {BitRate(50'000'000), std::chrono::milliseconds(250), 0};
  cluster.page = "http://127.0.0.1:4003/?token=x";
  return cluster;
}

TEST(TriedScreen, TellsWhatRunsAndWhatToTry) {
  EXPECT_EQ(first_screen(two_tried_hosts(), "./dwcp", {}), R"(
  A cluster on this machine: 2 hosts, 3 modelled guests, links of 50 Mbit/s, 250 ms

  host-a  127.0.0.1:4001   web-1 db-1
  host-b  127.0.0.1:4002   web-2

  Web UI, for one browser: http://127.0.0.1:4003/?token=x

  Try in another terminal:

  ./dwcp status --socket /t/host-a/s
  ./dwcp migrate web-1 --to host-b --socket /t/host-a/s
  ./dwcp status --watch --socket /t/host-b/s

  Or type here: kill host-b crashes its agent; start host-b restarts it.
  Ctrl-C stops the cluster and removes /t.

)");
}

TEST(TriedScreen, OffersNothingThatIsNotThereAndFitsTheTerminal) {
  TriedCluster cluster = two_tried_hosts();
  cluster.page.clear();
  cluster.folder_stays = true;
  cluster.guests = {{}, {"web-2", "cache-2"}};
  EXPECT_EQ(first_screen(cluster, "dwcp", {.width = 36}),
            "\n  A cluster on this machine: 2 hosts, 2 modelled guests, links of 50 Mbit/s, 250 ms\n\n"
            "  host-a  127.0.0.1:4001   \n"
            "  host-b  127.0.0.1:4002   web-2 ca…\n\n"
            "  Try in another terminal:\n\n"
            "  dwcp status --socket /t/host-a/s\n"
            "  dwcp status --watch --socket /t/host-b/s\n\n"
            "  Or type here: kill host-b crashes its agent; start host-b restarts it.\n"
            "  Ctrl-C stops the cluster; /t is kept, with logs and journals.\n\n");
}

TEST(TriedScreen, ProgramsGetOneLine) {
  TriedCluster cluster = two_tried_hosts();
  cluster.links.usual.loss = 0.125;
  EXPECT_EQ(
      json_of(cluster),
      R"({"folder":"/t","cluster":"try","hosts":[)"
      R"({"name":"host-a","endpoint":"127.0.0.1:4001","socket":"/t/host-a/s","folder":"/t/host-a",)"
      R"("guests":["web-1","db-1"]},)"
      R"({"name":"host-b","endpoint":"127.0.0.1:4002","socket":"/t/host-b/s","folder":"/t/host-b",)"
      R"("guests":["web-2"]}],"page":"http://127.0.0.1:4003/?token=x",)"
      R"("link":{"rate_bps":50000000,"delay_s":0.25,"loss":0.125},)"
      R"("admin":{"certificate":"/t/admin/node.pem","key":"/t/admin/node.key","authorities":"/t/admin/ca.pem"}})");
  cluster.page.clear();
  EXPECT_THAT(json_of(cluster), testing::HasSubstr(R"("page":null)"));
}

class WordForThisProgram : public OwnFiles {
 protected:
  WordForThisProgram() {
    for (const char* folder : {"this", "other", "data", "folder/dwcp"}) std::filesystem::create_directories(at(folder));
    std::filesystem::create_symlink(self, at("this/dwcp"));
    for (const char* file : {"other/dwcp", "data/dwcp"}) std::ofstream(at(file)).close();
    std::filesystem::permissions(at("other/dwcp"), std::filesystem::perms::owner_all);
  }
  ~WordForThisProgram() override { std::filesystem::current_path(before); }
  std::string word(const char* standing_in, const std::optional<std::string>& path) const {
    std::filesystem::current_path(at(standing_in));
    const Variable variable("PATH", path);
    return word_for_this_program();
  }

  const std::filesystem::path before = std::filesystem::current_path();
  const std::string self = std::filesystem::read_symlink("/proc/self/exe").string();
};

TEST_F(WordForThisProgram, IsItsNameWhereTheShellFindsThisOneFirst) {
  EXPECT_EQ(word("", "none:data:this:other"), "dwcp");
  EXPECT_EQ(word("other", named("this")), "dwcp");
  EXPECT_EQ(word("", "other:this"), self);
  EXPECT_EQ(word("", std::nullopt), self);
}

TEST_F(WordForThisProgram, IsTheLauncherInACheckout) {
  EXPECT_EQ(word("other", "none"), "./dwcp");
  EXPECT_EQ(word("data", "none"), self);
  EXPECT_EQ(word("folder", "none"), self);
}

}  // namespace
}  // namespace dwcp::cli
