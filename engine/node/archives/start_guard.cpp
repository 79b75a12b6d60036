#include "engine/node/archives/start_guard.hpp"

#include "engine/archive/takeover.hpp"
#include "engine/node/archives/writer_id.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {

Task<void> StartGuard::begin() {
  co_await check_cluster();
  if (!intent_.start) co_return;
  activity_ = co_await archive::read_activity(repository_);
  heard_at_ = context_.platform.now();
}

Task<void> StartGuard::check_cluster() {
  Registry& registry = context_.registry;
  const std::string &uuid = repository_.uuid, guest = "guest '" + vm_.text + "'";
  co_await registry.refresh();
  // Read before the census, so the registry rejects the claim if the guest moves meanwhile.
  const NodeId owner = registry.known().guest(uuid) ? registry.known().guest(uuid)->owner : NodeId();
  next_epoch_ = registry.known().highest(uuid) + Epoch(1);
  Census census;
  if (registry.members().can_ask()) census = co_await registry.members().census_of_reachable();
  const migration::GuestInfo local = co_await context_.node.hypervisor().find(vm_);
  if (census.copies.contains(uuid))
    throw Error(ErrorKind::still_active, guest + " still runs on host '" + census.copies.at(uuid).front().host.text +
                                             "'; to roll it back, shut it down and undefine it first");
  if (!local.uuid.empty() || context_.is_migrating(vm_))
    throw Error(Errc::already_exists,
                "host '" + context_.self.text + "' already has a " + guest + "; use or undefine it");
  if (census.defined.contains(uuid) || census.answered.contains(owner))
    throw Error(ErrorKind::still_active,
                "another host still has " + guest + "; undefine it there, and retry in a minute");
  // Either could start the guest elsewhere.
  if (context_.policies().active(uuid))
    throw Error(ErrorKind::precondition, guest + " has a replica; run 'dwcp failover " + vm_.text +
                                             "', or first 'dwcp replicate " + vm_.text + " --off --force'");
  if (registry.restarts().is_protected(uuid))
    throw Error(ErrorKind::precondition, guest + " is protected; run 'dwcp protect " + vm_.text + " --off' first");
  lost_owner_ = owner == context_.self ? NodeId() : owner;
  if (intent_.confirm_lost) co_return;
  if (!lost_owner_.text.empty())
    throw Error(ErrorKind::unsafe,
                guest + " may still run on host '" + owner.text + "'; power that host off, then add --confirm-lost");
  if (intent_.start)
    throw Error(ErrorKind::unsafe,
                guest + " may still run in another cluster; make sure that it is off, then add --confirm-lost");
}

// It always waits, however old the heartbeat looks: either host's wall clock may be wrong.
Task<void> StartGuard::await_silence() {
  platform::Platform& platform = context_.platform;
  const Duration interval = activity_->interval();
  for (const TimePoint until = heard_at_ + archive::missed_heartbeats * interval;;) {
    const bool is_last = platform.now() >= until;
    const archive::Activity now = co_await archive::read_activity(repository_);
    if (now.follows(*activity_)) {
      const std::string host = now.heartbeat ? "host '" + now.heartbeat->host.text + "'" : "a host";
      throw Error(ErrorKind::still_active, "guest '" + vm_.text + "' still runs: " + host +
                                               " keeps reporting it to the bucket; shut it down there first");
    }
    if (is_last) co_return;
    co_await platform::sleep_until(platform, std::min(until, platform.now() + interval / 2));
  }
}

// Of two clusters that restore the guest at once, only one gets the claim.
Task<std::string> StartGuard::take_over_archive(bool has_policy) {
  co_await context_.registry.refresh();
  co_await ensure_cluster_id(context_);
  const archive::Takeover takeover{writer_id(context_, repository_.uuid), has_policy, activity_};
  try {
    co_return co_await archive::take_over(repository_, takeover);
  } catch (const Error& error) {
    if (error.code() == Errc::ownership_conflict) throw;
    // A restore must work with read-only credentials, and from a full bucket.
    co_return "the old host can still write the archive until you run 'dwcp replicate': " + error.detail();
  }
}

Task<void> StartGuard::acquire() {
  Registry& registry = context_.registry;
  const NodeId confirmed = lost_owner_;
  if (activity_) co_await await_silence();
  co_await check_cluster();
  if (!lost_owner_.text.empty()) {
    if (lost_owner_ != confirmed)
      throw Error(Errc::ownership_conflict,
                  "host '" + lost_owner_.text + "' has taken guest '" + vm_.text + "' meanwhile");
    if (!registry.known().is_dead(lost_owner_)) {
      if (!registry.members().is_silent(lost_owner_))
        throw Error(ErrorKind::still_active, "host '" + lost_owner_.text + "' still responds; power it off, and retry");
      co_await registry.bury(lost_owner_.text);
    }
  }
  acp::Order claim = acp::Claim{repository_.uuid, context_.self, next_epoch_};
  co_await registry.order(std::move(claim));
}

}  // namespace dwcp::node
