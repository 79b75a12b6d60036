// Each key of a migration reaches its own member, also among those that have the same default.
#include <gtest/gtest.h>

#include "config/document.hpp"
#include "config/table.hpp"
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/link_config.hpp"
#include "engine/migration/policy.hpp"

namespace dwcp::config {
DWCP_TABLE(migration::EncodingConfig);
DWCP_TABLE(migration::LinkConfig);
DWCP_TABLE(migration::Policy);
DWCP_TABLE(migration::UsualPolicy);
}  // namespace dwcp::config

namespace dwcp::migration::test {
namespace {

using namespace std::chrono_literals;

template <class T>
T read_keys(const std::string& yaml) {
  const config::Document document = config::parse_document(yaml, "keys.yaml").value();
  EXPECT_TRUE(problems_of(document, config::table_of<T>().shape()).empty()) << yaml;
  return config::table_of<T>().read(document.root);
}

TEST(MigrationKeys, OfEncodingAndLinks) {
  EXPECT_EQ(read_keys<EncodingConfig>("{memory: 1MiB, delta_cache: 2MiB, match_window: 3MiB, kept_windows: 4MiB, "
                                      "keep_window: 5s, share_windows: true, compress: false, hot_pages: 6MiB}"),
            (EncodingConfig{MiB(1), MiB(2), MiB(3), MiB(4), 5s, true, false, MiB(6)}));
  EXPECT_EQ(read_keys<LinkConfig>("{rate: 2Mbit/s, reserve: 1Mbit/s, to: [b]}"),
            (LinkConfig{BitRate(2'000'000), BitRate(1'000'000), {"b"}}));
}

TEST(MigrationKeys, OfPolicies) {
  const auto policy = read_keys<Policy>(
      "{downtime: 1s, throttle_max: 99, rounds_max: 2, switchover_timeout: 3s, timeout: 4s, within: 5s, priority: 9}");
  EXPECT_EQ((std::vector{policy.downtime_max, policy.switchover_timeout, policy.timeout, policy.within}),
            (std::vector<Duration>{1s, 3s, 4s, 5s}));
  EXPECT_EQ((std::vector{policy.throttle_max, policy.rounds_max, policy.priority}), (std::vector{99u, 2u, 9u}));
  const auto usual = read_keys<UsualPolicy>("{max_downtime: 1s, timeout: 2s, on_timeout: pause, throttle_max: 0}");
  EXPECT_EQ(std::tuple(usual.downtime_max, usual.timeout, usual.on_timeout, usual.throttle_max),
            std::tuple(Duration(1s), Duration(2s), OnTimeout::stop_guest, 0u));
}

TEST(MigrationKeys, WordsMeanWhatTheySay) {
  const auto meaning = [](const char* yaml) {
    const auto policy = read_keys<Policy>(yaml);
    return std::pair(policy.when_not_converging, policy.on_timeout);
  };
  EXPECT_EQ(meaning("{not_converging: stop-guest, on_timeout: cancel}"),
            std::pair(WhenNotConverging::stop_guest, OnTimeout::cancel));
  EXPECT_EQ(meaning("{not_converging: cancel, on_timeout: pause}"),
            std::pair(WhenNotConverging::cancel, OnTimeout::stop_guest));
  EXPECT_EQ(meaning("{not_converging: go-on, on_timeout: post-copy}"),
            std::pair(WhenNotConverging::go_on, OnTimeout::post_copy));
}

}  // namespace
}  // namespace dwcp::migration::test
