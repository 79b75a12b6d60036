// What a running agent says of its certificate, and when.
#include "agent/credentials/credential_watch.hpp"

#include "agent/native/written_files.hpp"
#include "cli/agent_names.hpp"
#include "tests/unit/cli/own_files.hpp"
#include "tests/unit/cli/stepped_platform.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

class CredentialWatch : public OwnFiles {
 protected:
  static security::Validity lasting(std::chrono::seconds time) {
    return {SteppedPlatform::began - 1h, SteppedPlatform::began + time};
  }
  void issue(const char* node, std::chrono::seconds time, security::Role role = security::Role::host) {
    const security::Issued made = security::Authority::load(own).value().issue(
        security::PeerName("prod", NodeId(node)), {lasting(time).from - issued_ago, lasting(time).until},
        system_entropy(), role);
    write(files.certificate, made.certificate);
    write(files.key, made.key);
    write(files.authorities, own.certificate);
  }
  // File systems may give one time to what is written in quick succession.
  void write(const std::filesystem::path& file, const std::string& text) {
    write_file(file, text, true);
    std::filesystem::last_write_time(file, written += 1s);
  }
  void watch(Duration time, const std::map<Duration, std::function<void()>>& changes = {}) {
    store = std::make_shared<security::CredentialStore>(load(files, SteppedPlatform::began).value());
    host.goes_on = [&] {
      if (const auto change = changes.find(host.passed); change != changes.end()) change->second();
      return host.passed <= time;
    };
    EXPECT_THROW(host.run(watch_credentials(host, files, store)), boost::system::system_error);
  }
  void note(const platform::Record& record) {
    std::ostringstream line;
    line << host.passed / 1s << " s " << record.name;
    for (const platform::Field& field : record.fields)
      std::visit([&](const auto& value) { line << ' ' << field.key << '=' << value; }, field.value);
    said.push_back(line.str());
  }

  const security::Issued own = security::Authority::create("prod", lasting(1000 * 24h), system_entropy());
  const CredentialFiles files = files_in(at(""));
  std::filesystem::file_time_type written = std::filesystem::file_time_type::clock::now();
  std::chrono::seconds issued_ago{0};
  std::vector<std::string> said;
  SteppedPlatform host{[this](const platform::Record& record) { note(record); }};
  std::shared_ptr<security::CredentialStore> store;
};

TEST_F(CredentialWatch, WarnsInTheLastFifthOfTheLifetimeOnceADay) {
  issued_ago = 28 * 24h - 20s;
  issue("a", 7 * 24h + 20s);
  watch(25h);
  EXPECT_THAT(said, ElementsAre("30 s security.expires hours_left=167", "86440 s security.expires hours_left=143"));
}

TEST_F(CredentialWatch, WarnsAtOnceOfOneThatIsAboutToEnd) {
  issued_ago = 24h;
  issue("a", 5h);
  watch(1min);
  EXPECT_THAT(said, ElementsAre("0 s security.expires hours_left=5"));
}

TEST_F(CredentialWatch, DoesNotWarnOfANewShortLivedOne) {
  issue("a", 5h);
  watch(1min);
  EXPECT_THAT(said, testing::IsEmpty());
}

TEST_F(CredentialWatch, SaysOnceThatARoleIsMissing) {
  issue("a", 30 * 24h, security::Role::unsaid);
  watch(1min);
  EXPECT_THAT(said, ElementsAre("0 s security.no_role advice=the certificate dwcp://prod/a has no role, so it has a "
                                "host's permissions everywhere; 'dwcp pki issue --role host a --replace' "
                                "issues a restricted one"));
}

TEST_F(CredentialWatch, TakesANewOneAndTellsHowLongItLasts) {
  issue("a", 30 * 24h);
  watch(1min, {{20s, [&] { issue("a", 90 * 24h); }}});
  EXPECT_THAT(said, ElementsAre("20 s security.renewed days_left=89"));
  EXPECT_TRUE(store->current()->valid_until() == lasting(90 * 24h).until);
}

TEST_F(CredentialWatch, KeepsItsOwnAndSaysOnceWhatIsWrongWithAnother) {
  issue("a", 30 * 24h);
  watch(1min, {{10s, [&] { issue("b", 90 * 24h); }}, {40s, [&] { std::filesystem::remove(files.key); }}});
  EXPECT_THAT(said,
              ElementsAre("10 s security.not_renewed reason=bad configuration: the certificate belongs to "
                          "dwcp://prod/b, but this node is dwcp://prod/a",
                          testing::StartsWith("40 s security.not_renewed reason=not found: " + named("node.key"))));
  EXPECT_TRUE(store->current()->valid_until() == lasting(30 * 24h).until);
}

}  // namespace
}  // namespace dwcp::cli
