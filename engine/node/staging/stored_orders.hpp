// The staged migrations that an agent starts again after a restart. Pure.
//
//   state file "staged-migrations", version 1; for each migration:
//   request (text, as order_text()), UUID (text), requester (text), expiry i64, switchover i64 (Unix seconds; 0: none)
//   A scheduled request has `switchover_in_s` if it was scheduled by a delay. Without it, the time is a time of day.
#pragma once

#include "engine/node/state/job.hpp"

namespace dwcp::node {

struct StoredOrder {
  static constexpr const char* file = "staged-migrations";
  static constexpr std::uint8_t version = 1;

  Order order;
  platform::WallTime expires{};
  std::optional<platform::WallTime> switchover_at = {};
};

ByteVector serialize(const std::vector<StoredOrder>& orders);
// Errors: storage_failed.
Result<std::vector<StoredOrder>> parse_stored_orders(ByteSpan bytes);

// The request with the time that is left at `now`; none if it has expired. A switchover that was missed by more than
// five minutes is dropped, so that no guest moves long after its window.
std::optional<Order> resumed_order(const StoredOrder& stored, platform::WallTime now);

}  // namespace dwcp::node
