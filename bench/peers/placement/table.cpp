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

// Guests arrive one after another at empty hosts. The weigher stacks here. Our plan starts from the most scattered
// result.
bool fewest(std::size_t hosts, std::size_t guests, const TableWanted& wanted) {
  Random random(wanted.seed, "fewest");
  const Cluster cluster = generated_cluster(hosts, guests, random);
  Row row{std::to_string(guests) + " guests, " + std::to_string(hosts) + " hosts"};
  Places start;
  for (std::size_t i = 0; i < schedulers; ++i) {
    std::vector<Room> rooms = cluster.hosts;
    std::optional<Places> places = schedule({static_cast<Scheduler>(i), true}, cluster.guests, rooms, random);
    row.others[i] = places ? static_cast<double>(hosts_in_use(*places)) : no_room;
    if (places && hosts_in_use(*places) >= hosts_in_use(start)) start = std::move(*places);
  }
  if (start.empty()) throw std::runtime_error("nobody finds room for the guests: fewer would");
  const double bound = hosts_at_least(cluster);
  auto* clock = clock_for(wanted.processor_time);
  const std::size_t least = static_cast<std::size_t>(std::ceil(bound - 1e-6));
  const double began = clock();
  const itp::FleetPlan plan = itp::consolidate(fleet_of(cluster, start));
  const double took = clock() - began;
  row.ours = static_cast<double>(hosts_in_use(after(start, plan)));
  print_row(row, 0);
  std::printf("  %9.1f  %.3f  (%zu migrations, planned in %.1f s)\n", bound, row.ours / static_cast<double>(least),
              plan.moves.size(), took);
  return row.ours <= bound_goal * static_cast<double>(least);
}

// The standard deviation of the hosts' load (the higher of memory usage and vCPUs per CPU), in percentage points.
double imbalance(const itp::Fleet& fleet) {
  double sum = 0, squares = 0;
  std::vector<double> vcpus(fleet.hosts.size(), 0);
  for (const itp::FleetGuest& guest : fleet.guests) vcpus[guest.host] += guest.vcpus;
  for (std::size_t i = 0; i < vcpus.size(); ++i) {
    const itp::FleetHost& host = fleet.hosts[i];
    const double free = static_cast<double>(host.free->value) / static_cast<double>(host.memory->value);
    const double load = 100 * std::max(1 - free, vcpus[i] / host.processors);
    sum += load;
    squares += load * load;
  }
  const auto count = static_cast<double>(fleet.hosts.size());
  return std::sqrt(squares / count - sum * sum / (count * count));
}

void rebalancing(std::size_t hosts, std::size_t guests, const TableWanted& wanted) {
  Random random(wanted.seed, "rebalancing");
  const Cluster cluster = generated_cluster(hosts, guests, random);
  std::vector<Room> rooms = cluster.hosts;
  const Places start = schedule({Scheduler::random}, cluster.guests, rooms, random).value();
  const itp::Fleet fleet = fleet_of(cluster, start);
  auto* clock = clock_for(wanted.processor_time);
  const double began = clock();
  const itp::FleetPlan plan = itp::rebalance(fleet);
  const double took = clock() - began;
  std::printf("%6zu guests, %4zu hosts: %.1f to %.1f  (%zu migrations, planned in %.1f s)\n", guests, hosts,
              imbalance(fleet), imbalance(fleet_of(cluster, after(start, plan))), plan.moves.size(), took);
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
  std::printf("\nRebalancing: standard deviation of host load, in percentage points\n");
  for (const std::size_t hosts : {20U, 200U, 2'000U}) rebalancing(hosts, 15 * hosts, wanted);
  std::printf("\n");
  print_head("Seconds until hosts are empty", "ratio  at least  of that");
  reached = evacuation("one host", 1, 20, wanted) && reached;
  reached = evacuation("one host of each rack", 10, 20, wanted) && reached;
  reached = evacuation("a quarter of each rack", 10, 4, wanted) && reached;
  reached = evacuation("a whole rack", 1, 1, wanted) && reached;
  return reached ? 0 : 99;
}

}  // namespace dwcp::bench::placement
