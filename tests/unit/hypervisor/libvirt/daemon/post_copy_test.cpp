#include "hypervisor/libvirt/daemon/post_copy.hpp"

#include <gtest/gtest.h>

namespace dwcp::libvirt {
namespace {

TEST(PostCopySource, HasDeliveredOnlyWhenQemuHasCompleted) {
  EXPECT_EQ(parse_post_copy_state(R"({"return":{"status":"completed"},"id":"libvirt-9"})"), PostCopyState::delivered);
  EXPECT_EQ(parse_post_copy_state(R"({"return":{"status":"postcopy-active","ram":{"remaining":0}}})"),
            PostCopyState::sending);
  for (const char* reply : {R"({"return":{"status":"postcopy-paused"}})", R"({"return":{"status":"failed"}})",
                            R"({"return":{}})", R"({"return":[1]})", R"({"error":{"desc":"completed"}})", "{", ""})
    EXPECT_EQ(parse_post_copy_state(reply), PostCopyState::other) << reply;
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
