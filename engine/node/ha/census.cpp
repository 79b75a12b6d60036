#include "engine/node/ha/census.hpp"

#include "engine/node/state/others.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {
namespace {

constexpr Duration census_retry = std::chrono::milliseconds(120), census_timeout = std::chrono::seconds(5);

// Agents answer from a cache, and a request makes them refresh it. Returns null if the list is old or incomplete.
Task<ClusterStatePtr> fresh_state(platform::Platform& platform, Others& others, std::string host) {
  const TimePoint began = platform.now();
  while (platform.now() - began < census_timeout) {
    const TimePoint sent = platform.now();
    ClusterStatePtr state = co_await others.part_of(host, nullptr);
    if (state->hosts->empty()) break;
    const ClusterHost& own = state->hosts->front();
    if (!own.known || !own.figures || !own.text.empty()) break;
    if (own.figures->guests > state->guests->size() + own.figures->incoming) break;
    if (sent - (platform.now() - *own.known) >= began) co_return state;
    co_await platform::sleep_for(platform, census_retry);
  }
  co_return nullptr;
}

Task<void> count_host(platform::Platform& platform, Others& others, std::string host, Census& census) {
  ClusterStatePtr state;
  try {
    state = co_await fresh_state(platform, others, host);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
  }
  if (!state) co_return;
  census.answered.emplace(host);
  for (const ClusterGuest& guest : *state->guests) {
    census.defined.insert(guest.uuid);
    if (guest.state != Running::off && guest.duplicates.empty())
      census.copies[guest.uuid].push_back({NodeId(host), guest.state == Running::running});
  }
}

}  // namespace

Task<Census> take_census(platform::Platform& platform, Others& others, std::vector<std::string> hosts) {
  for (;;) {
    Census census;
    std::function<Task<void>(platform::Scope&)> ask_all = [&](platform::Scope& scope) -> Task<void> {
      for (const std::string& host : hosts) scope.spawn(count_host(platform, others, host, census));
      co_return;
    };
    co_await platform::in_scope(platform, std::move(ask_all));
    // The answers have aged while the silent hosts timed out, so the others are asked again.
    const auto is_silent = [&](const std::string& host) { return !census.answered.contains(NodeId(host)); };
    if (std::erase_if(hosts, is_silent) == 0) co_return census;
  }
}

}  // namespace dwcp::node
