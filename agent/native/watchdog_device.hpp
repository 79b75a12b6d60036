// Linux's watchdog devices, as the kernel's documentation describes them (watchdog/watchdog-api). Opening one begins
// its count, so nothing here does before start().
#pragma once

#include <memory>
#include <string>

#include "agent/config.hpp"
#include "engine/node/state/watchdog.hpp"

namespace dwcp::agent {

// What cannot work, beginning with the key's place: ".watchdog: ..."; empty: nothing is seen. Opens nothing.
std::string watchdog_objection(const FenceSection& wanted);

std::shared_ptr<node::Watchdog> watchdog_at(const std::string& path);

}  // namespace dwcp::agent
