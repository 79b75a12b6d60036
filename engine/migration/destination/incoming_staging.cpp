#include "engine/migration/destination/incoming_staging.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration maintenance_poll = std::chrono::seconds(1);

// A staged copy would hold up the drain of this host for hours. Its source finds another destination, or waits.
Task<void> watch_maintenance(Agent::State& agent, Agent::State::Coming key) {
  while (agent.awaiting_order.contains(key)) {
    refuse_in_maintenance(agent);
    co_await platform::sleep_for(agent.platform, maintenance_poll);
  }
}

}  // namespace

void refuse_in_maintenance(const Agent::State& agent) {
  const std::string why = agent.config.closed ? agent.config.closed() : "";
  if (is_maintenance_refusal(why)) throw Error(Errc::refused, why);
}

Task<void> listen_while_loading(Agent::State& agent, std::shared_ptr<Arrival> arrival, Agent::State::Coming key,
                                platform::Scope& loading) {
  for (bool is_watching = false;;) {
    const Message message = co_await receive(*arrival->session);
    const auto* schedule = std::get_if<Schedule>(&message);
    if (const auto* end = std::get_if<StreamEnd>(&message); end && arrival->receiver) {
      arrival->receiver->stream_ends(*end);
    } else if (schedule != nullptr && schedule->is_due) {
      agent.check_access(key.from);
      agent.awaiting_order.erase(key);
      Message accept = Accept{};
      co_await send(*arrival->session, std::move(accept));
    } else if (schedule != nullptr || std::holds_alternative<Staged>(message)) {
      // Of an older source, Staged is the only sign.
      if (schedule == nullptr) agent.staged.insert(key);
      agent.awaiting_order.insert(key);
      if (!std::exchange(is_watching, true)) loading.spawn(watch_maintenance(agent, key));
    } else if (std::holds_alternative<Abort>(message)) {
      throw Error(Errc::cancelled, "the source aborted the migration");
    } else {
      throw Error(Errc::protocol_error, std::string(name_of(message)) + " arrived while the guest was being loaded");
    }
  }
}

}  // namespace dwcp::migration
