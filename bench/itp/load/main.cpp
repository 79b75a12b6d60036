// Overloads and migrations when plans use vCPU counts, the current load or its forecast.
#include <CLI/CLI.hpp>
#include <cmath>
#include <cstdio>
#include <numbers>

#include "engine/base/random.hpp"
#include "engine/itp/plan.hpp"
#include "engine/pba/load_forecast.hpp"

namespace dwcp::itp {
namespace {

constexpr unsigned guest_count = 100, host_cpus = 16;
constexpr unsigned day = 24 * 60, warm_up = 120, plan_every = 30;  // minutes
constexpr double padding = 1.15;  // a control: about the forecast's margin, added to the current load

enum class Workload { bursts, daily, shifts };
enum class Input { vcpus, current, padded, forecast };
constexpr std::array workload_names{"bursts", "daily", "shifts"};
constexpr std::array input_names{"vCPUs", "current", "padded", "forecast"};

// Utilisation from 0 to 1, by minute.
std::vector<double> make_trace(Workload workload, Random& random) {
  const auto draw_level = [&] { return (workload == Workload::bursts ? 0.3 : 0.42) * random.uniform() + 0.02; };
  const double phase = random.uniform() / 2;
  double level = draw_level(), noise = 0;
  bool in_burst = false;
  std::vector<double> trace;
  for (unsigned minute = 0; minute < warm_up + day; ++minute) {
    noise = 0.7 * noise + 0.6 * (random.uniform() - 0.5);
    if (workload == Workload::shifts && random.chance(1.0 / 180)) level = draw_level();
    if (workload == Workload::bursts && random.chance(in_burst ? 1.0 / 4 : 1.0 / 56)) in_burst = !in_burst;
    const double angle = 2 * std::numbers::pi * (phase + static_cast<double>(minute) / day);
    const double cycle = workload == Workload::daily ? 1 + 0.6 * std::sin(angle) : 1;
    trace.push_back(in_burst ? 1 : std::clamp(level * cycle * (1 + noise), 0.0, 1.0));
  }
  return trace;
}

Fleet make_fleet(Index hosts, Random& random) {
  Fleet fleet;
  fleet.hosts.assign(hosts, {.name = "host", .memory = GiB(256), .free = GiB(256), .processors = host_cpus});
  for (Index i = 0; i < guest_count; ++i) {
    const unsigned vcpus = 2U << random.below(3);
    fleet.guests.push_back({.name = "guest", .host = i % hosts, .memory = GiB(2) * vcpus, .vcpus = vcpus});
    *fleet.hosts[i % hosts].free -= fleet.guests.back().memory;
  }
  return fleet;
}

struct Totals {
  double overloaded_minutes = 0, moves = 0, host_minutes = 0;
};

void replay_day(bool consolidates, Workload workload, Input input, Random random, Totals& totals) {
  Fleet fleet = make_fleet(consolidates ? 16 : 10, random);
  std::vector<std::vector<double>> traces(guest_count);
  for (auto& trace : traces) trace = make_trace(workload, random);
  std::vector<pba::LoadForecast> forecasts(guest_count);
  for (unsigned minute = 0; minute < warm_up + day; ++minute) {
    std::map<Index, double> demand;
    for (Index i = 0; i < guest_count; ++i) {
      FleetGuest& guest = fleet.guests[i];
      const double load = traces[i][minute] * guest.vcpus;
      demand[guest.host] += load;
      if (input == Input::current) guest.cpu_load = load;
      if (input == Input::padded) guest.cpu_load = std::min<double>(padding * load, guest.vcpus);
      if (input != Input::forecast) continue;
      forecasts[i].add(load);
      const pba::Quantiles<double> ahead = forecasts[i].ahead(guest.vcpus);
      guest.cpu_load = pba::planning_load(ahead.p50, ahead.p95);
    }
    const double counted = minute >= warm_up ? 1 : 0;
    for (const auto& [host, load] : demand) {
      totals.host_minutes += counted;
      if (load > host_cpus) totals.overloaded_minutes += counted;
    }
    if ((minute + 1) % plan_every != 0) continue;
    const FleetPlan plan = consolidates ? consolidate(fleet) : rebalance(fleet);
    for (const Move& move : plan.moves) {
      FleetGuest& guest = fleet.guests[move.guest];
      *fleet.hosts[move.from].free += guest.memory;
      *fleet.hosts[move.to].free -= guest.memory;
      guest.host = move.to;
      forecasts[move.guest] = pba::LoadForecast();
      totals.moves += counted;
    }
  }
}

void print_table(std::uint64_t seed, unsigned days) {
  std::printf("%-12s %-9s %-9s %24s %11s %13s\n", "per day", "workload", "input", "overloaded host-minutes",
              "migrations", "hosts in use");
  for (const bool consolidates : {false, true})
    for (std::size_t workload = 0; workload < workload_names.size(); ++workload)
      for (std::size_t input = 0; input < input_names.size(); ++input) {
        Totals totals;
        for (unsigned i = 0; i < days; ++i)
          replay_day(consolidates, static_cast<Workload>(workload), static_cast<Input>(input), Random(seed + i),
                     totals);
        std::printf("%-12s %-9s %-9s %24.0f %11.0f %13.1f\n", consolidates ? "consolidate" : "rebalance",
                    workload_names[workload], input_names[input], totals.overloaded_minutes / days, totals.moves / days,
                    totals.host_minutes / days / day);
      }
}

}  // namespace
}  // namespace dwcp::itp

int main(int argc, char** argv) {
  std::uint64_t seed = 1;
  unsigned days = 3;
  CLI::App app("Overloads and migrations when plans use vCPU counts, the current load or its forecast");
  app.add_option("--seed", seed, "Seed of the first day")->capture_default_str();
  app.add_option("--days", days, "Days to average")->check(CLI::Range(1, 1000))->capture_default_str();
  CLI11_PARSE(app, argc, argv);
  dwcp::itp::print_table(seed, days);
}
