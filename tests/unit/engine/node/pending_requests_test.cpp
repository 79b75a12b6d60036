#include "engine/node/host/pending_requests.hpp"

#include <gtest/gtest.h>

namespace dwcp::node {
namespace {

ErrorCode verdict_on(const PendingRequests::Ticket& ticket, const Order& order, TimePoint now = {}) {
  try {
    ticket.require_wanted(order, now);
    return {};
  } catch (const Error& error) {
    return error.code();
  }
}

TEST(PendingRequests, ACancellationDropsOnlyEarlierRequestsForThatGuest) {
  PendingRequests requests;
  const VmId web("web");
  const auto first = requests.add(web), second = requests.add(web), other = requests.add(VmId("db"));
  EXPECT_TRUE(requests.cancel(web));
  const auto later = requests.add(web);
  EXPECT_EQ(verdict_on(first, {}), Errc::cancelled);
  EXPECT_EQ(verdict_on(second, {}), Errc::cancelled);
  EXPECT_FALSE(verdict_on(other, {}));
  EXPECT_FALSE(verdict_on(later, {}));
}

TEST(PendingRequests, ARequestThatWasAnsweredIsNotPending) {
  PendingRequests requests;
  requests.add(VmId("web"));
  EXPECT_FALSE(requests.cancel(VmId("web")));
}

TEST(PendingRequests, OnlyARequestWithADeadlineExpires) {
  PendingRequests requests;
  const auto ticket = requests.add(VmId("web"));
  const TimePoint deadline = TimePoint() + std::chrono::seconds(9);
  Order order;
  EXPECT_FALSE(verdict_on(ticket, order, TimePoint::max()));
  order.accept_by = deadline;
  EXPECT_FALSE(verdict_on(ticket, order, deadline));
  EXPECT_EQ(verdict_on(ticket, order, deadline + Duration(1)), Errc::timed_out);
}

}  // namespace
}  // namespace dwcp::node
