// One host's part in failover. This class assembles the parts of this directory, and takes the operator's requests.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "engine/migration/agent.hpp"
#include "engine/migration/restarting.hpp"
#include "engine/node/ha/census.hpp"
#include "engine/node/ha/restart_book.hpp"
#include "engine/node/ha/start_plan.hpp"
#include "engine/node/host/registry_arbiter.hpp"
#include "engine/node/state/watchdog.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {

class LocalGuests;
class ProtectionStore;

// When a host may take a guest of a dead one, counted from when it saw that guest without a host; none: it has no room
// for it. `promised`: of its memory, to guests that are not started yet.
std::optional<Duration> turn_to_take(Bytes guest, Bytes promised, const migration::HostResources& room);

class Restarts : public std::enable_shared_from_this<Restarts> {
 public:
  static constexpr Duration idle_for = std::chrono::seconds(5);  // while no guest of the cluster is protected
  static constexpr Duration look_every = std::chrono::seconds(1);
  static constexpr Duration hurry_every = std::chrono::milliseconds(250);  // while guests were lost just now
  static constexpr Duration renew_every = std::chrono::seconds(5);         // what is said of this host's guests
  static constexpr Duration spread = std::chrono::seconds(4);  // between the turns of an empty host and a full one
  static constexpr std::size_t starts_at_once = 8;
  // Of a guest that was taken; then another host may have it. Where nothing can change the reason, one is enough.
  static constexpr unsigned tries_most = 3;
  static constexpr Duration tell_every = std::chrono::seconds(15);        // of this host's room, when it has changed
  static constexpr Duration look_again_every = std::chrono::seconds(15);  // at what stood in the way here

  // What this host's agent knows.
  struct Here {
    std::function<bool()> is_ready;
    std::function<bool()> takes_guests;
    std::function<bool(const VmId&)> is_moving;  // it is decided that it leaves, or it is on its way here
    HostPlace place = {};
    std::function<bool(const VmId&)> is_migrating = {};         // from here, in any phase
    std::function<bool(const std::string&)> is_promoting = {};  // from a replica; by UUID
  };
  // `closed`: why this host takes no guests; empty: it does. The agent outlives who asks.
  static Here here(const migration::Agent& agent, std::function<std::string()> closed, HostPlace place = {});

  // References outlive it.
  Restarts(platform::Platform& platform, migration::Hypervisor& hypervisor, std::shared_ptr<acp::Decisions> decisions,
           RegistryArbiter& arbiter, NodeId self);

  // Before run().
  void know(Here here);
  struct Peers {
    std::function<Task<Census>()> census;          // null: hosts cannot be asked, so the registry alone is trusted
    std::function<std::vector<NodeId>()> members;  // the other hosts that may run guests
    bool can_fence = false, byzantine = false;     // as in GuestFacts
  };
  void know_peers(Peers peers);
  // Likewise: protected guests end here when no majority was heard for so long.
  void hold_lease(Duration lease, std::optional<WatchdogConfig> watchdog = {});
  // Until cancelled.
  Task<void> run();
  // The agent is about to end, while run() still goes on: a watchdog that counts is stopped. Protected guests run on
  // when the cluster hears of that; else they end.
  Task<void> lay_down();
  // Why the watchdog does not do its part; empty: it does, or there is none.
  const std::string& watchdog_trouble() const;
  bool watchdog_armed() const;
  LocalGuests& local_guests();
  // For failovers to replicas. The second is Lease::permit_start().
  ProtectionStore& store();
  Task<std::shared_ptr<void>> permit_start();

  // A guest that is here. From when this returns it starts elsewhere when this host is confirmed dead. Throws Error:
  // not_found, refused naming what ties it to this host, bad_value for a definition that the registry cannot keep.
  Task<void> protect(VmId vm);
  // By its UUID, wherever it is.
  Task<void> unprotect(std::string guest);
  bool is_protected(const std::string& guest) const;
  // Why a protected guest of this host could not be started elsewhere at present, or was not started here; empty: it
  // could, as far as is known here.
  std::string trouble(const std::string& guest) const;
  // Whether this host has a stale copy of the guest, which it has paused.
  bool is_quarantined(const std::string& guest) const;
  // Silent hosts that must be fenced before a guest can start here.
  std::set<NodeId> blocking_hosts() const;
  // It is this host's, and was not started here yet: it is not gone.
  bool is_awaited(const std::string& guest);

  // A protected guest that runs nowhere, although its host is confirmed dead, or could not start it.
  struct Waiting {
    std::string guest, name;
    NodeId owner;
    std::vector<Refusal> refusals = {};  // hosts that tried
    NodeId next = {};                    // that is to start it
    std::string why = {};                // where there is none
    std::string text() const;            // for people, with the remedy
  };
  std::vector<Waiting> waiting();
  // By name or UUID.
  std::optional<Waiting> find_waiting(const std::string& guest);
  // All hosts may try again to start it. By its UUID.
  Task<void> try_again(std::string guest);
  // This host was taken for dead, and is not: guests that others took over meanwhile end here. For hosts that
  // cannot take a census.
  Task<void> give_up_taken();

 private:
  struct Parts;
  std::shared_ptr<Parts> parts_;
};

}  // namespace dwcp::node
