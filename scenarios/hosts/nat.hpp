// Puts a host behind NAT. It accepts connections only from its own site. A connection to the outside is reset by its
// next data after it has been idle for too long, or after the public address has changed. No address is rewritten.
#pragma once

#include <functional>

#include "engine/platform/platform.hpp"

namespace dwcp::scenarios {

struct Nat {
  static constexpr Duration mapping_timeout = std::chrono::minutes(2);

  std::function<bool(const asio::ip::address&)> is_inside;
  std::function<unsigned()> public_address;  // any number that changes with it
};

// `inner` outlives the result.
std::unique_ptr<platform::Platform> behind_nat(platform::Platform& inner, Nat nat);

}  // namespace dwcp::scenarios
