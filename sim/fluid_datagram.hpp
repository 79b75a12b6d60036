// A UDP socket of fleet simulations: one event per message, without ns-3's IP stack.
#pragma once

#include "engine/platform/datagram.hpp"
#include "sim/context.hpp"
#include "sim/flow/host.hpp"

namespace dwcp::sim {

// `at` names a port. Throws system_error(address_in_use).
platform::Datagram fluid_datagram(Context& context, flow::Host& host, const platform::Endpoint& at);

}  // namespace dwcp::sim
