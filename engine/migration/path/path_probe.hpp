// Finds out what a path is where no migration has told it yet. Internal to this folder.
#pragma once

#include "engine/migration/agent_state.hpp"

namespace dwcp::migration {

// For a migration that is about to choose by mode_of() or agent.paths, in the session that it will have. Nothing is
// sent over far paths. Where the round trip is a datacenter's it sends at most `most`, and `probe_bytes`, for at most
// `probe_time` and `probe_round_trips`; for another `probe_time` while it cannot tell what holds it back, and for up
// to ten more while the agents wait for a CPU. A destination takes and forgets pages that come before an offer: so this
// is nothing new to any agent. True: the line held it back, and no processor.
Task<bool> probe_path(Agent::State& agent, amst::Session& session, Bytes most);
// The transport times each burst itself, so it sees a fast link even while the agents wait for a CPU.
bool bursts_were_fast(const amst::Stats& stats);

// Where processors were what limited, a path next door that carries so much is taken to carry a datacenter's gigabit.
constexpr BitRate worth_trying(300'000'000);
constexpr Bytes probe_bytes = MiB(16);
constexpr Duration probe_time = std::chrono::milliseconds(35);
constexpr int probe_round_trips = 4;

}  // namespace dwcp::migration
