// Streams whose bytes cost CPU time: TLS and socket copies on any core, and bookkeeping on the one control thread.
#pragma once

#include "engine/platform/stream.hpp"
#include "sim/compute.hpp"

namespace dwcp::sim {

platform::Stream charged(platform::Stream stream, Context& context, Compute& compute);
std::unique_ptr<platform::Listener> charged(std::unique_ptr<platform::Listener> listener, Context& context,
                                            Compute& compute);

}  // namespace dwcp::sim
