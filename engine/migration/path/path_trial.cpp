// What the path to a node carries, found out by filling it for a moment: for forecasts, where no guest went there yet.
#include "engine/migration/path/path_watch.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration trial_look_every = std::chrono::milliseconds(50);
constexpr Duration trial_least = std::chrono::seconds(1);
constexpr int trial_round_trips = 15;
constexpr Duration trial_connect_patience = std::chrono::seconds(5);

// A destination forgets pages that come before an offer.
Task<void> fill_session(std::shared_ptr<amst::Session> session, bool uses_filler) {
  const Slice blank =
      uses_filler ? platform::filler(session->chunk_size()) : Slice::adopt(ByteVector(session->chunk_size().value));
  const amst::ChunkOptions options{.channel = pages_channel};
  for (;;) {
    std::vector<Slice> payload(1, blank);
    co_await session->send(options, std::move(payload));
  }
}

// Its streams have got going, and fill it.
bool is_shown(const mode::Detector* path, Duration tried) {
  return path && !path->rate_is_least() && tried >= trial_least + trial_round_trips * path->rtt();
}

}  // namespace

Task<void> Agent::try_path(NodeId node, std::vector<platform::Endpoint> at, Duration lasts) {
  const auto state = state_;
  platform::Platform& platform = state->platform;
  const std::optional<NodeId> expected = node;
  const std::shared_ptr<amst::Session> session = co_await platform::with_deadline(
      platform, trial_connect_patience, "reaching node '" + node.text + "'",
      amst::connect(platform, std::move(at), state->self(), state->config.session, expected));
  const auto leave = std::shared_ptr<void>(
      nullptr, [session](void*) { session->abort(Failure(Errc::session_closed, "the path probe finished")); });
  const TimePoint began = platform.now(), end = began + lasts;
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    PathWatch watch(state, session);
    scope.spawn(fill_session(session, platform::uses_filler(platform)));
    while (platform.now() < end && !is_shown(state->paths.find(node), platform.now() - began)) {
      co_await platform::sleep_for(platform, trial_look_every);
      watch.look(true);
    }
    scope.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
}

const NodeId& Agent::node() const { return state_->config.node; }

LinkShares& Agent::link_shares() { return state_->shares; }

SwitchoverTakes Agent::switchover_takes() const {
  return {
      .hypervisors = state_->switchover.expected(), .decision = state_->cluster_takes, .setup = state_->setup_takes};
}

}  // namespace dwcp::migration
