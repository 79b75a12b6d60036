#include "engine/security/peer_name.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "engine/security/role.hpp"

namespace dwcp::security {
namespace {

using testing::HasSubstr;

TEST(PeerName, GoesThroughItsUri) {
  EXPECT_EQ(to_uri({"prod", NodeId("host-a.example")}), "dwcp://prod/host-a.example");
  EXPECT_EQ(to_uri({"a b", NodeId("x/y,%")}), "dwcp://a%20b/x%2Fy%2C%25");
  for (const std::string& part : {std::string("prod"), std::string("a b/c,d%\x01\xff"), std::string(255, 'n')}) {
    const PeerName name(part, NodeId(part));
    EXPECT_EQ(parse_uri(to_uri(name)).value(), name);
  }
}

TEST(PeerName, MaySayWhatItIsFor) {
  const PeerName name("a b", NodeId("x/y"));
  EXPECT_EQ(to_uri(name, Role::host), "dwcp://a%20b/host/x%2Fy");
  EXPECT_EQ(role_in("dwcp://prod/host"), Role::unsaid) << "a node may be named as a role is";
  EXPECT_EQ(role_in("dwcp://host/b"), Role::unsaid);
  EXPECT_EQ(role_in("host"), Role::unsaid);
  EXPECT_EQ(role_in("dwcp://prod/operator/ann"), Role::mover);
  for (const Role role : {Role::unsaid, Role::host, Role::transfer, Role::viewer, Role::mover, Role::admin}) {
    EXPECT_EQ(role_in(to_uri(name, role)), role);
    EXPECT_EQ(parse_uri(to_uri(name, role)).value(), name);
  }
}

TEST(PeerName, WhatIsNoneIsRefused) {
  for (const std::string& uri : {std::string(), std::string("dwcp://"), std::string("dwcp://prod"),
                                 std::string("dwcp://prod/"), std::string("dwcp:///host"), std::string("http://a/b"),
                                 std::string("dwcp://a/b/c"), std::string("dwcp://a/b%2"), std::string("dwcp://a/%zz"),
                                 std::string("dwcp://a/b c"), "dwcp://a/" + std::string(256, 'n')}) {
    const auto name = parse_uri(uri);
    ASSERT_TRUE(name.has_error()) << uri;
    EXPECT_EQ(name.error().code, make_error_code(Errc::bad_value));
    EXPECT_THAT(name.error().detail, HasSubstr("dwcp://CLUSTER/NODE"));
  }
}

}  // namespace
}  // namespace dwcp::security
