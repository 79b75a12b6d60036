#include "engine/itp/traffic.hpp"

#include <algorithm>

namespace dwcp::itp {
namespace {

// For less nobody wants a guest on a fuller host from then on.
constexpr double soon_s = 10;
// Guests of many hosts meet on an uplink, and not evenly over time: it is in the way before it is busy all the time.
constexpr double uplink_use_most = 0.8;
// Measured rates differ by less than this with whatever else was sent at the time.
constexpr std::uint64_t slow_by = 2;

// Not a Duration: a rack's guests on a path that carries next to nothing take longer than one holds.
double seconds_on(std::int64_t bytes, BitRate rate) {
  return 8 * static_cast<double>(bytes) / static_cast<double>(std::max<std::uint64_t>(1, rate.value));
}

std::int64_t size_of(const FleetGuest& guest) { return static_cast<std::int64_t>(guest.memory.value); }

}  // namespace

Traffic::Traffic(const Fleet& fleet, const std::vector<bool>& leaving, bool knows_lines) : fleet_(fleet) {
  if (fleet.paths.empty() && !knows_lines) return;
  std::map<Index, std::int64_t> sent;  // by host
  std::vector<Index> moving;
  for (Index row = 0; row < fleet.guests.size(); ++row) {
    const FleetGuest& guest = fleet.guests[row];
    if (leaving[row]) anyway_ = soon_s;
    if (leaving[row] || guest.moving_to) sent[guest.host] += size_of(guest);
    if (guest.moving_to) moving.push_back(row);
  }
  if (!counts()) return;
  const std::map<Index, BitRate> fastest = find_slow_paths(sent);
  for (const auto& [host, bytes] : sent)
    if (const std::optional<BitRate>& port = fleet.hosts[host].port; port || fastest.contains(host))
      anyway_ = std::max(anyway_, seconds_on(bytes, port ? *port : fastest.at(host)));
  for (const Index row : moving) add(row, fleet.guests[row].host, *fleet.guests[row].moving_to);
}

// Of hosts that send something; returns what the fastest path of each carries.
std::map<Index, BitRate> Traffic::find_slow_paths(const std::map<Index, std::int64_t>& sent) {
  std::map<Index, BitRate> fastest;
  for (const FleetPath& path : fleet_.paths)
    if (sent.contains(path.from) && path.rate > BitRate(0))
      fastest[path.from] = std::max(fastest[path.from], path.rate);
  for (const FleetPath& path : fleet_.paths) {
    const auto best = fastest.find(path.from);
    if (best != fastest.end() && !path.is_least && path.rate > BitRate(0) && path.rate < best->second / slow_by)
      slow_[{path.from, path.to}] = path.rate;
  }
  return fastest;
}

// All whose rate is known but the source's own port, which is the same wherever the guest goes.
template <class Visit>
void Traffic::each_line(Index from, Index to, Visit visit) const {
  const FleetHost &source = fleet_.hosts[from], &destination = fleet_.hosts[to];
  if (destination.port) visit(Line{Kind::into_host, destination.name, {}}, *destination.port, 1.0);
  if (const auto path = slow_.find({from, to}); path != slow_.end())
    visit(Line{Kind::path, source.name, destination.name}, path->second, 1.0);
  if (source.site == destination.site && source.rack == destination.rack) return;
  if (source.uplink) visit(Line{Kind::out_of_rack, source.site, source.rack}, *source.uplink, uplink_use_most);
  if (destination.uplink)
    visit(Line{Kind::into_rack, destination.site, destination.rack}, *destination.uplink, uplink_use_most);
}

double Traffic::delay(Index guest, Index from, Index to) const {
  if (!counts()) return 0;
  double busy = 0;
  each_line(from, to, [&](const Line& line, BitRate rate, double use_most) {
    const auto others = bytes_.find(line);
    const std::int64_t bytes = size_of(fleet_.guests[guest]) + (others == bytes_.end() ? 0 : others->second);
    busy = std::max(busy, seconds_on(bytes, rate) / use_most);
  });
  return std::max(0.0, busy - anyway_);
}

void Traffic::count(Index guest, Index from, Index to, int sign) {
  each_line(from, to, [&](const Line& line, BitRate, double) { bytes_[line] += sign * size_of(fleet_.guests[guest]); });
}

}  // namespace dwcp::itp
