#include "bench/peers/placement/table.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <limits>
#include <stdexcept>
#include <string>

#include "bench/peers/placement/bound.hpp"
#include "bench/peers/placement/clock.hpp"
#include "bench/peers/placement/evacuation.hpp"
#include "bench/peers/placement/fewest.hpp"

namespace dwcp::bench::placement {
namespace {

// Of the lower bound. Or so many times sooner than the best of the others.
constexpr double bound_goal = 1.05, evacuation_goal = 1.15;
constexpr double no_room = std::numeric_limits<double>::infinity();
constexpr std::size_t schedulers = scheduler_names.size();

struct Row {
  std::string name;
  double ours = 0;
  std::array<double, schedulers> others{};

  double best() const { return std::ranges::min(others); }
};

void print_head(const char* what, const char* unit) {
  std::printf("%-34s %10s", what, "ours");
  for (const char* name : scheduler_names) std::printf(" %10s", name);
  std::printf("  %s\n", unit);
}

void print_row(const Row& row, int digits) {
  std::printf("%-34s %10.*f", row.name.c_str(), digits, row.ours);
  for (const double value : row.others)
    if (value == no_room)
      std::printf(" %10s", "no room");
    else
      std::printf(" %10.*f", digits, value);
  std::printf("  %.2f", row.best() / row.ours);
}

// Guests arrive one after another at empty hosts. The weigher stacks here.
bool fewest(std::size_t hosts, std::size_t guests, const TableWanted& wanted) {
  Random random(wanted.seed, "fewest");
  const Cluster cluster = generated_cluster(hosts, guests, random);
  Row row{std::to_string(guests) + " guests, " + std::to_string(hosts) + " hosts"};
  Places best;
  for (std::size_t i = 0; i < schedulers; ++i) {
    std::vector<Room> rooms = cluster.hosts;
    std::optional<Places> places = schedule({static_cast<Scheduler>(i), true}, cluster.guests, rooms, random);
    row.others[i] = places ? static_cast<double>(hosts_in_use(*places)) : no_room;
    if (places && (best.empty() || row.others[i] < static_cast<double>(hosts_in_use(best)))) best = std::move(*places);
  }
  if (best.empty()) throw std::runtime_error("nobody finds room for the guests: fewer would");
  const double bound = hosts_at_least(cluster);
  auto* clock = clock_for(wanted.processor_time);
  const std::size_t least = static_cast<std::size_t>(std::ceil(bound - 1e-6));
  row.ours = static_cast<double>(
      hosts_in_use(fewest_hosts(cluster, best, least, random, until(clock() + wanted.seconds, clock))));
  print_row(row, 0);
  std::printf("  %9.1f  %.3f\n", bound, row.ours / static_cast<double>(least));
  return row.ours <= bound_goal * static_cast<double>(least);
}

// Every `each`th host of the first `racks` racks is to be empty; on the others is as much as before.
bool evacuation(const char* name, std::size_t racks, std::size_t each, const TableWanted& wanted) {
  Random random(wanted.seed, "evacuation");
  const Cluster cluster = generated_cluster(200, 4'000, random);
  std::vector<Room> rooms = cluster.hosts;
  const std::optional<Places> at = schedule({Scheduler::random}, cluster.guests, rooms, random);
  if (!at) throw std::runtime_error("the cluster has no room for its guests: fewer would fit");
  std::vector<Leaving> leaving;
  std::vector<Room> guests;
  for (std::size_t i = 0; i < at->size(); ++i) {
    const Index host = (*at)[i];
    if (cluster.racks[host] >= racks || host % each != 0) continue;
    leaving.push_back({cluster.guests[i], host, host});
    guests.push_back(cluster.guests[i]);
    rooms[host] = {};
  }
  const Wires wires;
  Row row{name};
  for (std::size_t i = 0; i < schedulers; ++i) {
    std::vector<Room> left = rooms;
    const std::optional<Places> to = schedule({static_cast<Scheduler>(i)}, guests, left, random);
    std::vector<Leaving> theirs = leaving;
    for (std::size_t k = 0; to && k < to->size(); ++k) theirs[k].to = (*to)[k];
    row.others[i] = to ? seconds_for(cluster, wires, theirs) : no_room;
  }
  row.ours = seconds_for(cluster, wires, ours(cluster, wires, leaving, rooms));
  const double least = seconds_at_least(cluster, wires, leaving, rooms);
  print_row(row, 1);
  std::printf("  %9.1f  %.3f\n", least, row.ours / least);
  return row.best() >= evacuation_goal * row.ours || row.ours <= bound_goal * least;
}

}  // namespace

int print_table(const TableWanted& wanted) {
  print_head("Hosts in use", "ratio  at least  of that");
  bool reached = fewest(60, 1'500, wanted);
  reached = fewest(200, 5'000, wanted) && reached;
  std::printf("\n");
  print_head("Seconds until hosts are empty", "ratio  at least  of that");
  reached = evacuation("one host", 1, 20, wanted) && reached;
  reached = evacuation("one host of each rack", 10, 20, wanted) && reached;
  reached = evacuation("a quarter of each rack", 10, 4, wanted) && reached;
  reached = evacuation("a whole rack", 1, 1, wanted) && reached;
  return reached ? 0 : 99;
}

}  // namespace dwcp::bench::placement
