// The settings of a host's edge network.
#pragma once

#include <functional>
#include <map>

#include "engine/amst/options.hpp"

namespace dwcp::edge {

using platform::Endpoint;

struct Config {
  std::shared_ptr<const amst::Self> self = {};  // null: this host has no part in an edge network
  platform::StreamOptions streams = {};
  std::vector<Endpoint> addresses = {};  // where edge hosts reach this host

  // Of a core host.
  bool gateway = true;
  BitRate relay_rate{100'000'000};

  // Of an edge host.
  std::string site = {};                                            // empty on a core host
  std::map<std::string, std::vector<Endpoint>> seeds = {};          // the core hosts in its configuration
  std::function<Task<std::vector<Endpoint>>(NodeId)> resolve = {};  // looks up the DNS names of a seed
};

}  // namespace dwcp::edge
