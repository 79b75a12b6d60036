// How long a plan takes, in clusters of several sizes and with more and less room.
#include <algorithm>
#include <chrono>
#include <cstdio>

#include "engine/base/random.hpp"
#include "engine/itp/plan.hpp"

namespace dwcp::itp {
namespace {

constexpr Index hosts_each_rack = 20, rules = 4, guests_each_rule = 8;
// Long enough that what else the machine does for a moment is not the median.
constexpr std::size_t runs_least = 7;
constexpr std::chrono::seconds time_least(2);

Fleet make_fleet(Index hosts, Index guests, Bytes free) {
  Random random(1);
  Fleet fleet;
  for (Index i = 0; i < hosts; ++i) {
    FleetHost host{.name = "host-" + std::to_string(i), .rack = "r" + std::to_string(i / hosts_each_rack)};
    host.memory = GiB(256);
    host.free = free;
    host.processors = 64;
    fleet.hosts.push_back(std::move(host));
  }
  for (Index i = 0; i < guests; ++i)
    fleet.guests.push_back({.name = "guest-" + std::to_string(i),
                            .host = static_cast<Index>(random.below(hosts)),
                            .memory = GiB(2 + random.below(30)),
                            .vcpus = static_cast<unsigned>(1 + random.below(8))});
  for (Index i = 0; i < rules; ++i) {
    Rule rule{.kind = Rule::Kind::apart, .level = Level::rack, .text = "spread over racks"};
    for (Index k = 0; k < guests_each_rule; ++k) rule.guests.push_back(i * guests_each_rule + k);
    fleet.rules.push_back(std::move(rule));
  }
  return fleet;
}

template <class Make>
void measure(const char* what, const Make& make) {
  std::vector<double> took;
  FleetPlan plan;
  const auto until = std::chrono::steady_clock::now() + time_least;
  while (took.size() < runs_least || std::chrono::steady_clock::now() < until) {
    const auto begun = std::chrono::steady_clock::now();
    plan = make();
    took.push_back(std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - begun).count());
  }
  std::ranges::sort(took);
  std::printf("%-44s %9.2f ms   %zu move, %zu stay\n", what, took[took.size() / 2], plan.moves.size(),
              plan.stay.size());
}

int run() {
  const Fleet large = make_fleet(10'000, 30'000, GiB(100));
  measure("one guest, 10,000 hosts with 30,000 guests", [&] { return place(large, 5); });
  std::vector<Index> quarter;
  for (Index host = 0; host < 200; host += 4) quarter.push_back(host);
  for (const Bytes free : {GiB(100), GiB(20)}) {
    const Fleet fleet = make_fleet(200, 1000, free);
    const std::string what = "50 of 200 hosts, 1,000 guests, " + to_string(free) + " free";
    measure(what.c_str(), [&] { return empty(fleet, quarter); });
  }
  return 0;
}

}  // namespace
}  // namespace dwcp::itp

int main() { return dwcp::itp::run(); }
