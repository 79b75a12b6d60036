// Guests that leave hosts which must be empty: how long it takes, and how ours go.
#pragma once

#include "bench/peers/placement/cluster.hpp"

namespace dwcp::bench::placement {

// Who goes from where to where, in this order from each host.
struct Leaving {
  Room guest;
  Index from = 0, to = 0;
};

// What all sides have in common.
struct Wires {
  std::size_t at_once = 4;                        // guests that a host sends at the same time
  BitRate each_most{10'000'000'000};              // that one migration can use
  Duration each_least = std::chrono::seconds(1);  // to prepare and to hand over
  std::uint64_t rack_share = 4;                   // a rack's uplink carries what its hosts could send, divided by this
};

// Links are shared max-min fairly.
double seconds_for(const Cluster& cluster, const Wires& wires, const std::vector<Leaving>& leaving);

// Nobody is faster: every host has to send what is on it, every rack what finds no room there, and each guest takes its
// time. `rooms`: as for ours().
double seconds_at_least(const Cluster& cluster, const Wires& wires, const std::vector<Leaving>& leaving,
                        const std::vector<Room>& rooms);

// Hosts and an order for guests that leave, as `dwcp evacuate` plans them; `rooms`: what is left on each host, none on
// those that are to be empty.
std::vector<Leaving> ours(const Cluster& cluster, const Wires& wires, const std::vector<Leaving>& leaving,
                          std::vector<Room> rooms);

}  // namespace dwcp::bench::placement
