// An error that Replicating::snapshot() and the loop agree on.
#pragma once

#include "engine/base/error.hpp"

namespace dwcp::replication {

// The guest is shut off, and has a disk that only its running hypervisor can read.
constexpr Errc unreadable_while_stopped = Errc::unsupported_stream;

}  // namespace dwcp::replication
