#include "engine/node/replication/sources.hpp"

#include <algorithm>

#include "engine/migration/path/link_shares.hpp"
#include "engine/migration/path/peer_paths.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/replication/round.hpp"

namespace dwcp::node {
namespace {

constexpr Duration round_backoff_max = std::chrono::seconds(8), repair_poll_interval = std::chrono::seconds(5);
constexpr unsigned replication_streams = 4;

}  // namespace

class ReplicationSources::Worker final : public ReplicationWorker {
 public:
  Worker(ReplicationContext& context, const ReplicationPolicy& initial, replication::Link& link)
      : ReplicationWorker(context, initial, replication::outgoing_spool(initial.guest), round_backoff_max),
        link_(link) {}

  bool is_wanted() const override { return ReplicationWorker::is_wanted() && !context_.is_promoting(policy.guest); }

 private:
  const ReplicationPolicy* stored_policy() const override { return context_.policies().active(policy.guest); }
  bool needs_round() const override { return source.verification || requested_; }
  void abandon_round() override { round_.reset(); }
  void start(platform::Scope& scope) override { scope.spawn(poll_for_repairs(scope)); }

  // Rounds may be days apart. They also report whatever fails here.
  Task<void> poll_for_repairs(const platform::Scope& scope) {
    const replication::RequestHeader header{0, replication::RequestKind::poll, policy.guest};
    const auto poll = [&]() -> Task<void> {
      const Slice reply = co_await link_.call(header, ByteVector(), false);
      if (replication::deserialize<bool>(reply.bytes()).value() && !round_) requested_ = true;
    };
    while (!scope.cancelled()) {
      co_await platform::sleep_for(context_.platform, repair_poll_interval);
      if (!round_ && source.rpo / 2 > repair_poll_interval) co_await replication::attempt(poll());
    }
  }

  std::string outage() const override {
    const bool is_lost = link_.session() && link_.session()->state() == amst::State::suspended;
    return is_lost ? "host '" + policy.replica.text + "' is unreachable" : "";
  }

  Task<void> find_newest_point() override {
    co_await begin_round();
    requested_ = round_->is_requested();
    round_.reset();
    if (source.newest_point) co_await mark_seeded();
  }

  Task<replication::Progress> advance() override {
    if (!round_) co_await begin_round();
    requested_ = false;
    const replication::Progress progress = co_await round_->advance(last_local_sequence());
    if (progress != replication::Progress::committed) co_return progress;
    round_.reset();
    co_await mark_seeded();
    co_return progress;
  }

  Task<void> begin_round() {
    if (context_.policy(policy.guest).primary != context_.self) co_await follow_guest();
    source.check_turn();
    if (policy.replica == context_.self) throw Error(ErrorKind::busy, "the replication is being reversed");
    const Epoch epoch = context_.registry.known().guest(policy.guest)->epoch;
    co_await round_.emplace(context_.platform, context_.hypervisor(), link_, source).begin(epoch);
  }

  // This host keeps the guest's points for a while after a failover.
  std::uint64_t last_local_sequence() const {
    const auto hosted = context_.replicas.find(policy.guest);
    if (hosted == context_.replicas.end() || !hosted->second->index().newest()) return 0;
    return hosted->second->index().newest()->point.sequence;
  }

  Task<void> mark_seeded() {
    return context_.update_policy(policy.guest, [this](std::optional<ReplicationPolicy>& stored) {
      if (stored && is_wanted()) stored->seeded = true;
    });
  }

  // The guest has migrated here. Its replica goes first, so that a host never has recovery points beside newer disks.
  Task<void> follow_guest() {
    const std::string guest = policy.guest;
    co_await context_.registry.refresh();
    const bool active = co_await is_guest_active();
    // Only a migration proves that the disks of a stopped guest are newer than its replica.
    if (!active && context_.registry.known().guest(guest)->came_from.text.empty())
      throw Error(ErrorKind::precondition, "the guest has not run on host '" + context_.self.text + "' yet; start it");
    if (context_.replicas.contains(guest)) {
      const HostedReplicaPtr hosted = context_.replicas.at(guest);
      const auto lock = co_await hosted->mutex.lock();
      if (!context_.owns(guest) || hosted->index().promotion) co_return;
      co_await context_.remove_replica(hosted);
    }
    co_await context_.become_primary(guest);
  }

  replication::Link& link_;
  std::optional<replication::Round> round_;
  bool requested_ = false;  // by the replica
};

void ReplicationSources::tick(platform::Scope& scope) {
  for (const auto& [guest, policy] : context_.policies().all()) {
    if (policy.stopped || workers_.contains(guest) || !context_.owns(guest) || context_.is_promoting(guest)) continue;
    const auto [link, is_new] =
        links_.try_emplace(policy.replica, context_.platform, [this, host = policy.replica] { return dial(host); });
    if (is_new) scope.spawn(link->second.run());
    scope.spawn(run_worker(workers_[guest] = std::make_shared<Worker>(context_, policy, link->second)));
  }
  for (const auto& [guest, worker] : workers_) worker->tick();
  for (auto& [host, link] : links_) share_bandwidth(host, link);
}

Task<void> ReplicationSources::run_worker(std::shared_ptr<ReplicationWorker> worker) {
  co_await worker->run();
  workers_.erase(worker->policy.guest);
}

std::map<std::string, replication::SourceStatus> ReplicationSources::status() const {
  std::map<std::string, replication::SourceStatus> all;
  for (const auto& [guest, worker] : workers_) all[guest] = worker->loop.status();
  return all;
}

ReplicationWorker* ReplicationSources::worker(const std::string& guest) const {
  const auto found = workers_.find(guest);
  return found != workers_.end() && found->second->is_wanted() ? found->second.get() : nullptr;
}

void ReplicationSources::verify(const std::string& guest) {
  const auto found = workers_.find(guest);
  if (found == workers_.end())
    throw Error(ErrorKind::not_ready, "host '" + context_.self.text + "' does not replicate guest '" +
                                          context_.policy(guest).vm.text + "' now; retry");
  if (!found->second->source.verification) found->second->source.verification.emplace();
}

bool ReplicationSources::has_snapshot(const std::string& guest) const {
  return workers_.contains(guest) && workers_.at(guest)->source.has_snapshot;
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
  const bool in_use =
      std::ranges::any_of(workers_, [&](const auto& worker) { return worker.second->policy.replica == host; });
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
    if (shared.to.empty() || std::ranges::contains(shared.to, host.text)) cap(shared.rate - shared.reserve);
  if (session->rate() != rate) session->set_rate(rate);
}

}  // namespace dwcp::node
