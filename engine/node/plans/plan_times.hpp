// When the moves of a plan will be over, from what each of them will take, and whether that is in time. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/node/forecasts/forecast.hpp"

namespace dwcp::node {

// How many guests one host gives away at once, and takes; more wait for their turn.
struct Turns {
  unsigned outgoing_max = 4, incoming_max = 8;
  unsigned total_max = 0;               // of the whole plan; 0: no limit
  std::vector<std::string> first = {};  // PlanOptions::first
};
// `going`: moves that are under way, by their number in the plan.
bool has_turn(const Plan& plan, const PlannedMove& move, const std::set<std::size_t>& going, Turns turns);
// Moves those that start now from `waiting` to `going`, and returns them. They are spread over the hosts' ports.
std::vector<std::size_t> take_turns(const Plan& plan, std::set<std::size_t>& waiting, std::set<std::size_t>& going,
                                    const Turns& turns);

// By move, how many others leave its host or go to where it goes meanwhile.
std::vector<unsigned> moves_beside(const Plan& plan, Turns turns);

// Fills what is forecast of the plan and its moves. `said`: of each move alone, in their order. `left`: until the
// plan's deadline; none: it has none.
void tell_times(Plan& plan, const std::vector<Foretold>& said, Turns turns, std::optional<Duration> left);

}  // namespace dwcp::node
