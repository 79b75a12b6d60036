#include "engine/node/ha/local_state.hpp"

#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::node {
namespace {

constexpr const char* failover_file = "failover";
constexpr std::uint8_t failover_version = 1;

ByteVector serialize(const FailoverState& state) {
  const auto seconds = [](platform::WallTime time) {
    return static_cast<std::uint64_t>(time.time_since_epoch().count());
  };
  FieldWriter writer;
  writer.put(static_cast<std::uint8_t>(state.watchdog_armed));
  writer.put(seconds(state.unrenewed_since.value_or(platform::WallTime())));
  for (const auto& [uuid, crashes] : state.protected_guests)
    writer.put_text(uuid).put(static_cast<std::uint8_t>(crashes.restarts)).put(seconds(crashes.last_restart));
  return writer.take();
}

FailoverState parse_failover_state(ByteSpan bytes) {
  FieldReader reader(bytes);
  const auto time = [&] { return platform::WallTime(std::chrono::seconds(reader.get<std::uint64_t>())); };
  FailoverState state;
  state.watchdog_armed = reader.get<std::uint8_t>() != 0;
  if (const auto since = time(); since != platform::WallTime()) state.unrenewed_since = since;
  while (reader.ok() && !reader.at_end()) {
    CrashHistory& crashes = state.protected_guests[std::string(reader.get_text())];
    crashes.restarts = reader.get<std::uint8_t>();
    crashes.last_restart = time();
  }
  if (!reader.ok()) throw Error(Errc::storage_failed, "'failover' in the state directory is damaged");
  return state;
}

}  // namespace

Task<void> LocalState::load() {
  try {
    const auto bytes = co_await platform::read_state_file(platform_.storage(), failover_file, failover_version);
    if (bytes) state_ = stored_ = parse_failover_state(*bytes);
  } catch (const Error& error) {
    platform_.record("ha.state_not_loaded", {{"reason", error.detail()}});
  }
}

Task<void> LocalState::run() {
  constexpr Duration retry_interval = std::chrono::seconds(10);
  for (;;) {
    while (state_ == stored_) co_await changed_.wait();
    const FailoverState state = state_;
    try {
      co_await platform::write_state_file(platform_.storage(), failover_file, failover_version, serialize(state));
      stored_ = state;
    } catch (const Error& error) {
      platform_.record("ha.state_not_stored", {{"reason", error.detail()}});
    }
    if (stored_ != state) co_await platform::sleep_for(platform_, retry_interval);
  }
}

}  // namespace dwcp::node
