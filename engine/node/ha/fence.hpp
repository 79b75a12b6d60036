// Switches lost hosts off, and confirms them dead, without a person: only hosts that have protected guests or block
// the start of one, and only when all others have found them dead for long. One host does it at a time; the registry
// says which. Hosts with a watchdog need nobody: after a while their protected guests are off, or they have started
// anew.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "engine/node/ha/fence_timing.hpp"
#include "engine/node/ha/host_book.hpp"
#include "engine/node/ha/restart_book.hpp"
#include "engine/node/host/registry_arbiter.hpp"
#include "engine/node/state/config.hpp"

namespace dwcp::node {

// How long a host must have been silent before it is switched off: its lease has run out by its own clock, too,
// whatever that and a pause of its agent make of it.
Duration silence_needed(Duration after, Duration lease);

class Fence : public std::enable_shared_from_this<Fence> {
 public:
  static constexpr Duration look_every = std::chrono::seconds(5);
  static constexpr Duration again_after = std::chrono::minutes(1);   // what failed is tried again by this host
  static constexpr Duration doubt_after = std::chrono::seconds(30);  // of silence, at most
  static constexpr std::string_view keys = "fence/";                 // of settings: who switches which host off

  // Whether nobody hears that host, though it has not left.
  using IsSilent = std::function<bool(const NodeId& host)>;
  // References outlive it.
  Fence(platform::Platform& platform, FenceConfig config, Duration lease, std::shared_ptr<acp::Decisions> decisions,
        RegistryArbiter& arbiter, NodeId self, IsSilent is_silent);

  struct Cluster {
    std::function<std::vector<NodeId>()> members;  // the other hosts
    std::function<std::set<NodeId>()> blocking;    // as Restarts::blocking_hosts()
    std::function<bool()> has_valid_certificate;   // without one, healthy hosts appear silent
  };
  // Before run().
  void know(Cluster cluster) { cluster_ = std::move(cluster); }
  // Until cancelled.
  Task<void> run();
  const std::string& program() const { return config_.program; }
  // Why the last host that was to be switched off may not be; empty: it is.
  const std::string& trouble() const { return trouble_; }

 private:
  const acp::Registry& known() const { return decisions_->known(); }
  std::vector<NodeId> suspects();
  bool is_due(const NodeId& host);
  bool is_fast(const NodeId& host) const { return config_.fast && lease_of(host) < FenceTiming::standard_lease_min; }
  FenceTiming timing_of(const NodeId& host) const { return FenceTiming::of(is_fast(host)); }
  Duration silence_of(const NodeId& host) const;  // that is needed
  bool relies_on_watchdog(const NodeId& host);
  Task<void> try_doubt(NodeId host);
  Task<void> try_fence(NodeId host);
  Task<void> for_each(const std::vector<NodeId>& hosts, Task<void> (Fence::*step)(NodeId));
  Duration lease_of(const NodeId& host) const;
  Task<void> switch_off(NodeId host);
  Task<void> make_sure(NodeId host);
  // Its watchdog has seen to it.
  Task<bool> is_off_by_itself(NodeId host);
  Task<void> doubt(NodeId host);
  bool has_stood(const NodeId& host, Duration time);  // a doubt about it
  bool watchdog_has_expired(const NodeId& host);
  Duration watchdog_of(const NodeId& host);  // to what it counts; 0: there is none
  // None: another host is at it.
  Task<std::optional<Version>> take_turn(NodeId host);
  Task<void> end_turn(NodeId host, Version turn);

  platform::Platform& platform_;
  const FenceConfig config_;
  const Duration lease_;  // assumed for a host that has published none
  Cluster cluster_;
  const std::shared_ptr<acp::Decisions> decisions_;
  RegistryArbiter& arbiter_;
  const NodeId self_;
  const IsSilent is_silent_;
  RestartBook book_;
  HostBook hosts_;
  std::map<NodeId, TimePoint> silent_;  // since when
  std::map<NodeId, TimePoint> again_;
  struct Turn {
    Version version;
    TimePoint seen{};
  };
  std::map<NodeId, Turn> turns_;   // of others
  std::map<NodeId, Turn> doubts_;  // as they were seen last
  std::string trouble_;
  NodeId troubled_;
};

}  // namespace dwcp::node
