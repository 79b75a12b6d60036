// Runs the host's indexer while it has a path on which disk lookups pay.
#include "engine/migration/path/path_probe.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration first_survey_after = std::chrono::seconds(10), survey_interval = std::chrono::minutes(1);
constexpr Duration upkeep_pause = std::chrono::seconds(1), upkeep_probe_timeout = std::chrono::seconds(10);
// One peer is probed at a time: the first few after a survey each, and then rarely. A probe that fails does not
// count, and is repeated with exponential backoff.
constexpr std::size_t early_probes = 3;
constexpr Duration later_probe_interval = std::chrono::hours(1);
constexpr BitRate lookups_pay_below(2'400'000'000);

// Finds out whether any path is slow or far. A positive answer lasts until the agent restarts.
class SlowPathSearch {
 public:
  SlowPathSearch(Agent::State& agent, Agent::ListPeers peers) : agent_(agent), peers_(std::move(peers)) {}

  Task<bool> finds_one() {
    const std::vector<Agent::Peer> peers = peers_();
    found_ =
        found_ || std::ranges::any_of(peers, [this](const Agent::Peer& peer) { return is_slow(peer.node, false); });
    platform::Platform& platform = agent_.platform;
    if (found_ || peers.empty() || platform.now() < probe_due_) co_return found_;
    const Agent::Peer& peer = peers[(first_peer_ + probes_++) % peers.size()];
    try {
      co_await platform::with_deadline(platform, upkeep_probe_timeout, "probing a path", probe(peer));
      if (++answers_ >= early_probes) probe_due_ = platform.now() + later_probe_interval;
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      platform.record("path.not_probed", {{"peer", peer.node.text}, {"reason", error.what()}});
      probe_due_ = platform.now() + retry_after_;
      retry_after_ = std::min(2 * retry_after_, later_probe_interval);
    }
    co_return found_;
  }

 private:
  bool is_slow(const NodeId& peer, bool was_filled) const {
    if (const auto mode = agent_.paths.mode(peer); mode && *mode != mode::Mode::datacenter) return true;
    const mode::Detector* path = agent_.paths.find(peer);
    return path != nullptr && !path->insisted() && path->rate() > BitRate(0) && path->rate() < lookups_pay_below &&
           (was_filled || !path->rate_is_least());
  }

  Task<void> probe(const Agent::Peer& peer) {
    const std::optional<NodeId> expected = peer.node;
    const auto session =
        co_await amst::connect(agent_.platform, peer.paths, agent_.self(), agent_.config.session, expected);
    const auto leave = std::shared_ptr<void>(
        nullptr, [session](void*) { session->abort(Failure(Errc::session_closed, "the path probe finished")); });
    const bool was_filled = co_await probe_path(agent_, *session, probe_bytes);
    found_ = session->path().rtt_min >= mode::Detector::near_rtt || is_slow(peer.node, was_filled);
  }

  Agent::State& agent_;
  const Agent::ListPeers peers_;
  const std::size_t first_peer_ = hash64(as_bytes(agent_.config.node.text)) >> 32;  // hosts begin with different ones
  std::size_t probes_ = 0, answers_ = 0;
  Duration retry_after_ = upkeep_probe_timeout;
  TimePoint probe_due_{};
  bool found_ = false;
};

bool is_migrating(const Agent::State& agent) {
  return agent.outgoing.size() > agent.resting.size() || agent.incoming.size() > agent.staged.size();
}

// Ends early when a migration begins, which needs the disks and CPUs, and may take a guest away.
Task<void> index_until(Agent::State& agent, SlowPathSearch& paths, TimePoint end) {
  co_await agent.indexer->survey();
  if (!agent.indexer->has_guests() || is_migrating(agent)) co_return;
  bool has_work = co_await paths.finds_one();
  while (has_work && agent.platform.now() < end && !is_migrating(agent)) has_work = co_await agent.indexer->work();
}

}  // namespace

Task<void> Agent::keep_disk_indexes(ListPeers peers) {
  const auto state = state_;
  platform::Platform& platform = state->platform;
  const EncodingConfig& config = state->config.encoding;
  auto* const host = dynamic_cast<lookup::Indexing*>(&state->hypervisor);
  if (host == nullptr || !config.disk_lookups || config.index_per_second == Bytes(0)) co_return;
  state->indexer = std::make_unique<lookup::Indexer>(platform, *host, config.index_per_second);
  SlowPathSearch paths(*state, std::move(peers));
  std::string last_failure;
  for (TimePoint due = platform.now() + first_survey_after;;) {
    co_await platform::sleep_for(platform, std::max(due - platform.now(), upkeep_pause));
    due = platform.now() + survey_interval;
    try {
      co_await index_until(*state, paths, due);
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      if (std::exchange(last_failure, error.what()) != error.what())
        platform.record("migration.index_failed", {{"reason", last_failure}});
    }
  }
}

lookup::IndexStatus Agent::disk_index(const VmId& vm) const {
  return state_->indexer ? state_->indexer->status(vm) : lookup::IndexStatus();
}

}  // namespace dwcp::migration
