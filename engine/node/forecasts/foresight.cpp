#include "engine/node/forecasts/foresight.hpp"

#include <algorithm>
#include <cmath>

#include "engine/pba/transfer_rate.hpp"
#include "engine/pba/usual_memory.hpp"

namespace dwcp::node {
namespace {

using migration::Movement;

// Nobody measured what it writes: up to so much of its memory in a second.
constexpr double unseen_writes = 0.01;
// What it wrote in a second is not what it will write in the minutes to come.
constexpr double writes_vary = 3;
// A sample is compressed otherwise than a migration's batches are, and tells little of what is written.
constexpr double sample_codec_off = 1.15, sampled_again_off = 1.6, unseen_again_off = 3, unseen_again = 0.4;

// Times its mean: what a transfer that was over within its slow start may be taken to have got in the end.
constexpr std::uint64_t got_most = 4;
constexpr int going_after = 40;  // round trips
constexpr Duration worth_telling = std::chrono::milliseconds(50);
constexpr Duration foretold_within = std::chrono::seconds(10), path_seen_well = std::chrono::milliseconds(1500);

BitRate share_of(BitRate rate, double share) {
  return BitRate(static_cast<std::uint64_t>(static_cast<double>(rate.value) * share));
}

pba::MovingBy moving_by(Movement movement) {
  if (movement == Movement::post_copy) return pba::MovingBy::post_copy;
  return movement == Movement::carried ? pba::MovingBy::carried : pba::MovingBy::pre_copy;
}

// How the guest's memory shrinks, and from what that is known.
std::string take_shrinking(const PastMoves& past, const std::string& name, const GuestSeen& seen,
                           pba::MovingGuest& guest) {
  std::string from;
  if (const auto& holds = seen.holds; holds && !past.has_moved(seen.info.uuid)) {
    guest.shrinks = pba::Shrinks{holds->shrinks, holds->again.value_or(unseen_again)};
    guest.shrinks_off = std::exp(std::hypot(std::log(holds->off), std::log(sample_codec_off)));
    guest.again_off = holds->again ? sampled_again_off : unseen_again_off;
    guest.blank = holds->blank;
    from = "from a sample";
  } else if (const auto known = past.of(name, seen.info.uuid)) {
    guest.shrinks = known->shrinks;
    guest.shrinks_off = known->off;
    guest.blank = known->blank;
    from = known->says;
  } else {
    return "not known: neither this guest nor a similar one has migrated";
  }
  return std::to_string(static_cast<int>(std::lround(100 * guest.shrinks->first))) + " %, " + from;
}

// Empty if no disk lookups are expected.
std::string take_lookups(const PastMoves& past, const Way& way, const GuestSeen& seen, pba::MovingGuest& guest) {
  constexpr double share_most = 0.98, sampled_off = 1.3, remembered_off = 2;
  const auto last = past.of(way.vm, seen.info.uuid);
  const double remembered = last && (seen.disks > Bytes(0) || seen.in_index) ? last->on_disk : 0;
  // A sample has only the pages that equal a block, and a migration finds shifted ones, too.
  const double share = std::min(
      share_most, seen.in_index > 0 ? std::max(*seen.in_index, remembered) : seen.in_index.value_or(remembered));
  if (way.movement != Movement::pre_copy || share == 0) return {};
  if (!guest.shrinks) {
    guest.shrinks = pba::usual_shrinks;
    guest.shrinks_off = pba::usual_shrinks_off;
  }
  guest.shrinks->first *= 1 - share;
  guest.shrinks_off *= seen.in_index ? sampled_off : remembered_off;
  return std::to_string(std::lround(100 * share)) + " % of its nonzero pages, " +
         (seen.in_index == share ? "from a sample" : "as in its last migration");
}

std::string take_writes(const GuestSeen& seen, pba::MovingGuest& guest) {
  if (seen.writes) {
    guest.writes = seen.writes->rate;
    guest.writes_at_once = seen.writes_at_once;
    // That the look was off, and the guest changes its ways besides, is rarer than one time in twenty.
    guest.writes_least = std::min(seen.writes->least, share_of(seen.writes->rate, 1 / writes_vary));
    guest.writes_most = std::max(seen.writes->most, share_of(seen.writes->rate, writes_vary)) + BitRate(1);
    return to_string(seen.writes->rate) + ", measured";
  }
  guest.writes_most = rate_of(seen.info.memory, std::chrono::seconds(1));
  guest.writes_most = share_of(guest.writes_most, unseen_writes) + BitRate(1);
  return "not measured";
}

// With others, which may also come to their end.
void share_path(pba::MovingPath& path, unsigned beside) {
  const double part = 1.0 / (1 + beside);
  for (BitRate* rate : {&path.rate.p5, &path.rate.p10, &path.rate.p50}) *rate = share_of(*rate, part);
  for (BitRate* rate : {&path.processed.least, &path.processed.likely}) *rate = share_of(*rate, part);
}

bool is_named(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

}  // namespace

Bytes travelling(const std::vector<migration::HeldDisk>& disks, const migration::DiskChoice& choice) {
  Bytes all{0};
  for (const migration::HeldDisk& disk : disks)
    if ((disk.is_local || is_named(choice.copy, disk.name)) && !is_named(choice.keep, disk.name)) all += disk.holds;
  return all;
}

Way way_of(const migration::Agent& agent, const migration::Request& request) {
  Way way{request.vm.text, request.destination_node.value()};
  way.movement = agent.movement_to(way.to, request);
  way.switchover = agent.switchover_takes();
  return way;
}

pba::MovingTerms terms_of(const migration::Policy& policy) {
  using migration::WhenNotConverging;
  pba::MovingTerms terms{.downtime_max = policy.downtime_max, .throttle_max = policy.throttle_max};
  terms.when_stubborn = policy.when_not_converging == WhenNotConverging::stop_guest ? pba::WhenStubborn::stop_guest
                        : policy.when_not_converging == WhenNotConverging::cancel   ? pba::WhenStubborn::cancel
                                                                                    : pba::WhenStubborn::go_on;
  terms.timeout = policy.timeout;
  terms.when_late = policy.on_timeout == migration::OnTimeout::cancel       ? pba::WhenLate::cancel
                    : policy.on_timeout == migration::OnTimeout::stop_guest ? pba::WhenLate::stop_guest
                                                                            : pba::WhenLate::post_copy;
  return terms;
}

pba::MovingTerms Inputs::terms(pba::MovingTerms terms) const {
  terms.by = moving_by(movement);
  return terms;
}

std::optional<pba::MigrationForecast> Inputs::forecast(const pba::MovingTerms& wanted) const {
  return path ? pba::forecast(guest, *path, terms(wanted)) : std::nullopt;
}

Inputs Foresight::inputs_of(const Way& way, const GuestSeen& seen, TimePoint now) const {
  Inputs in;
  const auto from = [&](std::string what, std::string says) {
    in.made_of.push_back({std::move(what), std::move(says)});
  };
  in.movement = way.movement;
  in.guest.memory = seen.info.memory;
  in.guest.disks = seen.disks;
  from("memory", to_string(seen.info.memory));
  if (seen.disks > Bytes(0)) from("disks", to_string(seen.disks));
  if (way.replica_lacks && seen.disks > Bytes(0)) {
    constexpr std::uint64_t bytes_per_digest_byte = 2048;
    const Bytes changed = std::min(*way.replica_lacks, seen.disks);
    in.guest.disks = changed + seen.disks / bytes_per_digest_byte;
    in.guest.disks_compared = seen.disks - changed;
    from("replica", "has about " + to_string(in.guest.disks_compared) + " of the disks");
  }
  from("writes", take_writes(seen, in.guest));
  from("memory shrinks to", take_shrinking(*past_, way.vm, seen, in.guest));
  if (std::string says = take_lookups(*past_, way, seen, in.guest); !says.empty())
    from("read from disk", std::move(says));

  const auto [hypervisors, decision, setup] = way.switchover;
  from("switchover", to_string(hypervisors) + " of hypervisor overhead" +
                         (decision > Duration(0) ? ", " + to_string(decision) + " for the registry commit" : ""));
  in.path = paths_.meanwhile(way.to, now, {.hypervisors = hypervisors, .decision = decision});
  if (setup >= worth_telling) from("setup", to_string(setup) + " of hypervisor overhead, before and after");
  if (!in.path) return in;
  in.path->setup = setup;
  in.path->cores = way.cores;
  in.path->others = std::max(way.others, way.beside);
  if (share_egress(*in.path, way.to, now)) {
    from("path", to_string(in.path->rate.p50) + ", its share of what this host sends, " + to_string(in.path->rtt));
    return in;
  }
  from("path", to_string(in.path->rate.p50) + (in.path->rate_is_least ? " or more, " : ", ") + to_string(in.path->rtt));
  if (in.movement == Movement::pre_copy) in.path->processed = processing_.expected(way.cores);
  share_path(*in.path, way.beside);
  return in;
}

// False if the migration runs alone, or if its own path is known to be slower than its share.
bool Foresight::share_egress(pba::MovingPath& path, const NodeId& peer, TimePoint now) const {
  if (path.others == 0 || !paths_.is_local(peer, now)) return false;
  const auto share = egress_.share(path.others + 1, now);
  if (!share || (!path.rate_is_least && path.rate.p95 * 2 < share->p50)) return false;
  path.rate = *share;
  path.rate_is_least = false;
  return true;
}

void Foresight::look(const NodeId& peer, const migration::Progress& progress, TimePoint now, bool is_capped) {
  paths_.glimpse(peer, progress.link, now, progress.rtt);
  if (!is_capped && is_sending(progress) && progress.wire > Bytes(0) && paths_.is_local(peer, now))
    egress_.add(progress.vm, progress.wire, now);
}

void Foresight::learn(const migration::Report& report, const NodeId& peer, const mode::Paths& paths, TimePoint now) {
  look(paths);
  // Disks are in what went over the wire, and in nothing else that is reported.
  const Bytes sent = report.bytes_wire - std::min(report.bytes_wire, report.bytes_resent);
  const bool pages_follow = report.movement == Movement::post_copy;
  const Duration took = pages_follow ? report.total_time : report.transfer_time + report.downtime,
                 rtt = paths.rtt(peer);
  const BitRate got = pba::rate_under_way(sent, took, rtt), plain = rate_of(sent, took);
  // A path that was seen full carries that: a transfer gets less, for its beginning and end, or beside others.
  const mode::Detector* path = paths.find(peer);
  const bool was_full = path && !path->rate_is_least();
  if (was_full)
    paths_.glimpse(peer, std::max(path->rate(), plain), now);
  else if (got > BitRate(0))
    paths_.glimpse(peer, std::max(std::min(got, plain * got_most), paths.rate(peer)), now);
  else if (took > Duration(0))  // so few bytes are a lower bound only
    paths_.glimpse(peer, plain, now, std::max(rtt, Duration(1)));
  // One that was over within its slow start left room on the path, and no processor was to blame.
  if (report.movement == Movement::pre_copy && report.transfer_time > going_after * rtt)
    processing_.learn(report, paths.rate(peer));
}

Task<void> Foresight::try_path(platform::Platform& platform, migration::Agent& agent, NodeId peer,
                               std::vector<platform::Endpoint> at) {
  co_await agent.try_path(peer, std::move(at), path_trial);
  look(agent.paths());
  // What the path carried in the end, when the streams had got going, is what a transfer gets.
  if (const mode::Detector* path = agent.paths().find(peer); path && !path->rate_is_least())
    paths_.glimpse(peer, path->rate(), platform.now());
}

bool is_time_to_foretell(std::optional<Duration> said, Duration since) {
  const bool is_said = said && (*said == Duration(0) || since > path_seen_well);
  return !is_said && since <= foretold_within;
}

}  // namespace dwcp::node
