#include "scenarios/runner/link_load.hpp"

#include <algorithm>
#include <cmath>

#include "scenarios/format/paths.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration load_interval = std::chrono::milliseconds(100);  // follows changes of a link's rate

// Pairs of a link's index and its sending end.
using Hops = std::set<std::pair<std::size_t, std::string>>;

Hops hops_of_migrations(const Topology& topology, const std::vector<Attempt>& attempts) {
  std::set<std::pair<std::string, std::string>> pairs;
  for (const Attempt& attempt : attempts)
    if (!attempt.from.empty() && !attempt.event->to.empty()) pairs.emplace(attempt.from, attempt.event->to);
  Hops hops;
  for (const auto& [from, to] : pairs)
    for (const Path& path : paths_between(topology, from, to)) {
      std::string sender = from;
      for (const std::size_t link : path.links) {
        hops.emplace(link, sender);
        const auto& ends = topology.links[link].between;
        sender = ends.front() == sender ? ends.back() : ends.front();
      }
    }
  return hops;
}

}  // namespace

LinkLoad::LinkLoad(const Scenario& scenario, const std::vector<sim::Link*>& links, const Experiment& experiment)
    : scenario_(scenario), experiment_(experiment) {
  for (std::size_t i = 0; i < links.size(); ++i) {
    directions_.push_back({&links[i]->wire(sim::Direction::forward), i, true});
    directions_.push_back({&links[i]->wire(sim::Direction::backward), i, false});
  }
}

void LinkLoad::look(Duration now) {
  const bool migrating = !experiment_.nothing_open();
  if (migrating != migrating_ || (migrating && now - sampled_ >= load_interval)) sample(now);
  migrating_ = migrating;
}

void LinkLoad::sample(Duration now) {
  for (Direction& direction : directions_) {
    const Bytes counter = std::max(direction.counter, direction.wire->carried());
    if (migrating_) {
      direction.bits += static_cast<double>((counter - direction.counter).value) * 8;
      direction.capacity_bits += static_cast<double>(direction.wire->options().rate.value) * to_seconds(now - sampled_);
    }
    direction.counter = counter;
  }
  if (migrating_) migrating_time_ += now - sampled_;
  sampled_ = now;
}

std::optional<reports::Bottleneck> LinkLoad::bottleneck(Duration now) {
  sample(now);
  // Cross traffic can fill a link that no migration uses. Without it all links count, and so do detours around cuts.
  const Hops hops = scenario_.traffic.empty() ? Hops() : hops_of_migrations(scenario_.topology, experiment_.attempts());
  std::optional<reports::Bottleneck> busiest;
  for (const Direction& direction : directions_) {
    if (direction.bits <= 0 || direction.capacity_bits <= 0) continue;
    const Link& link = scenario_.topology.links[direction.link];
    reports::Bottleneck candidate{
        link.name, link.between.front(), link.between.back(),
        BitRate(static_cast<std::uint64_t>(std::llround(direction.capacity_bits / to_seconds(migrating_time_)))),
        std::min(1.0, direction.bits / direction.capacity_bits)};
    if (!direction.forward) std::swap(candidate.from, candidate.to);
    if (!scenario_.traffic.empty() && !hops.contains({direction.link, candidate.from})) continue;
    if (!busiest || candidate.utilisation > busiest->utilisation) busiest = std::move(candidate);
  }
  return busiest;
}

}  // namespace dwcp::scenarios
