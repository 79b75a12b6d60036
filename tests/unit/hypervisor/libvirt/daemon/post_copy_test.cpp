#include "hypervisor/libvirt/daemon/post_copy.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "tests/paths.hpp"

namespace dwcp::libvirt {
namespace {

TEST(PostCopySource, HasDeliveredOnlyWhenQemuHasCompleted) {
  const auto replies = nlohmann::json::parse(
      std::ifstream(source_path("tests/unit/hypervisor/libvirt/captured/post_copy_replies.json")));
  const auto state = [&replies](const char* first, const char* then) {
    return parse_post_copy_state(replies.at(first).at("query-migrate").dump(),
                                 replies.at(then).at("query-status").dump());
  };
  EXPECT_EQ(state("completed", "completed"), PostCopyState::delivered);
  EXPECT_EQ(state("postcopy-active", "completed"), PostCopyState::sending);
  EXPECT_EQ(state("completed", "postcopy-active"), PostCopyState::sending);
  EXPECT_EQ(state("paused after arriving", "paused after arriving"), PostCopyState::other);
  const std::string migrated = replies.at("completed").at("query-status").dump();
  for (const char* reply : {R"({"return":{"status":"postcopy-paused"}})", R"({"return":{"status":"failed"}})",
                            R"({"return":{}})", R"({"return":[1]})", R"({"error":{"desc":"completed"}})", "{", ""})
    EXPECT_EQ(parse_post_copy_state(reply, migrated), PostCopyState::other) << reply;
}

TEST(PostCopySource, AGuestOutsidePostCopyIsKept) {
  const Connection connection = open_connection("test:///default");
  const VmId vm("test");
  ASSERT_EQ(virDomainSuspend(must_find(connection.get(), vm).get()), 0);
  EXPECT_EQ(remove_if_delivered(connection.get(), vm), PostCopyState::other);
  EXPECT_EQ(virDomainResume(must_find(connection.get(), vm).get()), 0);
}

}  // namespace
}  // namespace dwcp::libvirt
