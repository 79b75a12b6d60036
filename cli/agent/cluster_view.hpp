// What a person sees of a whole cluster.
#pragma once

#include <string>

#include "engine/api/messages/cluster.hpp"
#include "engine/api/messages/registry.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// Hosts with their guests, what is on the move, what ended of late, and paths. `rows`: of a screen that it is to fit;
// what does not is counted. 0: as long as it needs.
std::string render_cluster(const api::v1::State& state, const reports::Style& style, std::size_t rows = 0);

// The same state with nothing but the guests of that name or UUID, and their migrations.
api::v1::State only_guest(api::v1::State state, const std::string& guest);
// With the guests that run nowhere, which the registry has: what a lost host said of them is old.
api::v1::State with_waiting(api::v1::State state, const api::v1::Registry& registry);
// Where these guests are, and how they came there.
std::string render_guests(const api::v1::State& state, const reports::Style& style);

// Whether another host has ever been heard of: if not, the host's own status says more.
bool has_others(const api::v1::State& state);

}  // namespace dwcp::cli
