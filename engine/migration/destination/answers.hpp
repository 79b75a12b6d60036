// The destination's answers to a source that commits or aborts a hand-over.
#pragma once

#include "engine/migration/agent_state.hpp"

namespace dwcp::migration {

// Throws Error(protocol_error) for a message of another phase.
Task<void> answer_source(Agent::State& agent, Arrival& arrival, const Message& message);
// Answers until the source closes the session, and then throws as the session does.
Task<void> answer_all(Agent::State& agent, Arrival& arrival);

}  // namespace dwcp::migration
