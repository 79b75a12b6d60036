#include "engine/node/replication/failovers.hpp"

#include <algorithm>

#include "engine/migration/restarting.hpp"
#include "engine/node/ha/doubt.hpp"
#include "engine/node/replication/preflight.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using replication::Promotion;

constexpr Duration census_lifetime = std::chrono::seconds(3), start_order_timeout = std::chrono::minutes(1);
constexpr Duration failover_hook_timeout = std::chrono::seconds(30);
constexpr unsigned failover_hook_attempts = 3, census_attempts = 3;
// What a failover to the newest point may spend on checking the images, and on a copy that keeps the other points.
constexpr Duration automatic_check_time = std::chrono::seconds(1), manual_check_time = std::chrono::seconds(2);
constexpr Duration automatic_copy_time = std::chrono::seconds(2), manual_copy_time = std::chrono::seconds(30);
constexpr Duration unlimited_copy_time = Duration::max();
constexpr const char* no_undo_remedy = "; free some space, or give up the other recovery points with --no-undo";
constexpr const char* started_meanwhile =
    "the guest was started meanwhile, and keeps its disks; shut it down and retry";

}  // namespace

bool ReplicaFailovers::is_orphaned(const ReplicationPolicy& policy) {
  const acp::Guest* entry = context_.registry.known().guest(policy.guest);
  if (policy.stopped || policy.settings.max_data_loss == Duration(0) || !entry || !entry->restart) return false;
  if (entry->owner == policy.replica || !context_.registry.known().is_dead(entry->owner)) return false;
  const RestartRecord* record = context_.registry.restarts().store().book().find(policy.guest);
  return record && record->wanted;
}

Task<void> ReplicaFailovers::update_census() {
  if (!context_.registry.members().can_ask()) co_return;
  const auto mutex = counting_;  // a kill destroys frames in any order
  const auto turn = co_await mutex->lock();
  if (context_.platform.now() >= census_expires_) {
    census_ = co_await context_.registry.members().census_of_reachable();
    census_expires_ = context_.platform.now() + census_lifetime;
  }
}

// The guest may have been migrated without dwcp, or the destination of an open migration may hold it.
Task<void> ReplicaFailovers::require_no_copy(const replication::ReplicaIndex& index) {
  co_await update_census();
  if (context_.is_migrating(index.vm))
    throw Error(ErrorKind::busy, "guest '" + index.vm.text + "' is migrating to this host");
  if (census_.copies.contains(index.uuid))
    throw Error(ErrorKind::still_active, "guest '" + index.vm.text + "' is active on host '" +
                                             census_.copies.at(index.uuid).front().host.text +
                                             "'; move it with 'dwcp migrate', or shut it down first");
}

Task<void> ReplicaFailovers::store(HostedReplicaPtr hosted, std::optional<Promotion> promotion) {
  replication::ReplicaIndex index = hosted->index();
  index.vm = context_.name_of(index);
  index.promotion = std::move(promotion);
  hosted->receiver.end_round();
  co_await hosted->replica.files().sweep();
  co_await hosted->replica.files().save(std::move(index));
}

Task<void> ReplicaFailovers::preflight(HostedReplicaPtr hosted, Promotion promotion, Duration check_time) {
  const replication::ReplicaIndex& index = hosted->index();
  const VmId name = context_.name_of(index);
  const migration::GuestInfo local = co_await context_.node.hypervisor().find(name);
  if (promotion.replaces && local.uuid == index.uuid && local.state != migration::GuestState::absent)
    throw Error(ErrorKind::still_active, "guest '" + name.text + "' is active; shut it down, or add --power-off");
  if (!local.uuid.empty() && !(promotion.replaces && local.uuid == index.uuid))
    throw Error(Errc::already_exists,
                "host '" + context_.self.text + "' already has a guest '" + name.text + "'; use or undefine it");
  co_await check_point(hosted, promotion, check_time);
}

Task<void> ReplicaFailovers::check_point(HostedReplicaPtr hosted, Promotion promotion, Duration check_time) {
  const replication::ReplicaIndex& index = hosted->index();
  const replication::Mark target = promotion.target.mark;
  co_await context_.end_drill(hosted);
  co_await require_startable(context_, hosted, promotion.target);
  co_await settle_images(hosted, target);
  if (!promotion.accept_damage) co_await check_images(context_, hosted, check_time);
  if (!promotion.accept_damage || !hosted->replica.checks().missing().empty())
    co_await require_undamaged(hosted, target);
  if (!std::ranges::contains(index.pending, target, &replication::StoredPoint::mark))
    co_await hosted->replica.undo(nullptr, target);
  if (promotion.copy_time != unlimited_copy_time || !promotion.replaces) co_return;
  const std::string obstacle = co_await context_.hypervisor().copy_obstacle(index.uuid);
  if (!obstacle.empty()) throw Error(Errc::storage_full, obstacle + no_undo_remedy);
}

// An undo that would be refused leaves the guest running.
Task<void> ReplicaFailovers::power_off_for(HostedReplicaPtr hosted, Promotion undo) {
  const replication::ReplicaIndex& index = hosted->index();
  const VmId name = context_.name_of(index);
  if (!undo.replaces || !context_.owns(index.uuid))
    throw Error(Errc::bad_value, "--power-off is for the undo of a failover, and guest '" + name.text +
                                     "' has no kept recovery points on this host; omit it");
  co_await check_point(hosted, undo, manual_check_time);
  const migration::GuestInfo local = co_await context_.node.hypervisor().find(name);
  if (local.uuid != index.uuid || local.state == migration::GuestState::absent) co_return;
  if (context_.is_migrating(name))
    throw Error(ErrorKind::busy, "guest '" + name.text + "' is migrating; cancel that first");
  co_await migration::restarting_of(context_.node.hypervisor()).power_off(name);
  context_.platform.record("replication.powered_off", {{"vm", name.text}});
}

Task<void> ReplicaFailovers::begin_automatic(HostedReplicaPtr hosted) {
  const std::string guest = hosted->index().uuid;
  co_await require_no_copy(hosted->index());
  co_await context_.registry.refresh();
  const ReplicationPolicy policy = context_.policy(guest);
  if (!is_orphaned(policy) || policy.replica != context_.self) co_return;
  const acp::Guest entry = *context_.registry.known().guest(guest);
  if (!hosted->owner_dead_since || hosted->owner_dead_since->first != entry.epoch) co_return;
  Promotion promotion{entry.highest + Epoch(1), entry.owner, replication::choose_point(hosted->index(), {})};
  if (hosted->index().points().size() > 1) promotion.copy_time = automatic_copy_time;
  // A guest whose agent hangs keeps writing until its host is fenced.
  const Duration loss =
      hosted->replica.age(promotion.target) - (context_.platform.now() - hosted->owner_dead_since->second);
  if (loss > policy.settings.max_data_loss)
    throw Error(ErrorKind::unsafe, "a failover could lose " + to_string(loss) + " of writes, and " +
                                       to_string(policy.settings.max_data_loss) + " are allowed; 'dwcp failover " +
                                       policy.vm.text + "' accepts that");
  if (const std::string closed = context_.node.config().agent.closed(); !closed.empty())
    throw Error(ErrorKind::not_permitted, closed);
  if (const std::string rule = context_.registry.restarts().store().violated_rule(guest); !rule.empty())
    throw Error(ErrorKind::not_permitted,
                "a failover would break the rule '" + rule + "'; 'dwcp failover " + policy.vm.text + "' overrides it");
  co_await preflight(hosted, promotion, automatic_check_time);
  co_await require_no_copy(hosted->index());
  co_await store(hosted, promotion);
  acp::Order take_over = acp::TakeOver{guest, entry.owner, context_.self, promotion.epoch};
  co_await context_.registry.order(std::move(take_over));
}

// Throws if another host, the owner, may run the guest. Returns whether that host is alive.
bool ReplicaFailovers::is_planned(const acp::Guest& entry, const VmId& vm, bool confirm_lost) const {
  Registry& registry = context_.registry;
  const bool dead = registry.known().is_dead(entry.owner);
  if (census_.answered.contains(entry.owner)) {
    const RestartBook& book = registry.restarts().store().book();
    if (!dead && (entry.intent ||
                  (entry.restart && book.find(entry.id) && book.find(entry.id)->wanted && !book.is_given_back(entry))))
      throw Error(Errc::ownership_conflict, "host '" + entry.owner.text + "' may be about to start guest '" + vm.text +
                                                "'; retry, or run 'dwcp protect " + vm.text + " --off' first");
    return !dead;
  }
  // Self-fencing confirms the death of a host whose unprotected guests may still run.
  if (!confirm_lost && !(dead && entry.restart))
    throw Error(ErrorKind::unsafe, "guest '" + vm.text + "' may still run on host '" + entry.owner.text +
                                       "', which does not list its guests; restart libvirtd there if it hangs, "
                                       "or power that host off, then add --confirm-lost");
  return false;
}

// This host was the replica before `--to` named another one, which has no recovery point yet.
Task<void> ReplicaFailovers::become_replica(std::string guest) {
  ReplicationContext::PolicyEdit take_back = [&](std::optional<ReplicationPolicy>& stored) {
    const acp::Guest* entry = context_.registry.known().guest(guest);
    if (stored && !stored->seeded && entry && entry->owner == stored->primary) stored->replica = context_.self;
  };
  co_await context_.update_policy(guest, std::move(take_back));
  co_await context_.registry.refresh();
  context_.replica_of(guest);  // throws
}

// This host already owns the guest, but the failover is stuck, for example because its point does not start.
Task<replication::RecoveryPoint> ReplicaFailovers::amend(HostedReplicaPtr hosted, Promotion wanted,
                                                         bool selects_point) {
  const replication::ReplicaIndex& index = hosted->index();
  const Promotion running = *index.promotion;
  if (running.restored || index.rewind_to != 0) {
    if (!selects_point || wanted.target.mark == running.target.mark) co_return running.target.point;
    if (running.copy_time == Duration(0))
      throw Error(ErrorKind::busy, "guest '" + index.vm.text + "' is already failing over to another point");
  }
  wanted.epoch = running.epoch;
  wanted.from = running.from;
  wanted.planned = running.planned;
  wanted.replaces = running.replaces || running.restored;
  co_await preflight(hosted, wanted, manual_check_time);
  co_await store(hosted, wanted);
  co_return wanted.target.point;
}

Task<replication::RecoveryPoint> ReplicaFailovers::begin_manual(HostedReplicaPtr hosted, FailoverRequest request) {
  Registry& registry = context_.registry;
  const replication::ReplicaIndex& index = hosted->index();
  Promotion promotion{
      {}, context_.policy(index.uuid).primary, replication::choose_point(index, {request.point, request.sequence})};
  promotion.replaces = index.kept.has_value();
  promotion.accept_damage = request.accept_damage;
  if (!request.no_undo && index.points().size() > 1)
    promotion.copy_time = request.selects_point() ? unlimited_copy_time : manual_copy_time;
  if (request.power_off) co_await power_off_for(hosted, promotion);
  if (index.promotion && is_granted(index)) co_return co_await amend(hosted, promotion, request.selects_point());
  if (index.promotion && index.promotion->restored)
    throw Error(Errc::ownership_conflict, "another host has taken the guest over");

  // The entry is read before the census, so the registry rejects the claim if the guest moves meanwhile.
  const acp::Guest* known = registry.known().guest(index.uuid);
  const acp::Guest entry = known ? *known : acp::Guest{index.uuid, context_.self};
  promotion.epoch = registry.known().highest(index.uuid) + Epoch(1);
  // A busy owner can miss a census, without which the failover is refused.
  for (unsigned attempts = 1;; ++attempts) {
    const bool is_dead = registry.known().is_dead(entry.owner);
    if (!is_dead) census_expires_ = {};
    co_await update_census();
    const bool needs_answer = !is_dead && !request.confirm_lost && entry.owner != context_.self;
    if (!needs_answer || census_.answered.contains(entry.owner) || attempts == census_attempts) break;
  }
  if (census_.answered.contains(entry.owner)) co_await require_no_copy(index);
  if (entry.owner != context_.self) {
    promotion.from = entry.owner;
    promotion.planned = is_planned(entry, index.vm, request.confirm_lost);
  }
  const NodeId replica = context_.policy(index.uuid).replica;
  const bool is_previous = !promotion.replaces && replica != context_.self;
  if (is_previous && promotion.planned && !request.selects_point())
    throw Error(ErrorKind::not_ready,
                "the replica is moving to host '" + replica.text +
                    "', which has no recovery point yet; wait for it, or choose a point with --point");
  co_await preflight(hosted, promotion, manual_check_time);
  if (is_previous) co_await become_replica(index.uuid);
  if (entry.owner != context_.self && !promotion.planned && !registry.known().is_dead(entry.owner))
    co_await registry.bury(entry.owner.text);
  // The destination of an open migration resolves it once the source is confirmed dead.
  if (context_.is_migrating(index.vm) || census_.copies.contains(index.uuid))
    co_await platform::sleep_for(context_.platform, census_lifetime);
  co_await require_no_copy(index);
  std::vector<acp::Order> orders;
  if (promotion.replaces) {  // valid while this host remains the owner
    promotion.from = replica;
    promotion.epoch = entry.epoch;
    promotion.planned = true;
  } else if (promotion.planned) {
    orders.emplace_back(acp::Intend{index.uuid, entry.owner, context_.self, promotion.epoch});
    orders.emplace_back(
        acp::Settle{index.uuid, promotion.epoch, context_.self, acp::Side::destination, acp::Verdict::handed_over});
  } else {
    orders.emplace_back(acp::Claim{index.uuid, context_.self, promotion.epoch});
  }
  co_await store(hosted, promotion);
  for (const acp::Order& order : orders) co_await registry.order(order);
  co_await registry.refresh();
  if (!is_granted(index))
    throw Error(ErrorKind::changed, "the registry entry of guest '" + index.vm.text + "' has changed; retry");
  co_return promotion.target.point;
}

// Ownership that has come by a migration brings newer disks, and grants no promotion.
bool ReplicaFailovers::is_granted(const replication::ReplicaIndex& index) const {
  if (!context_.owns(index.uuid)) return false;
  const acp::Guest& entry = *context_.registry.known().guest(index.uuid);
  return index.promotion->planned ? entry.epoch == index.promotion->epoch
                                  : entry.epoch >= index.promotion->epoch && entry.came_from.text.empty();
}

Task<void> ReplicaFailovers::complete(HostedReplicaPtr hosted) {
  const Failure failure = co_await replication::attempt(run_steps(hosted));
  if (!failure.code) co_return;
  const std::optional<Promotion>& undo = hosted->index().promotion;
  if (!undo || !hosted->index().kept || undo->defined) throw Error(failure);
  // A promotion changes nothing if it finds the guest active. After any other failure it may be half done.
  if (dwcp::kind_of(failure.code) == dwcp::kind_of(code_of(ErrorKind::still_active)))
    co_return co_await roll_back(hosted, started_meanwhile);
  if (undo->restored || hosted->index().rewind_to != 0) throw Error(failure);
  co_await roll_back(hosted, failure.detail);
}

// The decision goes first: one that is marked as restored must not outlive its copy.
Task<void> ReplicaFailovers::roll_back(HostedReplicaPtr hosted, std::string reason) {
  const replication::ReplicaIndex& index = hosted->index();
  co_await store(hosted, std::nullopt);
  const Failure cleanup = co_await replication::attempt(context_.hypervisor().remove_copy(index.uuid));
  context_.platform.record("replication.failover_dropped", {{"vm", index.vm.text}, {"reason", reason}});
  co_await context_.jobs.end(index.uuid, reason);
  if (cleanup.code) throw Error(cleanup);
}

Task<void> ReplicaFailovers::run_steps(HostedReplicaPtr hosted) {
  const replication::ReplicaIndex& index = hosted->index();
  Promotion promotion = *index.promotion;
  co_await context_.registry.refresh();
  const migration::GuestInfo local = co_await context_.node.hypervisor().find(index.vm);
  const bool is_here =
      local.uuid == index.uuid && (!promotion.replaces || local.state != migration::GuestState::absent);
  const bool superseded = !promotion.restored && (is_here || context_.is_migrating(index.vm));
  if (!is_granted(index) || superseded) {
    const std::string reason = !superseded          ? "the registry has not given the guest to this host"
                               : promotion.replaces ? started_meanwhile
                                                    : "the guest has come to this host in another way";
    if (!promotion.restored) co_return co_await roll_back(hosted, reason);
    co_await context_.remove_replica(hosted);
    co_return co_await context_.jobs.end(index.uuid, reason);
  }
  if (!promotion.restored) co_await restore(hosted, promotion);
  if (!promotion.defined) {
    replication::Manifest manifest = co_await manifest_to_start(context_, hosted, promotion.target);
    context_.platform.record(
        "replication.promoted",
        {{"vm", index.vm.text}, {"point_ms", promotion.target.point.time.time_since_epoch().count()}});
    if (promotion.copy_time > Duration(0))
      co_await context_.hypervisor().promote_copy(std::move(manifest));
    else
      co_await context_.hypervisor().promote(std::move(manifest));
    promotion.defined = true;
    co_await store(hosted, promotion);
  }
  if (context_.policies().active(index.uuid) &&
      (promotion.replaces || context_.policy(index.uuid).replica == context_.self)) {
    const ReplicationSettings settings = context_.policy(index.uuid).settings;
    if (local.uuid != index.uuid || local.state == migration::GuestState::absent) {
      co_await wait_for_start_order(settings.start_order);
      co_await start(hosted);
    }
    if (!settings.hook.empty()) co_await run_hook(index, settings.hook);
    co_await context_.become_primary(index.uuid);
  }
  const std::string error = context_.policies().active(index.uuid) ? "" : "the guest's replication was turned off";
  co_await context_.jobs.end(index.uuid, error);
  co_await finish(hosted);
}

Task<void> ReplicaFailovers::restore(HostedReplicaPtr hosted, Promotion& promotion) {
  replication::Replica& replica = hosted->replica;
  co_await context_.end_drill(hosted);
  if (promotion.copy_time > Duration(0)) {
    const Failure failure =
        co_await replication::attempt(replica.restore_copy(promotion.target.mark, promotion.copy_time));
    if (failure.code) {
      co_await context_.hypervisor().remove_copy(hosted->index().uuid);
      const bool is_full = failure.code == Errc::storage_full;
      const bool may_skip = promotion.copy_time == unlimited_copy_time
                                ? is_full && !promotion.replaces
                                : is_full || failure.code == Errc::timed_out || failure.code == Errc::storage_failed;
      if (!may_skip) throw Error(is_full ? Failure(Errc::storage_full, failure.detail + no_undo_remedy) : failure);
      context_.platform.record("replication.history_dropped",
                               {{"vm", hosted->index().vm.text}, {"reason", failure.detail}});
      promotion.copy_time = Duration(0);
      co_await store(hosted, promotion);
    }
  }
  // The agent may have been stopped since the preflight.
  if (!promotion.accept_damage && hosted->index().rewind_to == 0) {
    co_await replica.checks().inspect();
    co_await require_undamaged(hosted, promotion.target.mark);
  }
  if (promotion.copy_time == Duration(0)) co_await replica.restore(promotion.target.mark);
  promotion.restored = true;
  co_await store(hosted, promotion);
}

Task<void> ReplicaFailovers::finish(HostedReplicaPtr hosted) {
  replication::ReplicaIndex index = hosted->index();
  if (index.promotion->copy_time == Duration(0)) co_return co_await context_.remove_replica(hosted);
  co_await context_.registry.refresh();  // kept points last only while the policy names this host as the primary
  index.promotion.reset();
  index.kept = {hosted->replica.clock()};
  index.scrub.active = index.scrub.suspect;
  co_await hosted->replica.files().save(std::move(index));
}

Task<void> ReplicaFailovers::wait_for_start_order(unsigned order) {
  const auto comes_first = [&](const auto& other) {
    const ReplicationPolicy& policy = other.second;
    const acp::Guest* entry = context_.registry.known().guest(policy.guest);
    if (policy.settings.start_order >= order || policy.stopped || !policy.seeded || !entry) return false;
    if (context_.registry.known().is_dead(policy.replica)) return false;
    // The hosts of one site are not confirmed dead at the same instant.
    const bool in_doubt = entry->restart &&
                          Doubt::about(context_.registry.known(), entry->owner).state != Doubt::State::none &&
                          !context_.registry.known().is_dead(entry->owner);
    return entry->owner == policy.replica || in_doubt || is_orphaned(policy);
  };
  const TimePoint deadline = context_.platform.now() + start_order_timeout;
  while (std::ranges::any_of(context_.policies().all(), comes_first) && context_.platform.now() < deadline)
    co_await platform::sleep_for(context_.platform, Restarts::hurry_every);
}

Task<void> ReplicaFailovers::start(HostedReplicaPtr hosted) {
  const replication::ReplicaIndex& index = hosted->index();
  if (index.promotion->planned) census_expires_ = {};
  co_await require_no_copy(index);
  const std::shared_ptr<void> permit = co_await context_.registry.restarts().permit_start();
  if (!is_granted(index)) throw Error(Errc::ownership_conflict, "another host has taken the guest over");
  co_await context_.start_guest(index.vm, index.uuid);
  context_.platform.record("replication.failed_over",
                           {{"vm", index.vm.text},
                            {"point_ms", index.promotion->target.point.time.time_since_epoch().count()},
                            {"from", index.promotion->from.text}});
  context_.platform.record("registry.restarted", {{"vm", index.vm.text}});
}

Task<void> ReplicaFailovers::run_hook(const replication::ReplicaIndex& index, std::string name) {
  auto variables = context_.hook_variables("failover", index);
  variables["DWCP_FROM"] = index.promotion->from.text;
  const auto call = [&]() -> Task<void> { co_await context_.hook(name)(variables, failover_hook_timeout); };
  for (unsigned attempts = 1;; ++attempts) {
    const Failure failure = co_await replication::attempt(call());
    context_.report(index.vm, context_.hook_failures[index.uuid],
                    failure.code ? "the failover hook failed: " + failure.detail : "");
    if (!failure.code || attempts == failover_hook_attempts) co_return;
    co_await platform::sleep_for(context_.platform, std::chrono::seconds(attempts));
  }
}

}  // namespace dwcp::node
