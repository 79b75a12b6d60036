#include "engine/node/forecasts/forecast.hpp"

#include <algorithm>

#include "engine/lookup/keys.hpp"
#include "engine/node/forecasts/admission.hpp"
#include "engine/node/host/local_host.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using migration::GuestState;
using migration::Movement;

std::string quoted_name(const std::string& name) { return "'" + name + "'"; }

// Of so little memory a sample tells more of what is written than QEMU's own does.
constexpr Bytes sampled_finely = MiB(512);

std::optional<migration::GuestWrites> surer(const std::optional<migration::GuestWrites>& told,
                                            const std::optional<migration::MemoryHolds>& holds, Bytes memory) {
  if (!holds || holds->compared == 0) return told;
  const migration::GuestWrites sampled =
      migration::writes_by_sample(holds->written * holds->compared, memory / holds->compared, Forecaster::write_look);
  const auto unseen = [](const migration::GuestWrites& writes) { return writes.most - writes.rate; };
  return told && unseen(*told) <= unseen(sampled) ? told : sampled;
}

// None if the sample or the index is not to be had.
Task<std::optional<double>> share_in_index(MigrationHost& node, Order order) {
  constexpr Duration sample_time = std::chrono::milliseconds(300);
  const migration::MemorySample sample = co_await node.hypervisor().sample(order.vm, sample_time);
  const lookup::IndexRequest request{false, lookup::keys_of_pages(sample.before, lookup::IndexRequest::sample_max)};
  if (request.sample.empty()) co_return std::nullopt;
  const migration::Precheck result = co_await node.precheck(std::move(order), request);
  if (result.index.state != lookup::IndexState::ready) co_return std::nullopt;
  co_return std::min(1.0, result.index.sample_hits / static_cast<double>(request.sample.size()));
}

std::string why_uncounted(const lookup::IndexStatus& own) {
  if (own.state == lookup::IndexState::ready) return "the disks are indexed, but the memory has not been sampled";
  if (own.state == lookup::IndexState::failed)
    return "the source's index has failed (" + own.problem + "); use --index";
  if (own.state != lookup::IndexState::building) return "the shared disks have no index; use --index";
  return "the source has indexed " + to_string(own.indexed) + " of " + to_string(own.allocated) +
         "; wait, or use --index";
}

// The known backlog. Writes since the last snapshot have not been counted yet.
std::optional<Bytes> replica_lacks(MigrationHost& node, const std::string& uuid, const NodeId& host) {
  const ReplicationPolicy* policy = node.has_registry() ? node.replication().policies().active(uuid) : nullptr;
  if (!policy || !policy->seeded || policy->replica != host) return std::nullopt;
  const auto sources = node.replication().sources();
  const auto source = sources.find(uuid);
  return source == sources.end() ? Bytes(0) : source->second.backlog;
}

}  // namespace

void Forecaster::look_at_paths() { knows_.look(node_.agent().paths()); }

void Forecaster::look_at(const Job& job) {
  look_at_paths();
  knows_.look(peer_of(job.order.to), job.progress, node_.platform().now(), job.policy.bandwidth_max > BitRate(0));
}

void Forecaster::saw(const VmId& vm, const migration::GuestInfo& guest) {
  Seen& seen = seen_[vm];
  if (seen.guest.info.uuid != guest.uuid) seen = {};
  seen.guest.info = guest;
  seen.at = node_.platform().now();
  if (seen_.size() > guests_max)
    seen_.erase(std::ranges::min_element(seen_, {}, [](const auto& entry) { return entry.second.at; }));
}

void Forecaster::learn(const std::vector<ClusterMigration>& migrations) {
  for (PastMove& move : reports_.read_new(migrations)) knows_.past().learn(std::move(move));
}

void Forecaster::learn(const Job& job) {
  if (!job.report) return;
  // Time spent comparing disks says nothing about the path or the encoder. The policy may be reversed by now.
  if (node_.has_registry()) {
    const ReplicationPolicy* policy = node_.replication().policies().active(job.order.uuid);
    const NodeId peer = peer_of(job.order.to);
    if (policy && (policy->replica == peer || policy->primary == peer)) return look_at_paths();
  }
  constexpr unsigned mostly_skipped = 4;  // times the traffic, as with a warm content cache
  if (job.progress.disk_copied > job.report->bytes_wire * mostly_skipped) return look_at_paths();
  const TimePoint now = node_.platform().now();
  Duration beside{0};  // of all others to the same host
  for (const JobPtr& other : node_.jobs()->all()) {
    if (other->id == job.id || other->order.to != job.order.to) continue;
    if (other->state != JobState::running && !other->report) continue;
    const TimePoint end = other->state == JobState::ended ? other->ended : now;
    beside += std::max(Duration(0), end - std::max(other->began, job.began));
  }
  const double others = to_seconds(beside) / std::max(to_seconds(now - job.began), 1e-3);
  knows_.learn(as_one(*job.report, others), peer_of(job.order.to), node_.agent().paths(), now);
}

NodeId Forecaster::peer_of(const std::string& to) const {
  const auto endpoint = platform::parse_endpoint(to);
  const std::string name = endpoint ? node_.neighbours().name_at(*endpoint) : "";
  return NodeId(name.empty() ? to : name);
}

Task<void> Forecaster::try_path(std::string to) {
  std::vector<platform::Endpoint> at = node_.destination_of(to);
  const NodeId peer = peer_of(to);
  if (platform::parse_endpoint(peer.text))
    throw Error(Errc::bad_value, "no known node has the address " + to + "; expected a node name");
  if (!tried_now_.insert(peer).second)
    throw Error(ErrorKind::not_ready, "the path to " + quoted_name(to) + " is already being probed; try again shortly");
  const auto leave = std::shared_ptr<void>(nullptr, [this, peer](void*) { tried_now_.erase(peer); });
  co_await knows_.try_path(node_.platform(), node_.agent(), peer, std::move(at));
}

Task<void> Forecaster::look_at(VmId vm, migration::GuestInfo info, Look look) {
  saw(vm, info);
  if (info.state != GuestState::running) {
    seen_[vm].guest.writes = migration::GuestWrites();
    seen_[vm].looked.reset();
    co_return;
  }
  const TimePoint now = node_.platform().now();
  const auto known = seen_.find(vm);
  if (look == Look::known || (known->second.looked && now - *known->second.looked < write_look_holds)) co_return;
  std::optional<migration::GuestWrites> writes;
  std::optional<migration::MemoryHolds> holds;
  std::function<Task<void>(platform::Scope&)> both = [&](platform::Scope& scope) -> Task<void> {
    if (knows_.needs_sample(info.uuid) || info.memory <= sampled_finely) scope.spawn(sample(vm, holds));
    writes = co_await node_.hypervisor().writes(vm, write_look);
  };
  co_await platform::in_scope(node_.platform(), std::move(both));
  // Others may have pushed it out meanwhile.
  Seen& seen = seen_[vm];
  seen.guest.info = info;
  seen.guest.writes = surer(writes, holds, info.memory);
  seen.guest.holds = holds;
  seen.at = now;
  if (writes) seen.looked = now;  // what could not be told may be told the next time
}

Task<void> Forecaster::sample(VmId vm, std::optional<migration::MemoryHolds>& holds) {
  // Shared with the job, which may outlive this coroutine when that is cancelled.
  const auto read = std::make_shared<migration::MemorySample>();
  const auto found = std::make_shared<std::optional<migration::MemoryHolds>>();
  *read = co_await node_.hypervisor().sample(vm, write_look);
  std::function<WorkList()> work = [read, found] {
    *found = migration::holds_of(*read);
    return migration::work_for(*read);
  };
  co_await node_.platform().compute().run("sample", std::move(work));
  holds = *found;
}

Inputs Forecaster::inputs_of(const Order& order, const GuestSeen& seen, unsigned beside) const {
  migration::Request request;
  request.vm = order.vm;
  request.destination_node = peer_of(order.to);
  request.movement = order.allow_post_copy ? Movement::carried : order.movement;
  request.encoding = order.encoding;
  request.mode = order.mode;
  Way way = way_of(node_.agent(), request);
  if (way.switchover.decision == Duration(0) && node_.has_registry())
    way.switchover.decision = node_.registry().status().commit;
  way.beside = beside;
  way.others = static_cast<unsigned>(std::ranges::count_if(node_.jobs()->all(), [&](const JobPtr& other) {
    return other->state == JobState::running && other->order.vm != order.vm && is_sending(other->progress);
  }));
  way.cores = node_.platform().compute().cores();
  way.replica_lacks = replica_lacks(node_, seen.info.uuid, way.to);
  Inputs inputs = knows_.inputs_of(way, seen, node_.platform().now());
  if (const BitRate limit = order.bandwidth_max.value_or(BitRate(0)); inputs.path && limit > BitRate(0))
    for (BitRate* rate : {&inputs.path->rate.p5, &inputs.path->rate.p10, &inputs.path->rate.p50})
      *rate = std::min(*rate, limit);
  return inputs;
}

Task<Foretold> Forecaster::forecast(Order order, Look look, unsigned beside) {
  if (Failure failure = node_.jobs()->objection(order.vm); failure.code) throw Error(failure);
  node_.destination_of(order.to);  // throws for what is none
  if (order.on_timeout == migration::OnTimeout::post_copy) order.movement = Movement::post_copy;
  const migration::GuestInfo info = co_await node_.movable_guest(order);
  Foretold said;
  std::function<Task<void>(platform::Scope&)> both = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(look_at(order.vm, info, look));
    said.precheck = co_await node_.precheck(order);
  };
  co_await platform::in_scope(node_.platform(), std::move(both));
  if (said.precheck.passes_through) order.movement = Movement::carried;
  const std::vector<migration::HeldDisk> disks = co_await node_.hypervisor().disks(order.vm);
  const lookup::IndexStatus own_index = node_.agent().disk_index(order.vm);
  std::optional<double> in_index;
  if (said.precheck.index.state != lookup::IndexState::unusable && own_index.state == lookup::IndexState::ready)
    in_index = own_index.share;
  if (said.precheck.index.state == lookup::IndexState::ready) in_index = co_await share_in_index(node_, order);
  look_at_paths();
  GuestSeen seen = seen_[order.vm].guest;
  seen.in_index = in_index;
  seen.disks = seen_[order.vm].guest.disks = travelling(disks, order.disks);

  const Inputs inputs = inputs_of(order, seen, beside);
  said.guest = order.vm.text;
  said.uuid = seen.info.uuid;
  said.from = node_.config().agent.node.text;
  said.to = order.to;
  said.movement = name_of(inputs.movement);
  said.made_of = inputs.made_of;
  if (seen.writes) said.writes = seen.writes->rate;
  said.blank = inputs.guest.blank;
  if (inputs.guest.shrinks) said.shrinks = inputs.guest.shrinks->first;
  said.takes = node_.agent().switchover_takes();
  if (!inputs.path)
    said.unknown.push_back("the throughput to " + quoted_name(order.to) + " has not been measured; use --try-path");
  if (said.precheck.index.state == lookup::IndexState::none && !in_index && inputs.movement == Movement::pre_copy)
    said.made_of.push_back({"read from disk", "not counted: " + why_uncounted(own_index)});
  const Ask ask = [&](const Order& other) {
    const pba::MovingTerms terms = terms_without_time(node_.policy_of(other), node_.config().policy);
    return beside_others(inputs_of(other, seen, beside).forecast(terms), inputs_of(other, seen, 0).forecast(terms),
                         beside);
  };
  judge(said, order, node_.policy_of(order), ask);
  if (!said.precheck.refusal.empty()) {
    said.fits = Fits::no;
    said.remedies.clear();
    said.text = "the migration would be refused: " + said.precheck.refusal;
  }
  co_return said;
}

std::optional<pba::MigrationForecast> Forecaster::at_begin(const Job& job) const {
  const auto known = seen_.find(job.order.vm);
  if (known == seen_.end()) return {};
  GuestSeen seen = known->second.guest;
  if (const BitRate rate = job.progress.dirty_rate; !seen.writes && rate > BitRate(0))
    seen.writes = migration::GuestWrites{rate, rate, rate};
  seen.disks = std::max(seen.disks, job.progress.disk_total);
  if (const lookup::IndexStatus own = node_.agent().disk_index(job.order.vm); own.state == lookup::IndexState::ready)
    seen.in_index = own.share;
  const std::vector<JobPtr> jobs = node_.jobs()->all();
  const auto beside = static_cast<unsigned>(std::ranges::count_if(jobs, [&](const JobPtr& other) {
    return other->state == JobState::running && other->id != job.id && other->order.to == job.order.to;
  }));
  const pba::MovingTerms terms = terms_of(job.policy);
  return beside_others(inputs_of(job.order, seen, beside).forecast(terms),
                       inputs_of(job.order, seen, 0).forecast(terms), beside);
}

}  // namespace dwcp::node
