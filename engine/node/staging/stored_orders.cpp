#include "engine/node/staging/stored_orders.hpp"

#include <algorithm>

#include "engine/node/messages/control_request.hpp"
#include "engine/node/staging/time_of_day.hpp"

namespace dwcp::node {
namespace {

using platform::WallTime;

constexpr std::uint64_t unix_seconds_max = std::uint64_t{1} << 40;

std::uint64_t unix_seconds(WallTime time) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(time.time_since_epoch().count(), 1));
}

WallTime from_unix_seconds(std::uint64_t seconds) {
  return WallTime(std::chrono::seconds(std::min(seconds, unix_seconds_max)));
}

// The clock may have been set back since.
Duration time_until(WallTime time, WallTime now) {
  return std::clamp(time - now, std::chrono::seconds(0), staging_horizon);
}

}  // namespace

ByteVector serialize(const std::vector<StoredOrder>& orders) {
  FieldWriter writer;
  for (const StoredOrder& stored : orders) {
    writer.put_text(order_text(stored.order)).put_text(stored.order.uuid).put_text(stored.order.asked_by);
    writer.put(unix_seconds(stored.expires));
    writer.put(stored.switchover_at ? unix_seconds(*stored.switchover_at) : std::uint64_t{0});
  }
  return writer.take();
}

Result<std::vector<StoredOrder>> parse_stored_orders(ByteSpan bytes) {
  std::vector<StoredOrder> orders;
  for (FieldReader reader(bytes); !reader.at_end();) {
    Result<Order> order = parse_order(reader.get_text());
    const std::string uuid(reader.get_text()), asked_by(reader.get_text());
    const auto expires = reader.get<std::uint64_t>(), switchover_at = reader.get<std::uint64_t>();
    if (!reader.ok() || !order || !order->stage)
      return Failure(Errc::storage_failed,
                     std::string("'") + StoredOrder::file + "' in the state directory is damaged");
    StoredOrder& stored = orders.emplace_back(StoredOrder{std::move(*order), from_unix_seconds(expires)});
    stored.order.uuid = uuid;
    stored.order.asked_by = asked_by;
    if (switchover_at != 0) stored.switchover_at = from_unix_seconds(switchover_at);
  }
  return orders;
}

std::optional<Order> resumed_order(const StoredOrder& stored, WallTime now) {
  Order order = stored.order;
  order.stage_limit = time_until(stored.expires, now);
  order.switchover_in.reset();
  if (stored.switchover_at && now - *stored.switchover_at <= switchover_grace)
    order.switchover_in = time_until(*stored.switchover_at, now);
  if (order.switchover_in && !stored.order.switchover_in)
    order.switchover_at = to_text(std::min(*stored.switchover_at, now + staging_horizon));
  if (!order.switchover_in && *order.stage_limit == Duration(0)) return std::nullopt;
  order.stage_limit = std::max<Duration>(*order.stage_limit, std::chrono::seconds(1));
  return order;
}

}  // namespace dwcp::node
