#include "scenarios/capacity/drain_time.hpp"

#include "engine/migration/source/copy_time.hpp"
#include "engine/node/forecasts/foresight.hpp"
#include "engine/node/plans/plan_times.hpp"
#include "engine/pba/usual_memory.hpp"

namespace dwcp::capacity {
namespace {

// The sizes of a scenario's kinds of content under zstd.
constexpr double repetitive_shrinks = 1.0 / 20, low_entropy_shrinks = 1.0 / 3;
constexpr double header_bytes = 90;                     // of Ethernet, IP, TCP and TLS, per packet
constexpr Duration planning = std::chrono::seconds(1);  // agents sample the guests' dirty rates first
// Bits per second on the simulator's reference core, to which a host's cpu_speed is relative.
constexpr double core_compresses = 1.6e9, core_relays = 4.8e9, host_relays = 28e9;
constexpr Duration near_rtt = std::chrono::milliseconds(10);

BitRate scaled(BitRate rate, double factor) {
  return BitRate(static_cast<std::uint64_t>(static_cast<double>(rate.value) * factor));
}

pba::MovingGuest moving_guest(const scenarios::Vm& vm, bool copies_disks) {
  const scenarios::Content content = initial_content(vm);
  const double first = content.repetitive.value * repetitive_shrinks + content.low_entropy.value * low_entropy_shrinks +
                       content.random.value;
  pba::MovingGuest guest{.memory = vm.memory, .writes = vm.dirty.rate, .working_set = vm.dirty.working_set};
  if (vm.dirty.pattern == scenarios::DirtyPattern::none) guest.writes = BitRate(0);
  if (!vm.image && vm.aged == scenarios::Aged::none) {
    guest.shrinks = pba::Shrinks{first, std::min(1.0, vm.dirty.changed.value)};
    guest.blank = content.zero.value;
  }
  for (const auto& [name, disk] : vm.disks)
    if (copies_disks && !disk.shared)
      guest.disks += Bytes(static_cast<std::uint64_t>(static_cast<double>(disk.size.value) * disk.filled.value));
  return guest;
}

// The memory per second that the source's CPUs allow each of `migrations`, with the faster method.
BitRate processing_rate(const scenarios::Host& host, const pba::MovingGuest& guest, const pba::MovingPath& path,
                        unsigned migrations) {
  const double nonzero = std::max(0.01, 1 - guest.blank.value_or(0)), cores = host.cores;
  double rate = core_compresses * cores / migrations;
  if (path.rtt >= near_rtt) {
    rate = std::min(rate, core_compresses * migration::encoding_cores_max);
  } else {
    const double relayed = std::min(core_relays * cores, host_relays) / migrations;
    const double shrinks = std::max(0.01, guest.shrinks.value_or(pba::usual_shrinks).first / nonzero);
    const double uncompressed = std::min(relayed, static_cast<double>(path.rate.p50.value) / host.cpu_speed);
    rate = std::max(host.transport_cost ? std::min(rate, relayed / shrinks) : rate, uncompressed);
  }
  return BitRate(static_cast<std::uint64_t>(rate * host.cpu_speed / nonzero));
}

}  // namespace

class DrainEstimator::Run {
 public:
  Run(DrainEstimator& owner, const itp::Fleet& fleet, const itp::FleetPlan& planned, Quantile quantile)
      : owner_(owner), topology_(owner.scenario_.topology), quantile_(quantile), left_(planned.moves.size(), 1.0) {
    for (const itp::Move& move : planned.moves) {
      const itp::FleetGuest& guest = fleet.guests[move.guest];
      waves_[move.wave].insert(plan_.moves.size());
      plan_.moves.push_back(
          {guest.name, guest.name, fleet.hosts[move.from].name, fleet.hosts[move.to].name, guest.memory, 0, ""});
    }
  }

  DrainTime run() {
    for (const node::PlannedMove& move : plan_.moves)
      if (route_of(move).empty()) return {.problem = "there is no route from " + move.from + " to " + move.to};
    if (plan_.moves.empty()) return {};
    const node::Turns turns{.outgoing_max = owner_.at_once_};
    for (auto& [wave, waiting] : waves_)
      while (!waiting.empty() || !going_.empty()) {
        node::take_turns(plan_, waiting, going_, turns);
        advance();
      }
    result_.time = planning + from_seconds(seconds_);
    std::tie(result_.limit, result_.where) =
        std::ranges::max_element(limits_, {}, [](const auto& limit) { return limit.second; })->first;
    return result_;
  }

 private:
  using Limit = std::pair<std::string, std::string>;
  struct Pace {
    double seconds = 0;  // for the whole migration
    Limit limit;
  };

  const std::vector<std::size_t>& route_of(const node::PlannedMove& move) {
    return owner_.links_between(move.from, move.to);
  }

  // Until the next migration ends.
  void advance() {
    std::map<std::pair<std::size_t, std::string>, unsigned> sharing;  // by link, and the end that sends
    std::map<std::string, unsigned> leaving;
    for (const std::size_t i : going_) {
      ++leaving[plan_.moves[i].from];
      each_hop(plan_.moves[i], [&](std::size_t link, const std::string& sender) { ++sharing[{link, sender}]; });
    }
    std::map<std::size_t, Pace> paces;
    double step = std::numeric_limits<double>::max();
    for (const std::size_t i : going_) {
      paces[i] = pace_of(plan_.moves[i], sharing, leaving.at(plan_.moves[i].from));
      step = std::min(step, left_[i] * paces[i].seconds);
    }
    seconds_ += step;
    for (const auto& [i, pace] : paces) {
      limits_[pace.limit] += step;
      left_[i] -= step / pace.seconds;
      if (left_[i] < 1e-9) going_.erase(i);
    }
  }

  void each_hop(const node::PlannedMove& move, const std::function<void(std::size_t, const std::string&)>& visit) {
    std::string at = move.from;
    for (const std::size_t link : route_of(move)) {
      visit(link, at);
      const std::vector<std::string>& ends = topology_.links[link].between;
      at = ends.front() == at ? ends.back() : ends.front();
    }
  }

  Pace pace_of(const node::PlannedMove& move, const std::map<std::pair<std::size_t, std::string>, unsigned>& sharing,
               unsigned leaving) {
    pba::MovingPath path;
    BitRate share(~std::uint64_t{0});
    Limit limit;
    each_hop(move, [&](std::size_t index, const std::string& sender) {
      const scenarios::Link& link = topology_.links[index];
      path.rtt += 2 * link.delay;
      path.loss += link.loss.value;
      const BitRate own = scaled(link.rate, 1.0 / sharing.at({index, sender}));
      if (own < share) limit = {kind_of(topology_, link), link.name};
      share = std::min(share, own);
    });
    const auto mtu = static_cast<double>(topology_.mtu.value);
    share = scaled(share, (mtu - header_bytes) / mtu);
    if (const BitRate most = owner_.keys_.policy.bandwidth_max; most > BitRate(0) && most < share) {
      share = most;
      limit = {"bandwidth limit", ""};
    }
    path.rate = {share, share, share, share, share};
    const scenarios::Host &source = topology_.hosts.at(move.from), &destination = topology_.hosts.at(move.to);
    path.setup = destination.setup.value_or(Duration(0));
    pba::MovingGuest guest = moving_guest(owner_.scenario_.vms.at(move.guest), owner_.keys_.copy_disks);
    const pba::MovingTerms terms = node::terms_of(owner_.keys_.policy);
    const Duration on_link = pba::forecast(guest, path, terms).value().total_time.likely;

    const BitRate processed = processing_rate(source, guest, path, leaving);
    path.processed = {processed, processed, processed};
    const pba::MigrationForecast forecast = pba::forecast(guest, path, terms).value();
    if (forecast.total_time.likely > on_link * 5 / 4) limit = {"CPU", move.from};
    if (transfer_time(forecast.wire.likely, share) < on_link / 2) limit = {"latency", ""};
    if (forecast.throttle_percent > 0) limit = {"dirty rate", move.guest};
    if (forecast.ends == pba::MigrationForecast::Ends::no)
      result_.problem = move.guest + " writes its memory faster than its path carries it";
    return {std::max(1e-3, to_seconds(forecast.total_time.*quantile_)), limit};
  }

  DrainEstimator& owner_;
  const scenarios::Topology& topology_;
  const Quantile quantile_;
  node::Plan plan_;
  std::map<unsigned, std::set<std::size_t>> waves_;  // the moves that have not started
  std::set<std::size_t> going_;
  std::vector<double> left_;  // the share of each move
  std::map<Limit, double> limits_;
  double seconds_ = 0;
  DrainTime result_;
};

DrainTime DrainEstimator::estimate(const itp::Fleet& fleet, const itp::FleetPlan& plan, Quantile quantile) {
  return Run(*this, fleet, plan, quantile).run();
}

const std::vector<std::size_t>& DrainEstimator::links_between(const std::string& from, const std::string& to) {
  const auto [route, is_new] = routes_.try_emplace({from, to});
  if (!is_new) return route->second;
  const scenarios::Topology& topology = scenario_.topology;
  const std::vector<scenarios::Path> paths = scenarios::paths_between(topology, from, to);
  const auto rate = [&](const scenarios::Path& path) { return rate_of(topology, path); };
  if (!paths.empty()) route->second = std::ranges::max(paths, {}, rate).links;
  return route->second;
}

}  // namespace dwcp::capacity
