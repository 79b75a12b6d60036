// Typed access to what the registry holds for failover. Pointers and references are not valid across a suspension.
// The tasks throw Error as RegistryArbiter::order() does.
#pragma once

#include "engine/node/ha/start_plan.hpp"
#include "engine/node/host/registry_arbiter.hpp"
#include "engine/node/state/policy.hpp"
#include "engine/platform/mutex.hpp"

namespace dwcp::node {

// The setting "leases/HOST" holds that host's lease: layout u8, seconds u32. Agents up to cc020838 publish none.
std::optional<Duration> published_lease(const acp::Registry& known, const NodeId& host);

class ProtectionStore {
 public:
  // The references outlive this object.
  ProtectionStore(platform::Platform& platform, std::shared_ptr<acp::Decisions> decisions, RegistryArbiter& arbiter,
                  NodeId self);

  const NodeId& self() const { return self_; }
  const acp::Registry& known() const { return decisions_->known(); }
  bool has_quorum() const { return arbiter_.can_decide(); }
  Task<void> refresh();
  // Until then known() may be empty or outdated.
  bool was_refreshed() const { return refreshed_; }
  const RestartBook& book();
  const HostBook& hosts();
  const StartPlan& plan();
  // Null unless the guest is replicated. Then no other host has its current disks.
  const ReplicationPolicy* replication(std::string_view guest) { return policies().active(guest); }
  const PolicyTable& policies();
  bool is_protected(std::string_view guest) const;
  // Null unless the guest is protected and belongs to this host.
  const acp::Guest* own(std::string_view guest) const;
  // The placement rule that forbids the guest on this host; empty if there is none.
  std::string violated_rule(const std::string& guest) { return rule_against(known(), book(), hosts(), guest, self_); }

  Task<acp::Answer> order(acp::Order order) { return arbiter_.order(std::move(order)); }
  // Compare-and-set with retries. `change` computes the write from known(), or returns none if nothing is left to do.
  using Change = std::function<std::optional<acp::Set>()>;
  Task<void> update(Change change);
  // Does nothing unless this host still owns the guest under `record.epoch`.
  Task<void> keep(RestartRecord record);
  Task<void> drop(std::string guest);
  Task<void> publish_lease(Duration lease);
  // Asks another host to check this one's lease (lease_relay.hpp). Null if hosts do not trust each other.
  std::function<Task<void>(NodeId)> lease_relay;

  // These two do nothing unless this host owns the guest. The first records why it is not started.
  Task<void> report(std::string guest, std::string reason, bool is_observable = false);
  Task<void> give_back(std::string guest);
  Task<void> withdraw_refusal(std::string guest);
  Task<void> clear_refusals(std::string guest);
  // Every host may try again, also with an abandoned guest.
  Task<void> retry(std::string guest);

  // Moves the ownership from or to this host. Throws Error(ownership_conflict) if the entry is no longer `seen`.
  Task<void> transfer(acp::Guest seen, NodeId to);
  // A new epoch for this host's guest: it cancels an open migration, and a former owner cannot take the guest back.
  Task<Epoch> advance_epoch(acp::Guest seen);

 private:
  Task<void> edit_refusals(std::string guest, std::function<void(Refusals&, const acp::Guest&)> edit);

  std::shared_ptr<acp::Decisions> decisions_;
  RegistryArbiter& arbiter_;
  NodeId self_;
  bool refreshed_ = false;
  RestartBook book_;
  HostBook hosts_;
  PolicyTable policies_;
  StartPlan plan_;
  std::optional<acp::Revision> planned_at_;
  std::shared_ptr<platform::Mutex> allocating_;  // new records would compete for one key
};

}  // namespace dwcp::node
