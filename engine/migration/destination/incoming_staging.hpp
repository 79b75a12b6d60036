// What a destination hears while it loads a guest, and how it keeps a staged one out of maintenance mode. Internal to
// this directory.
#pragma once

#include "engine/migration/agent_state.hpp"

namespace dwcp::migration {

// Runs in `loading` until that is cancelled. Throws if the source aborts, or if this host refuses the switchover.
Task<void> listen_while_loading(Agent::State& agent, std::shared_ptr<Arrival> arrival, Agent::State::Coming key,
                                platform::Scope& loading);

// Throws Error(refused) if this host is in maintenance mode.
void refuse_in_maintenance(const Agent::State& agent);

}  // namespace dwcp::migration
