// Where a host stands and what it has, as its operator says.
#pragma once

#include <string>
#include <vector>

namespace dwcp::node {

struct HostPlace {
  std::string site = {}, rack = {};  // empty: not said
  std::vector<std::string> has = {};
  friend bool operator==(const HostPlace&, const HostPlace&) = default;
};

}  // namespace dwcp::node
