// What a rented host costs, in the operator's currency.
#pragma once

#include <string>

namespace dwcp::node {

struct HostPrice {
  std::string provider = {};
  double per_hour = 0;
  double egress_per_gib = 0;  // for data that leaves its site
  friend bool operator==(const HostPrice&, const HostPrice&) = default;
};

}  // namespace dwcp::node
