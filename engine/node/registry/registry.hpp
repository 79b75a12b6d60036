// This host's part in the cluster's registry: what is decided about its guests, and who decides.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "engine/acp/service/status.hpp"
#include "engine/node/ha/fence.hpp"
#include "engine/node/ha/restarts.hpp"
#include "engine/node/host/neighbours.hpp"
#include "engine/node/host/registry_arbiter.hpp"
#include "engine/node/registry/etcd_watch.hpp"
#include "engine/node/registry/membership.hpp"
#include "engine/node/state/config.hpp"
#include "engine/node/state/hold.hpp"

namespace dwcp::acp {
class Domain;
struct GroupStatus;
class Realm;
class Service;
}  // namespace dwcp::acp

namespace dwcp::node {

class Registry {
 public:
  // In the state folder: the next life of the agent begins a registry, and removes the file. Written by who makes a
  // cluster.
  static constexpr const char* begin_mark = "registry.begin";

  // References outlive it. Precondition: config.registry.
  Registry(platform::Platform& platform, migration::Hypervisor& hypervisor, const NodeConfig& config,
           std::shared_ptr<const Neighbours> neighbours);

  // Before run(): how the other hosts are asked what they run.
  void ask_through(std::shared_ptr<Others> others);
  // Takes part, and tells which guests are here, until cancelled.
  Task<void> run();
  void accept(std::shared_ptr<amst::Session> session, ByteVector first);

  migration::Arbiter& arbiter() { return arbiter_; }
  acp::ServiceStatus status() const;
  // Brings the part of status() up to date that is costly to poll.
  Task<void> check_alarms();
  const acp::Registry& known() const { return decisions_->known(); }
  // The part of that which all hosts agree on, without the decisions of this host's group.
  const acp::Registry& agreed() const;
  std::vector<acp::GroupStatus> groups() const;  // of domains that decide about their own guests
  // By what was decided of a host; empty: it may have some.
  std::string why_no_guests(const NodeId& host) const;
  std::string why_no_guests() const;
  bool is_byzantine() const { return byzantine_; }
  Members& members() { return members_; }
  // From a host to those that vote, by its word; empty: it has said nothing, or all trust one another.
  std::map<std::string, Duration> round_trips_of(const std::string& host) const;
  Restarts& restarts() const { return *restarts_; }
  const Fence* fence() const { return fence_.get(); }  // null: none is configured
  // As the port of decisions (engine/acp/core/decisions.hpp); order() throws Error with what a refusal means.
  Task<void> refresh() { return decisions_->refresh(); }
  Task<acp::Answer> order(acp::Order order) { return arbiter_.order(std::move(order)); }
  // A setting as text; empty if it does not exist.
  std::string text(std::string_view key) const;
  // Overwrites a setting. Throws Error(ownership_conflict) if another host writes it at the same time.
  Task<void> put(std::string key, std::string value);

  // The hold on a host that did not answer. It closes that host when it returns, until it is released there.
  std::optional<Hold> deferred_hold(const std::string& host) const;
  Task<void> defer_hold(std::string host, std::optional<Hold> hold);

  // Orders of an operator. Throw Error as the service and the registry do; Error(refused) where others decide.
  Task<void> begin();
  Task<void> recover();
  Task<void> leave();
  // `host` is confirmed dead, and nothing runs there; or it is back. Error(not_found): nobody has that name.
  Task<void> bury(std::string host);
  Task<void> revive(std::string host);
  // Takes a dead host out of the cluster, and confirms its death.
  Task<void> remove(std::string host);

 private:
  bool has_majority() const;
  std::shared_ptr<acp::Service> hosts() const;  // throws Error(refused) where others decide
  Task<void> begin_if_marked();
  Task<void> find_hosts();
  Task<void> come_back();
  void must_know(const std::string& host) const;
  Task<void> tell_guests();
  Task<void> look_at_guests();
  Task<void> claim(VmId vm, std::string guest);

  platform::Platform& platform_;
  migration::Hypervisor& hypervisor_;
  const NodeId self_;
  const std::shared_ptr<const Neighbours> neighbours_;
  const std::shared_ptr<acp::Realm> realm_;  // one of these two decides, and the other is null
  const std::shared_ptr<acp::Etcd> etcd_;
  const std::shared_ptr<acp::Domain> domain_;        // over the realm
  const std::shared_ptr<acp::Decisions> decisions_;  // the one that does
  const std::unique_ptr<EtcdWatch> watch_;           // of etcd
  RegistryArbiter arbiter_;
  const std::shared_ptr<Restarts> restarts_;
  const std::shared_ptr<Fence> fence_;
  const bool byzantine_, can_fence_;
  Members members_;
  std::map<std::string, unsigned> missed_;  // guests that are ours by the registry, and how often they were not here
};

}  // namespace dwcp::node
