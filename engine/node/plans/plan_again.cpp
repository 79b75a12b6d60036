#include "engine/node/plans/plan_again.hpp"

#include <algorithm>
#include <set>

#include "engine/node/forecasts/admission.hpp"
#include "engine/node/messages/control_report.hpp"
#include "engine/node/state/inventory.hpp"

namespace dwcp::node {
namespace {

// Forecasts are of migrations; asking hosts to begin them, and hearing of their end, comes on top.
constexpr Duration late_by = std::chrono::seconds(2);
// What has arrived is thrown away for the other host, so that has to be much better.
constexpr std::uint64_t better_by = 2;
constexpr Duration saves_least = std::chrono::seconds(10), silent_from = std::chrono::seconds(5);

const ClusterPath* path_of(const ClusterState& cluster, const std::string& from, const std::string& to) {
  const auto found =
      std::ranges::find_if(*cluster.paths, [&](const ClusterPath& path) { return path.from == from && path.to == to; });
  return found == cluster.paths->end() || found->rate == BitRate(0) ? nullptr : &*found;
}

// 0: the path is not known. Not a Duration, which what a dying path was measured to carry would overflow.
double seconds_on(Bytes bytes, const ClusterPath* path) {
  return path ? 8 * static_cast<double>(bytes.value) / static_cast<double>(path->rate.value) : 0;
}

// As if nobody had begun to move it.
ClusterState before_move(ClusterState cluster, const PlannedMove& move) {
  std::vector<ClusterGuest> guests = *cluster.guests;
  for (ClusterGuest& guest : guests)
    if (guest.uuid == move.uuid) guest.migration.clear();
  std::vector<ClusterMigration> migrations = *cluster.migrations;
  std::erase_if(migrations, [&](const ClusterMigration& one) { return one.id == move.migration; });
  cluster.guests = share(std::move(guests));
  cluster.migrations = share(std::move(migrations));
  return cluster;
}

bool is_going(const Plan& plan, std::size_t move, const Going& going) {
  const auto own = going.find(plan.moves[move].uuid);
  return own != going.end() && own->second == move;
}

std::optional<pba::Range<Duration>> later(std::optional<pba::Range<Duration>> range, Duration by) {
  if (range) range = {range->least + by, range->likely + by, range->most + by};
  return range;
}

// A new plan counts on no room that moves under way will leave behind. Where guests were to go for which it finds no
// place therefore, they and those who make room for them keep their moves, after all others.
void keep_later_moves(const Plan& plan, const std::set<std::string>& fixed, Plan& rest) {
  std::set<std::string> taken = fixed;
  for (const PlannedMove& move : rest.moves) taken.insert(move.uuid);
  std::vector<PlannedMove> dropped;
  for (const PlannedMove& move : plan.moves)
    if (!taken.contains(move.uuid)) dropped.push_back(move);
  std::set<std::string_view> guests;
  for (const PlannedMove& move : dropped) guests.insert(move.uuid);
  const std::size_t stranded =
      std::erase_if(rest.stay, [&](const StayingGuest& one) { return guests.contains(one.uuid); });
  const bool nothing_new = taken.size() == fixed.size();
  if (dropped.empty() || (stranded == 0 && !(plan.kind == PlanKind::rebalance && nothing_new))) return;
  const unsigned first = std::ranges::min(dropped, {}, &PlannedMove::wave).wave;
  const unsigned last = std::ranges::max(rest.moves, {}, &PlannedMove::wave).wave;
  for (PlannedMove& move : dropped) {
    move.wave = move.wave - first + last + 1;
    move.over.reset();
    std::erase(rest.idle_hosts, move.to);
    rest.moves.push_back(std::move(move));
  }
}

}  // namespace

bool is_over(const PlannedMove& move) { return move.state != MoveState::planned && move.state != MoveState::running; }

std::string who_is_late(const Plan& plan, Duration now) {
  for (const PlannedMove& move : plan.moves)
    if (!is_over(move) && move.over && now > move.over->most + late_by)
      return move.guest + " was expected at " + move.to + " after " + spread(*move.over);
  return "";
}

EarlierPlan as_earlier(const Plan& plan, std::string reason, Duration now) {
  EarlierPlan earlier{.until = now, .reason = std::move(reason), .over = plan.over, .forecast = plan.forecast};
  for (const PlannedMove& move : plan.moves)
    if (!is_over(move)) earlier.moves.push_back({move.guest, move.to, move.over});
  return earlier;
}

bool is_sooner_elsewhere(const ClusterState& cluster, const GuestRules& rules, const PlannedMove& move) {
  const auto migration = std::ranges::find(*cluster.migrations, move.migration, &ClusterMigration::id);
  if (migration == cluster.migrations->end() || migration->state != JobState::running) return false;
  const MoveLeft left = left_of(*migration);
  const ClusterPath* const own = path_of(cluster, move.from, move.to);
  // It is waited for as long as it would take to come so far again.
  const bool is_silent = left.silent_for >= silent_from && to_seconds(left.silent_for) >= seconds_on(left.sent, own);
  if (!is_silent && (!left.time || *left.time < saves_least || !own || own->rate_is_least)) return false;
  const NextHost next = next_host(before_move(cluster, move), rules, move, {move.to});
  if (next.to.empty() || is_silent) return !next.to.empty();
  // A guest that is slow by what it writes is so on any path.
  const ClusterPath* const other = path_of(cluster, move.from, next.to);
  return other && own->rate < other->rate / better_by &&
         to_seconds(*left.time - saves_least) > better_by * seconds_on(move.memory, other);
}

unsigned wave_at_work(const Plan& plan, const Going& going) {
  unsigned wave = 0;
  for (std::size_t i = 0; i < plan.moves.size(); ++i)
    if (!is_over(plan.moves[i]) || is_going(plan, i, going))
      wave = wave == 0 ? plan.moves[i].wave : std::min(wave, plan.moves[i].wave);
  return wave;
}

Plan plan_rest(const ClusterState& cluster, const PlanWish& wish, const GuestRules& rules, const Plan& plan,
               const Going& going) {
  Plan rest = plan;
  rest.moves.clear();
  std::set<std::string> fixed;
  for (std::size_t i = 0; i < plan.moves.size(); ++i) {
    const PlannedMove& move = plan.moves[i];
    if (is_over(move) || is_going(plan, i, going)) fixed.insert(move.uuid);
    if (!is_over(move) && is_going(plan, i, going)) rest.moves.push_back(move);
  }
  const bool some_go = !rest.moves.empty();

  ClusterState now = cluster;  // in which this plan has promised no places but these
  std::vector<Plan> plans = *cluster.plans;
  std::ranges::replace_if(
      plans, [&](const Plan& one) { return one.id == plan.id; }, rest);
  std::vector<ClusterGuest> guests = *cluster.guests;
  for (ClusterGuest& guest : guests)
    if (fixed.contains(guest.uuid) && guest.migration.empty()) guest.migration = plan.id;
  now.plans = share(std::move(plans));
  now.guests = share(std::move(guests));
  Plan made = plan_for(now, wish, rules);

  const unsigned wave = std::max(1U, wave_at_work(plan, going));
  for (PlannedMove& move : made.moves) {
    move.wave += wave - 1;
    rest.moves.push_back(std::move(move));
  }
  rest.stay = std::move(made.stay);
  rest.idle_hosts = std::move(made.idle_hosts);
  rest.summary = std::move(made.summary);
  std::erase_if(rest.stay, [&](const StayingGuest& guest) { return fixed.contains(guest.uuid); });
  if (some_go) keep_later_moves(plan, fixed, rest);
  return rest;
}

void go_on_with(Plan& plan, Going& going, Plan rest, EarlierPlan earlier) {
  std::vector<PlannedMove> moves;
  std::set<std::string> begun;
  Going now;
  for (std::size_t i = 0; i < plan.moves.size(); ++i) {
    if (is_going(plan, i, going))
      now[plan.moves[i].uuid] = moves.size();
    else if (!is_over(plan.moves[i]))
      continue;
    begun.insert(moves.emplace_back(plan.moves[i]).uuid);
    if (!is_over(moves.back())) moves.back().over.reset();
  }
  for (PlannedMove& move : rest.moves) {
    move.over = later(move.over, earlier.until);
    if (const auto own = now.find(move.uuid); own != now.end()) {
      moves[own->second].over = move.over;
      moves[own->second].arrives = move.arrives;
      moves[own->second].doubt = move.doubt;
    } else if (!begun.contains(move.uuid)) {
      moves.push_back(std::move(move));
    }
  }
  going = std::move(now);
  plan.moves = std::move(moves);
  plan.stay = std::move(rest.stay);
  plan.over = later(rest.over, earlier.until);
  plan.idle_hosts = std::move(rest.idle_hosts);
  plan.summary = std::move(rest.summary);
  plan.keeps = rest.keeps;
  plan.forecast = std::move(rest.forecast);
  plan.earlier.push_back(std::move(earlier));
}

LateArrivals late_arrivals(const ClusterState& cluster, const Plan& plan) {
  LateArrivals late;
  std::set<std::string_view> hosts, covered;
  for (const ClusterHost& host : *cluster.hosts) {
    if (host.presence != Presence::alive || !host.figures || host.figures->takes_guests) continue;
    if (std::ranges::find(plan.emptied, host.name) == plan.emptied.end()) continue;
    hosts.insert(host.name);
    late.pending = late.pending || host.figures->incoming > 0;
  }
  for (const PlannedMove& move : plan.moves) covered.insert(move.uuid);
  for (const StayingGuest& guest : plan.stay) covered.insert(guest.uuid);
  for (const ClusterGuest& guest : *cluster.guests)
    if (hosts.contains(guest.host) && !covered.contains(guest.uuid)) late.guest = guest.name;
  return late;
}

bool waits_for_host(const ClusterState& cluster, const PlannedMove& move, TimePoint now) {
  return std::ranges::any_of(*cluster.hosts, [&](const ClusterHost& host) {
    return !has_current_inventory(host) && (host.name == move.from || host.name == move.to) && host.known &&
           now - *host.known < host_outage_max;
  });
}

}  // namespace dwcp::node
