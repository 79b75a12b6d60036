// A generated cluster, and schedulers that others use: each gives one guest after another a host.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "engine/base/random.hpp"
#include "engine/base/units.hpp"
#include "engine/itp/model.hpp"

namespace dwcp::bench::placement {

using itp::Index;
using itp::Places;

constexpr itp::Amount promised = 4;  // guests' processors for each that is there

// What a host has and a guest needs.
struct Room {
  itp::Amount memory = 0;  // MiB
  itp::Amount processors = 0;

  bool holds(const Room& guest) const { return guest.memory <= memory && guest.processors <= processors; }
  void take(const Room& guest) {
    memory -= guest.memory;
    processors -= guest.processors;
  }
};

struct Cluster {
  std::vector<Room> hosts = {};  // processors that may be promised, not those that are there
  std::vector<BitRate> rates = {};
  std::vector<Index> racks = {};
  std::vector<Room> guests = {};
};

// Two thirds of the guests have one processor and at most 2 GiB. Hosts are of two generations.
Cluster generated_cluster(std::size_t hosts, std::size_t guests, Random& random);

enum class Scheduler { first_fit, best_fit, weigher, random };
constexpr std::array<const char*, 4> scheduler_names{"first fit", "best fit", "weigher", "random"};

// The weigher adds the free memory and the free processors of each host that has room, each as a share between the
// least and the most of these hosts, as OpenStack Nova's does, and takes the host with most; `stack`: with least (its
// multipliers are then -1).
struct Choosing {
  Scheduler scheduler;
  bool stack = false;
};

// Hosts for `guests`, one after another, in what is left in `rooms`. None: one of them finds no room.
std::optional<Places> schedule(const Choosing& choosing, const std::vector<Room>& guests, std::vector<Room>& rooms,
                               Random& random);

}  // namespace dwcp::bench::placement
