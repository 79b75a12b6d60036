#include "agent/native/addresses.hpp"
#include "cli/agent_names.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

namespace dwcp::cli {
namespace {

TEST(Addresses, LiteralsAreTakenAsTheyAre) {
  const auto found = resolve("10.1.2.3:4700").value();
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(to_string(found[0]), "10.1.2.3:4700");
  EXPECT_EQ(to_string(resolve("[::1]:80").value()[0]), "[::1]:80");
}

TEST(Addresses, LocalhostIsKnownEverywhere) {
  const auto found = resolve("localhost:4700");
  ASSERT_TRUE(found) << found.error().message();
  EXPECT_FALSE(found->empty());
  for (const auto& endpoint : *found) {
    EXPECT_TRUE(endpoint.address.is_loopback());
    EXPECT_EQ(endpoint.port, 4700);
  }
}

TEST(Addresses, WhatIsNoneIsNamed) {
  for (const char* text : {"localhost", "10.0.0.1", ":80", "host:", "host:99999", "host:8x", "::1:80", "a b:80"}) {
    const auto found = resolve(text);
    ASSERT_FALSE(found) << text;
    EXPECT_EQ(found.error().code, make_error_code(Errc::bad_value)) << text;
    EXPECT_NE(found.error().detail.find(std::string(text).substr(0, 1)), std::string::npos);
  }
}

TEST(Addresses, AnUnknownNameIsNotFound) {
  const auto found = resolve("no-such-host.invalid:80");
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, make_error_code(Errc::not_found));
  EXPECT_NE(found.error().detail.find("no-such-host.invalid"), std::string::npos);
}

TEST(Addresses, OfSeveralTheFirstThatAnswersIsTaken) {
  using Tcp = boost::asio::ip::tcp;
  boost::asio::io_context context;
  const Tcp::endpoint anywhere(boost::asio::ip::address_v4::loopback(), 0);
  Tcp::acceptor open(context, anywhere), also_open(context, anywhere);
  const Tcp::socket closed(context, anywhere), also_closed(context, anywhere);
  const auto at = [](const auto& socket) {
    return platform::Endpoint{socket.local_endpoint().address(), socket.local_endpoint().port()};
  };
  EXPECT_EQ(first_that_answers({at(closed), at(open), at(also_open)}).port, at(open).port);
  EXPECT_EQ(first_that_answers({at(closed), at(also_closed)}).port, at(closed).port);

  // Where there is no choice, the peer is spared a connection that says nothing.
  EXPECT_EQ(first_that_answers({at(also_open)}).port, at(also_open).port);
  also_open.non_blocking(true);
  ErrorCode nobody;
  also_open.accept(nobody);
  EXPECT_EQ(nobody, ErrorCode(boost::asio::error::would_block));
}

}  // namespace
}  // namespace dwcp::cli
