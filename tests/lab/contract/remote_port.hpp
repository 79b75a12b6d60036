// The Hypervisor port of a process on another lab host, as far as a destination needs it.
#pragma once

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::contract {

// `socket` is the path on which serve_port() listens.
std::unique_ptr<migration::Hypervisor> connect_remote_port(platform::Platform& platform, const std::string& socket);
// Runs until it is cancelled.
Task<void> serve_port(platform::Platform& platform, migration::Hypervisor& port, std::string socket);

}  // namespace dwcp::contract
