// What a node is configured with. Files, sockets and hypervisors are configured where they are (cli/agent).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/acp/council/electorate.hpp"
#include "engine/acp/etcd/etcd.hpp"
#include "engine/migration/agent.hpp"
#include "engine/node/state/host_place.hpp"
#include "engine/node/state/host_price.hpp"
#include "engine/node/state/host_wires.hpp"
#include "engine/node/state/watchdog.hpp"

namespace dwcp::archive {
struct Bucket;
}

namespace dwcp::acp {
class QuorumMarkStore;
}

namespace dwcp::node {

// How hosts that are lost are switched off, and so confirmed dead.
struct FenceConfig {
  std::string program;                          // for people
  Duration after = std::chrono::minutes(2);     // that the others have found a host dead
  Duration patience = std::chrono::minutes(1);  // with the program
  // Returns when that host is off. Throws Error when that is not known, saying why. Null: only hosts with a watchdog of
  // their own are known to be off, after a while.
  std::function<Task<void>(std::string host)> switch_off = {};
  // Throws Error unless that host's fence device responds. It switches nothing. Null: there is no safe test.
  std::function<Task<void>(std::string host)> test = {};
  bool fast = false;  // short timeouts and margins: see FenceTiming
};

// How this host takes part in what the cluster decides.
struct RegistryConfig {
  unsigned voters = 5;                       // at most: 1, 3, 5 or 7
  bool witness = false;                      // votes, and takes no guests
  std::optional<acp::EtcdConfig> etcd = {};  // decides in place of the hosts
  // None: lost hosts are confirmed dead by people only, and no guest of this host is bound to a majority.
  std::optional<FenceConfig> fence = {};
  Duration lease = std::chrono::seconds(30);  // of protected guests, with a fence
  // Hosts that are to vote, of parties that need not trust one another; none: hosts do. The same on all hosts: when
  // enough are configured otherwise, the registry passes on.
  std::optional<acp::Electorate> parties = {};
  std::optional<acp::VoterSecret> secret = {};  // of this host's vote among parties; none: it has none
  std::optional<WatchdogConfig> watchdog = {};
  // Hosts that decide among themselves about their own guests, by domain (engine/acp/domain). The same on all hosts.
  std::map<std::string, std::vector<std::string>> groups = {};
  std::shared_ptr<acp::QuorumMarkStore> quorum_mark = {};  // detects a restored state directory
};

// A program that this host's configuration names. It gets `variables` as its environment. Throws Error unless it
// succeeds within `timeout`.
using Hook = std::function<Task<void>(std::map<std::string, std::string> variables, Duration timeout)>;

struct NodeConfig {
  migration::AgentConfig agent;
  // All paths to the agent of each peer, by the peer's name; none of one that only agent.find_peer can tell of.
  std::map<std::string, std::vector<platform::Endpoint>> peers;
  unsigned outgoing_max = 4;      // migrations out of here that run at once, >= 1; more wait their turn
  migration::Policy policy;       // of migrations whose order says nothing else
  std::string version;            // of the program, for status
  bool named_peers_only = false;  // no migration to an ADDRESS:PORT
  // Finds the hosts that peers know of, and is found, by datagrams at the first endpoint that the agent listens at.
  bool discovery = false;
  std::optional<RegistryConfig> registry = {};  // none: hosts settle their hand-overs between themselves
  HostPlace place = {};
  HostWires wires = {};
  // For test networks without certificates: agents serve and query the API at this port, unauthenticated. 0: off.
  std::uint16_t plain_api_port = 0;
  std::map<std::string, Hook> hooks = {};
  std::vector<std::shared_ptr<archive::Bucket>> buckets = {};
  HostPrice price = {};
  // The POSIX TZ string of a zone such as "Europe/Berlin"; empty if it is unknown.
  std::function<std::string(const std::string&)> time_zone_rule = {};
};

}  // namespace dwcp::node
