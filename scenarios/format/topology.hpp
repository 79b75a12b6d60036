// Where a scenario's hosts are, and what joins them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/fraction.hpp"
#include "engine/base/units.hpp"
#include "scenarios/format/agent_keys.hpp"
#include "scenarios/format/rate_trace.hpp"

namespace dwcp::scenarios {

using config::Fraction;

struct Host {
  std::string site;
  Bytes memory = GiB(64);
  unsigned cores = 8;
  std::optional<Duration> sync;
  bool rdma = false;
  std::string rack = {};                                // of its site
  std::vector<std::string> has = {};                    // what rules may ask for: "gpu"
  std::optional<Duration> setup = {}, switchover = {};  // of its hypervisor
  AgentKeys agent = {};
  bool transport_cost = false;
  double cpu_speed = 1;
  bool edge = false;
  unsigned max_workers = 128;  // of its libvirtd
  std::string pool = {};
};

// Defaults for the members of Host that have the same names.
struct HostProfile {
  double cpu_speed = 1;
  bool transport_cost = false;
  std::optional<Duration> setup = {}, switchover = {};
};

struct Link {
  std::string name;  // "a--b" when not given; a second one of the same pair "a--b-2"
  std::vector<std::string> between;
  BitRate rate{0};
  Duration delay{0};
  Duration jitter{0};
  Fraction loss{};
  double loss_burst = 1;
  Fraction duplicate{}, reorder{}, corrupt{};
  std::optional<Bytes> queue{};
  std::optional<std::string> trace{};  // of rates, relative to the scenario's file
  std::vector<RateSample> samples{};   // of the trace
  unsigned cost = 0;                   // of a way over it: routes take the least sum, then the least delay

  std::optional<std::size_t> entry{};  // its index in the file's `links`; unset for the links of a fabric
};

// Racks of equal hosts, each with a switch, and one spine that joins these.
struct Fabric {
  unsigned racks = 1, hosts = 1;  // hosts of each rack
  BitRate rate{0};                // of each host's port
  double oversubscription = 1;    // what the ports of a rack carry together, as a multiple of its uplink
  Duration delay = std::chrono::microseconds(1);  // of each link, one way
  Host host;                                      // each of them
};

enum class StorageScope { everywhere, site, rack };

struct Topology {
  Bytes mtu{9000};
  std::optional<Fabric> fabric;  // its parts are in `hosts`, `switches` and `links` too, once the scenario is read
  std::vector<std::string> sites;
  std::map<std::string, Host> hosts;
  std::vector<std::string> switches;
  std::vector<Link> links;
  Duration reroute = std::chrono::seconds(1);  // after a cut, or its end, until switches take the best way that is left
  StorageScope shared_storage = StorageScope::everywhere;
  HostProfile host_profile = {};  // already applied to `hosts`, once the scenario is read
};

}  // namespace dwcp::scenarios
