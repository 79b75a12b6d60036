// What a host's vote is signed with, where hosts of several parties decide: a file in the agent's state folder, beside
// the votes. Whoever has lost what it signed has lost the key, too, and does not vote again by mistake.
#pragma once

#include <filesystem>
#include <optional>

#include "agent/system.hpp"
#include "engine/acp/council/electorate.hpp"

namespace dwcp::agent {

// None: there is no such file. Errors: storage_failed, or bad_value for one that is no key.
Result<std::optional<acp::VoterSecret>> read_voter_secret(const std::filesystem::path& state,
                                                          const System& system = native_system());
// Makes one where there is none. Throws Error(storage_failed).
acp::VoterSecret keep_voter_secret(const std::filesystem::path& state, System& system = native_system());

}  // namespace dwcp::agent
