#include "bench/peers/placement/evacuation.hpp"

#include <algorithm>
#include <stdexcept>

#include "engine/itp/plan.hpp"
#include "engine/pba/shares.hpp"

namespace dwcp::bench::placement {
namespace {

using itp::Amount;

double size_of(const Leaving& one) { return static_cast<double>(one.guest.memory) * 1048576; }

// Each host's wire in both directions, then each rack's.
class Paths {
 public:
  Paths(const Cluster& cluster, const Wires& wires) : racks_(cluster.racks), hosts_(cluster.hosts.size()) {
    std::vector<BitRate> uplinks(std::ranges::max(cluster.racks) + std::size_t{1}, BitRate(0));
    for (std::size_t host = 0; host < hosts_; ++host) {
      uplinks[racks_[host]] += cluster.rates[host] / wires.rack_share;
      links.insert(links.end(), 2, {cluster.rates[host]});
    }
    for (const BitRate rate : uplinks) links.insert(links.end(), 2, {rate});
  }
  std::vector<std::size_t> between(Index from, Index to) const {
    std::vector<std::size_t> path{2 * std::size_t{from}, 2 * std::size_t{to} + 1};
    if (racks_[from] != racks_[to]) {
      path.push_back(2 * (hosts_ + racks_[from]));
      path.push_back(2 * (hosts_ + racks_[to]) + 1);
    }
    return path;
  }
  BitRate uplink(Index rack) const { return links[2 * (hosts_ + rack)].rate; }

  std::vector<pba::SharedLink> links = {};

 private:
  const std::vector<Index>& racks_;
  std::size_t hosts_;
};

struct UnderWay {
  Index from;
  double left, handing_over;  // bytes, then seconds
};

}  // namespace

double seconds_for(const Cluster& cluster, const Wires& wires, const std::vector<Leaving>& leaving) {
  const Paths paths(cluster, wires);
  std::vector<std::vector<const Leaving*>> waiting(cluster.hosts.size());
  for (const Leaving& one : leaving) waiting[one.from].push_back(&one);
  for (auto& queue : waiting) std::ranges::reverse(queue);
  std::vector<UnderWay> under_way;
  std::vector<pba::Transfer> transfers;
  const auto start_next = [&](Index from) {
    if (waiting[from].empty()) return;
    const Leaving& one = *waiting[from].back();
    waiting[from].pop_back();
    under_way.push_back({from, size_of(one), to_seconds(wires.each_least)});
    transfers.push_back({.links = paths.between(from, one.to), .most = wires.each_most});
  };
  for (Index host = 0; host < waiting.size(); ++host)
    for (std::size_t i = 0; i < wires.at_once; ++i) start_next(host);
  double now = 0;
  while (!under_way.empty()) {
    for (std::size_t i = 0; i < transfers.size(); ++i) {
      transfers[i].left = Bytes(static_cast<std::uint64_t>(under_way[i].left));
      if (under_way[i].left <= 0) transfers[i].most = BitRate(0);
    }
    const std::vector<pba::Share> shares = pba::shares_of(paths.links, transfers);
    const auto until = [&](std::size_t i) {
      const double rate = static_cast<double>(shares[i].rate.value) / 8;
      return under_way[i].left > 0 ? under_way[i].left / std::max(rate, 1.0) : under_way[i].handing_over;
    };
    double step = until(0);
    for (std::size_t i = 1; i < under_way.size(); ++i) step = std::min(step, until(i));
    now += step;
    for (std::size_t i = under_way.size(); i-- > 0;) {
      UnderWay& one = under_way[i];
      const bool done = until(i) <= step;
      if (one.left > 0) {
        one.left = done ? 0 : one.left - step * static_cast<double>(shares[i].rate.value) / 8;
        continue;
      }
      one.handing_over -= step;
      if (!done) continue;
      const Index from = one.from;
      under_way.erase(under_way.begin() + static_cast<std::ptrdiff_t>(i));
      transfers.erase(transfers.begin() + static_cast<std::ptrdiff_t>(i));
      start_next(from);
    }
  }
  return now;
}

namespace {

// Long enough for whoever leaves last; no host should receive more than it can in that time.
double seconds_to_leave(const Cluster& cluster, const std::vector<Leaving>& leaving) {
  std::vector<double> seconds(cluster.hosts.size(), 0);
  for (const Leaving& one : leaving)
    seconds[one.from] += size_of(one) * 8 / static_cast<double>(cluster.rates[one.from].value);
  return std::ranges::max(seconds);
}

// Guests that stay are there as what they take: one on each host, which does not move.
itp::Fleet fleet_of(const Cluster& cluster, const Wires& wires, const std::vector<Leaving>& leaving,
                    const std::vector<Room>& rooms) {
  const auto bytes = [](Amount mebibytes) { return MiB(static_cast<std::uint64_t>(mebibytes)); };
  const Paths paths(cluster, wires);
  itp::Fleet fleet;
  for (const Leaving& one : leaving)
    fleet.guests.push_back({.name = std::to_string(fleet.guests.size()),
                            .host = one.from,
                            .memory = bytes(one.guest.memory),
                            .vcpus = static_cast<unsigned>(one.guest.processors)});
  for (Index host = 0; host < cluster.hosts.size(); ++host) {
    const Room& all = cluster.hosts[host];
    fleet.hosts.push_back({.name = std::to_string(host),
                           .rack = std::to_string(cluster.racks[host]),
                           .memory = bytes(all.memory),
                           .free = bytes(rooms[host].memory),
                           .processors = static_cast<unsigned>(all.processors / promised),
                           .port = cluster.rates[host],
                           .uplink = paths.uplink(cluster.racks[host])});
    fleet.guests.push_back({.name = "others",
                            .host = host,
                            .vcpus = static_cast<unsigned>(all.processors - rooms[host].processors),
                            .may_move = false});
  }
  return fleet;
}

}  // namespace

double seconds_at_least(const Cluster& cluster, const Wires& wires, const std::vector<Leaving>& leaving,
                        const std::vector<Room>& rooms) {
  double least = seconds_to_leave(cluster, leaving);
  std::vector<double> leaves_rack(std::ranges::max(cluster.racks) + std::size_t{1}, 0), uplink = leaves_rack;
  for (const Leaving& one : leaving) {
    least = std::max(least, size_of(one) * 8 / static_cast<double>(wires.each_most.value));
    leaves_rack[cluster.racks[one.from]] += size_of(one);
  }
  for (std::size_t host = 0; host < rooms.size(); ++host) {
    leaves_rack[cluster.racks[host]] -= size_of({rooms[host]});
    uplink[cluster.racks[host]] += static_cast<double>((cluster.rates[host] / wires.rack_share).value);
  }
  for (std::size_t rack = 0; rack < uplink.size(); ++rack)
    least = std::max(least, leaves_rack[rack] * 8 / uplink[rack]);
  return least + to_seconds(wires.each_least);
}

std::vector<Leaving> ours(const Cluster& cluster, const Wires& wires, const std::vector<Leaving>& leaving,
                          std::vector<Room> rooms) {
  std::vector<Index> emptied;
  for (const Leaving& one : leaving) emptied.push_back(one.from);
  const itp::FleetPlan plan = itp::empty(fleet_of(cluster, wires, leaving, rooms), emptied);
  if (!plan.stay.empty()) throw std::runtime_error("ours: a guest stays: " + plan.stay.front().why);
  std::vector<Leaving> planned;
  for (const itp::Move& move : plan.moves) {
    const Room& guest = leaving[move.guest].guest;
    if (move.wave > 1 || !rooms[move.to].holds(guest))
      throw std::runtime_error("ours: host " + std::to_string(move.to) + " gets more than the others may give it");
    rooms[move.to].take(guest);
    planned.push_back({guest, move.from, move.to});
  }
  return planned;
}

}  // namespace dwcp::bench::placement
