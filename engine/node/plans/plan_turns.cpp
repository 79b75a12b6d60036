// Which moves of a plan start next.
#include <algorithm>
#include <map>

#include "engine/node/plans/plan_times.hpp"

namespace dwcp::node {
namespace {

constexpr std::size_t turn_candidates_max = 512;

struct PortLoad {
  unsigned outgoing = 0, incoming = 0;
  Bytes waiting{0};  // memory that has yet to leave
};

bool goes_first(const PlannedMove& move, const Turns& turns) {
  return std::ranges::contains(turns.first, move.uuid) || std::ranges::contains(turns.first, move.guest);
}

}  // namespace

std::vector<std::size_t> take_turns(const Plan& plan, std::set<std::size_t>& waiting, std::set<std::size_t>& going,
                                    const Turns& turns) {
  std::map<std::string_view, PortLoad> loads;
  const auto count = [&](std::size_t index) {
    ++loads[plan.moves[index].from].outgoing;
    ++loads[plan.moves[index].to].incoming;
  };
  std::ranges::for_each(going, count);
  const auto has_slots = [&](std::size_t index) {
    return loads[plan.moves[index].from].outgoing < std::max(1U, turns.outgoing_max) &&
           loads[plan.moves[index].to].incoming < std::max(1U, turns.incoming_max);
  };
  std::vector<std::size_t> started;
  while (turns.total_max == 0 || going.size() < turns.total_max) {
    std::vector<std::size_t> candidates;
    for (auto next = waiting.begin(); next != waiting.end() && candidates.size() < turn_candidates_max; ++next)
      if (has_slots(*next)) candidates.push_back(*next);
    if (candidates.empty()) break;
    for (auto& [host, load] : loads) load.waiting = Bytes(0);
    for (const std::size_t index : candidates) loads[plan.moves[index].from].waiting += plan.moves[index].memory;
    // The least busy ports, and then the source that would finish last.
    const auto rank = [&](std::size_t index) {
      const PortLoad &from = loads[plan.moves[index].from], &to = loads[plan.moves[index].to];
      return std::tuple(std::max(from.outgoing, to.incoming), from.outgoing + to.incoming, ~from.waiting.value);
    };
    const auto urgent =
        std::ranges::find_if(candidates, [&](std::size_t i) { return goes_first(plan.moves[i], turns); });
    const std::size_t chosen = urgent != candidates.end() ? *urgent : std::ranges::min(candidates, {}, rank);
    waiting.erase(chosen);
    going.insert(chosen);
    count(chosen);
    started.push_back(chosen);
  }
  return started;
}

}  // namespace dwcp::node
