// Races alternatives with staggered starts, as Happy Eyeballs (RFC 8305) does for addresses.
#pragma once

#include <functional>
#include "engine/platform/platform.hpp"

namespace dwcp::platform {

// Starts `attempt(0)`, and each further one after `delay`, or as soon as all earlier ones have failed. Returns the
// index of the first that succeeds, after the others were cancelled and have ended. If all fail, rethrows the first
// attempt's failure.
Task<std::size_t> first_to_succeed(Platform& platform, std::size_t count, Duration delay,
                                   std::function<Task<void>(std::size_t)> attempt);

}  // namespace dwcp::platform
