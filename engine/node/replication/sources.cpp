#include "engine/node/replication/sources.hpp"

#include "engine/migration/link_shares.hpp"
#include "engine/migration/peer_paths.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using replication::SourceState;

constexpr Duration source_poll_interval = std::chrono::seconds(1), round_backoff_max = std::chrono::seconds(8);
constexpr Duration round_gap = std::chrono::milliseconds(200);  // in which an operator's waiting job gets its turn
constexpr unsigned replication_streams = 4;

}  // namespace

void ReplicationSources::tick(platform::Scope& scope) {
  for (const auto& [guest, policy] : context_.policies().all()) {
    if (policy.stopped || workers_.contains(guest) || !context_.owns(guest) || context_.is_promoting(guest)) continue;
    Worker& worker = workers_[guest] = {{policy.vm, guest}, policy.replica, context_.platform.now()};
    worker.source.must_yield = [this, &worker] {
      return context_.is_migrating(worker.source.vm) || !is_wanted(worker);
    };
    const auto [link, is_new] =
        links_.try_emplace(worker.target, context_.platform, [this, host = worker.target] { return dial(host); });
    if (is_new) scope.spawn(link->second.run());
    scope.spawn(run_worker(worker, link->second));
  }
  for (auto& [guest, worker] : workers_) check_rpo(worker);
  for (auto& [host, link] : links_) share_bandwidth(host, link);
}

bool ReplicationSources::is_wanted(const Worker& worker) {
  const std::string& guest = worker.source.uuid;
  const ReplicationPolicy* policy = context_.policies().active(guest);
  return policy && policy->replica == worker.target && policy->vm == worker.source.vm && context_.owns(guest) &&
         !context_.is_promoting(guest);
}

Task<void> ReplicationSources::run_worker(Worker& worker, replication::Link& link) {
  const std::string guest = worker.source.uuid;
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(run_rounds(worker, link, scope));
    while (is_wanted(worker) || worker.source.has_snapshot)
      co_await platform::sleep_for(context_.platform, source_poll_interval);
    scope.cancel();
  };
  co_await platform::in_scope(context_.platform, std::move(body));
  Failure failure =
      co_await replication::attempt(context_.hypervisor().spool_storage().remove(replication::outgoing_spool(guest)));
  if (context_.owns(guest) && !context_.policies().active(guest) &&
      !context_.node.replication().archives().policies().active(guest))
    failure = co_await replication::attempt(context_.hypervisor().stop_tracking(worker.source.vm));
  context_.report(worker.source.vm, worker.source.status.problem, failure.detail);
  workers_.erase(guest);
}

// Data is oldest just before a round commits, at the interval plus the round's duration. Each gets half of the RPO.
Task<void> ReplicationSources::run_rounds(Worker& worker, replication::Link& link, const platform::Scope& scope) {
  platform::Platform& platform = context_.platform;
  replication::SourceStatus& status = worker.source.status;
  for (Duration backoff = source_poll_interval; !scope.cancelled();) {
    const TimePoint began = platform.now();
    const Failure failure = co_await replication::attempt(run_round(worker, link));
    if (!is_wanted(worker) || failure.code == Errc::ownership_conflict) {
      status.state = SourceState::paused;
      status.problem = failure.detail;
    } else {
      if (failure.code) status.state = SourceState::failing;
      context_.report(worker.source.vm, status.problem, failure.detail);
    }
    backoff = status.state == SourceState::failing ? std::min(backoff * 2, round_backoff_max) : source_poll_interval;
    if (status.state != SourceState::replicating) co_await platform::sleep_for(platform, backoff);
    if (status.state != SourceState::replicating) continue;
    co_await platform::sleep_for(platform, round_gap);
    while (is_wanted(worker) && !worker.source.verification) {
      const Duration left = began + context_.policy(worker.source.uuid).settings.rpo / 2 - platform.now();
      if (left <= Duration(0)) break;
      co_await platform::sleep_for(platform, std::min(left, source_poll_interval));
    }
  }
}

Task<void> ReplicationSources::run_round(Worker& worker, replication::Link& link) {
  replication::Source& source = worker.source;
  const migration::GuestInfo info = co_await context_.node.hypervisor().find(source.vm);
  if (source.must_yield() || info.owes_pages) throw Error(Errc::ownership_conflict, "a migration is in progress");
  if (info.uuid != source.uuid)
    throw Error(Errc::not_found,
                "guest '" + source.vm.text +
                    "' is not defined on its host; if it was renamed, replicate it under its new name");
  if (info.state == migration::GuestState::absent) {
    source.status.state = SourceState::guest_off;
    co_return;
  }
  if (context_.registry.restarts().is_quarantined(source.uuid))
    throw Error(Errc::refused, "this host has a stale copy of the guest");
  const Epoch epoch = context_.registry.known().guest(source.uuid)->epoch;
  const ReplicationPolicy policy = context_.policy(source.uuid);
  if (policy.primary != context_.self) co_await follow_guest(source.uuid);
  if (worker.target == context_.self) co_return;

  source.quiesce = policy.settings.quiesce;
  replication::Round round(context_.platform, context_.hypervisor(), link, source);
  co_await round.run(epoch);
  source.status.state = SourceState::replicating;
  ReplicationContext::PolicyEdit seeded = [&](std::optional<ReplicationPolicy>& stored) {
    if (stored && is_wanted(worker)) stored->seeded = true;
  };
  co_await context_.update_policy(source.uuid, std::move(seeded));
}

// The guest has migrated here. Its replica goes first, so that a host never has recovery points beside newer disks.
Task<void> ReplicationSources::follow_guest(std::string guest) {
  co_await context_.registry.refresh();
  if (context_.replicas.contains(guest)) {
    const HostedReplicaPtr hosted = context_.replicas.at(guest);
    const auto lock = co_await hosted->mutex.lock();
    if (!context_.owns(guest) || hosted->index().promotion) co_return;
    co_await context_.remove_replica(hosted);
  }
  co_await context_.become_primary(guest);
}

void ReplicationSources::check_rpo(Worker& worker) {
  replication::Source& source = worker.source;
  const ReplicationPolicy* policy = context_.policies().active(source.uuid);
  if (!policy) return;
  const SourceState state = source.status.state;
  // A first copy has no deadline, unless it keeps failing.
  const bool is_stuck = source.status.rpo_missed || state == SourceState::failing;
  const bool late = (source.newest_point || is_stuck) &&
                    context_.platform.now() - source.newest_point.value_or(worker.since) > policy->settings.rpo;
  const bool missed = late && state != SourceState::guest_off;
  if (std::exchange(source.status.rpo_missed, missed) || !missed) return;
  ++source.status.rpo_misses;
  context_.platform.record("replication.rpo_missed", {{"vm", source.vm.text}});
}

std::map<std::string, replication::SourceStatus> ReplicationSources::status() const {
  std::map<std::string, replication::SourceStatus> all;
  for (const auto& [guest, worker] : workers_) {
    replication::SourceStatus& status = all[guest] = worker.source.status;
    if (worker.source.newest_point) status.lag = context_.platform.now() - *worker.source.newest_point;
    status.verifying = worker.source.verification.has_value();
    if (const amst::Session* session = links_.at(worker.target).session();
        session && session->state() == amst::State::suspended) {
      status.state = SourceState::failing;
      status.problem = "host '" + worker.target.text + "' is unreachable";
    }
  }
  return all;
}

void ReplicationSources::verify(const std::string& guest) {
  const auto worker = workers_.find(guest);
  if (worker == workers_.end() || worker->second.source.status.state == SourceState::guest_off)
    throw Error(Errc::refused, "guest '" + context_.policy(guest).vm.text + "' does not run on host '" +
                                   context_.self.text + "'; start it first");
  if (!worker->second.source.verification) worker->second.source.verification.emplace();
}

bool ReplicationSources::has_snapshot(const std::string& guest) const {
  return workers_.contains(guest) && workers_.at(guest).source.has_snapshot;
}

Task<std::shared_ptr<amst::Session>> ReplicationSources::dial(NodeId host) {
  const migration::AgentConfig& agent = context_.node.config().agent;
  auto paths =
      co_await migration::paths_to(context_.platform, agent.find_peer, host, context_.node.destination_of(host.text));
  amst::SessionConfig config = agent.session;
  config.streams = std::min(config.streams, replication_streams);  // the session is permanent, and mostly idle
  config.streams_min = 0;
  config.rdma = false;
  const amst::Self self(amst::Identity(agent.node, agent.cluster), agent.credentials, agent.tls);
  const std::optional<NodeId> expected = host;
  co_return co_await amst::connect(context_.platform, std::move(paths), self, config, expected);
}

// A busy link counts as one migration without a deadline.
void ReplicationSources::share_bandwidth(const NodeId& host, replication::Link& link) {
  migration::LinkShares& shares = context_.node.agent().link_shares();
  const VmId member("replication/" + host.text);
  amst::Session* session = link.session();
  const bool in_use = std::ranges::any_of(workers_, [&](const auto& worker) { return worker.second.target == host; });
  BitRate rate{0};
  if (session && in_use && link.is_busy()) {
    if (sharing_.try_emplace(host, link.delivered()).second) shares.join(member, {.to = host.text});
    rate = shares.look(member, {.carried = link.delivered() - sharing_.at(host)}, context_.platform.now());
  } else if (sharing_.erase(host) > 0) {
    shares.leave(member);
  }
  if (!session) return;
  if (!in_use) return session->abort(Failure(Errc::session_closed, "no guest is replicated to this host any more"));
  const auto cap = [&rate](BitRate limit) {
    if (limit > BitRate(0) && (rate == BitRate(0) || limit < rate)) rate = limit;
  };
  cap(context_.node.config().agent.session.rate_limit);
  // Shares adapt within seconds, and a round may be shorter than that.
  for (const auto& [name, shared] : context_.node.config().agent.links)
    if (shared.to.empty() || std::ranges::count(shared.to, host.text) > 0) cap(shared.rate - shared.reserve);
  if (session->rate() != rate) session->set_rate(rate);
}

}  // namespace dwcp::node
