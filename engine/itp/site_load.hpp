// The hosts of one site and their movable guests, as input for the solver. Internal to plan.hpp.
#pragma once

#include <array>

#include "engine/itp/placing.hpp"

namespace dwcp::itp {

// Bytes, vCPUs and busy CPUs.
struct Usage {
  double memory = 0, vcpus = 0, cpu = 0;

  void add(const Usage& other, double factor = 1) {
    memory += factor * other.memory;
    vcpus += factor * other.vcpus;
    cpu += factor * other.cpu;
  }
};
using Dimension = double Usage::*;
inline constexpr std::array<Dimension, 3> dimensions{&Usage::memory, &Usage::vcpus, &Usage::cpu};

struct SiteLoad {
  struct Host {
    Index index = 0;  // in the fleet
    Usage size = {};
    Usage used = {};  // once the migrations in progress have completed
    bool accepts = false, in_use = false, has_fixed_guest = false;
  };
  // A guest, or the guests of one host that affinity rules connect.
  struct Item {
    std::vector<Index> guests;
    Index host = 0;  // in `hosts`
    Usage usage = {};
  };
  std::vector<Host> hosts;
  std::vector<Item> items;
  Usage size, used;       // of all hosts
  bool measured = false;  // some guest has a CPU load; otherwise `cpu` counts vCPUs

  // In millionths of the average host.
  Amount scaled(Dimension dimension, double value) const;
};

// One entry per site that has movable guests. Hosts of unknown size are left out.
std::vector<SiteLoad> site_loads(const Fleet& fleet, const Placing& placing);

}  // namespace dwcp::itp
