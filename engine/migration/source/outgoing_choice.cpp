#include "engine/migration/source/outgoing_choice.hpp"

#include "engine/migration/path/path_probe.hpp"
#include "engine/migration/pipes/compressing.hpp"
#include "engine/migration/source/copy_time.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/memory_budget.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration worth_beginning_anew = std::chrono::seconds(3);  // that the rest would take as it goes
constexpr std::uint64_t probe_share = 64;  // of the guest's memory, at most, goes into knowing the path

constexpr unsigned transport_cores = 1;  // for the hypervisor's migration thread, TLS and the sockets
// A rate that CPUs have limited is only a lower bound, so encoding must then win by this factor.
constexpr double doubt_margin = 1.25;

bool is_left_open(const Agent::State& agent, const Request& request) {
  return request.movement == Movement::pre_copy && request.encoding == Encoding::by_path && agent.hypervisor.carries();
}

bool is_fast(const Agent::State& agent, const Request& request, const NodeId& partner) {
  if (const auto known = mode_of(agent, request, partner); !known || *known != mode::Mode::hybrid)
    return known == mode::Mode::datacenter;
  const mode::Detector* path = agent.paths.find(partner);
  return !request.mode && path && !path->insisted() && path->rtt() < mode::Detector::near_rtt &&
         path->rate_is_least() && path->rate() >= worth_trying;
}

// By this host's processors when they compress, as far as is known.
bool is_outrun(const Agent::State& agent, const mode::Detector* path) {
  const BitRate most = compressed_per_core * std::min(agent.platform.compute().cores(), compressing_cores_max);
  return path && path->rate() > BitRate(0) && path->rate() < most;
}

// Of the guest's nonzero pages. An index that the destination has built on request comes without a sample.
double share_on_disk(const Agent::State& agent, const Request& request) {
  constexpr double share_assumed = 0.5;
  const lookup::IndexStatus index = agent.indexer ? agent.indexer->status(request.vm) : lookup::IndexStatus();
  const double sampled = index.state == lookup::IndexState::building ? 0 : index.share.value_or(0);
  const auto indexed = agent.indexed.find(request.vm);
  const bool has_index =
      indexed != agent.indexed.end() && request.destination_node && indexed->second.contains(*request.destination_node);
  return std::max(sampled, has_index ? share_assumed : 0);
}

// None if the operator has named a mode, or the path is unknown.
std::optional<CopyTimes> copy_times(const Agent::State& agent, const Request& request, const NodeId& partner,
                                    unsigned busy_cores = 0) {
  const mode::Detector* path = agent.paths.find(partner);
  if (request.mode || !path || path->insisted()) return std::nullopt;
  const std::size_t guests =
      agent.outgoing.size() - agent.resting.size() + (agent.outgoing.contains(request.vm) ? 0 : 1);
  const unsigned cores = agent.platform.compute().cores();
  return predict_copy_times({.link = path->rate(),
                             .idle_cores = cores - std::min(busy_cores + transport_cores, cores - 1),
                             .migrations = std::max<std::size_t>(guests, 1),
                             .on_disk = share_on_disk(agent, request)});
}

// Of a path that was tried for a datacenter's, and is one: its mode follows a dwell time later.
bool proves_fast(const mode::Detector* path) {
  return path && path->mode() == mode::Mode::hybrid && !path->insisted() && path->rtt() < mode::Detector::near_rtt &&
         path->rate() >= mode::Detector::fast * 4 / 5;
}

// Busy CPUs make a near path look slow too. Encoding needs more of them than the hypervisor's compression, and sends
// much less only with lookups, or with deltas for a guest that does not converge.
bool compression_suffices(const Attempt& attempt) {
  constexpr unsigned throttle_tolerated = 50;  // percent
  const OutgoingStatus guest = attempt.guest->status();
  const std::optional<CopyTimes> times = copy_times(*attempt.agent, attempt.request, attempt.entry.partner);
  return guest.compresses && guest.throttle_percent <= throttle_tolerated &&
         attempt.agent->paths.mode(attempt.entry.partner) == mode::Mode::hybrid && times &&
         times->with_lookups * doubt_margin >= times->pass_through;
}

}  // namespace

bool Strategy::may_choose() const { return !pass_through_only_ && is_left_open(*attempt_.agent, attempt_.request); }

bool Strategy::path_is_fast() const { return is_fast(*attempt_.agent, attempt_.request, attempt_.entry.partner); }

bool Strategy::line_limits() const {
  const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
  return path && (!path->rate_is_least() || probe_filled_line_);
}

// Where processors were what limited, compressing would only take them longer.
std::optional<BitRate> Strategy::rate_worth_compressing() const {
  const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
  if (!path_is_fast() || !is_outrun(*attempt_.agent, path) || !line_limits()) return {};
  return path->rate();
}

// One thread relays all streams of a host without lanes, while hypervisors compress in threads of their own.
bool Strategy::relay_limits() const {
  const Agent::State& agent = *attempt_.agent;
  return agent.platform.lane(0) == agent.platform.control() && path_is_fast() &&
         agent.outgoing.size() - agent.resting.size() > agent.platform.compute().cores() &&
         is_outrun(agent, agent.paths.find(attempt_.entry.partner));
}

// Since the guest was described. 0 on a host that has CPUs to spare for encoding anyway.
Task<unsigned> Strategy::cores_of_guest() {
  constexpr double busy_from = 0.6;
  const GuestInfo before = attempt_.described;
  const std::size_t wanted = before.vcpus + encoding_cores_max + transport_cores;
  if (!before.cpu_time || attempt_.agent->platform.compute().cores() >= wanted) co_return 0;
  const GuestInfo now = co_await attempt_.agent->hypervisor.find(attempt_.request.vm);
  const Duration passed = attempt_.agent->platform.now() - attempt_.started;
  if (now.cpu_time <= before.cpu_time || passed == Duration(0)) co_return 0;
  co_return static_cast<unsigned>(to_seconds(*now.cpu_time - *before.cpu_time) / to_seconds(passed) + 1 - busy_from);
}

Task<void> Strategy::choose() {
  check_encodable();
  check_index_memory();
  if (!may_choose() && attempt_.movement != Movement::carried) co_return;
  const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
  const bool in_doubt = path_is_fast() && is_outrun(*attempt_.agent, path) && path->rate_is_least();
  if (!attempt_.request.mode && (in_doubt || !attempt_.agent->paths.mode(attempt_.entry.partner)))
    probe_filled_line_ = co_await probe_path(*attempt_.agent, *attempt_.session, attempt_.memory / probe_share);
  if (!path_is_fast() || !may_choose()) co_return;
  const bool encodes = co_await encoding_finishes_first();
  if (!encodes) attempt_.movement = Movement::carried;
}

Task<bool> Strategy::encoding_finishes_first() {
  const auto predict = [this](unsigned busy_cores) {
    return copy_times(*attempt_.agent, attempt_.request, attempt_.entry.partner, busy_cores);
  };
  const auto wins = [this](const CopyTimes& times) {
    return line_limits() ? times.encoding_wins() : times.with_lookups * doubt_margin < times.pass_through;
  };
  std::optional<CopyTimes> times = predict(0);
  if (times && wins(*times)) {
    const unsigned busy_cores = co_await cores_of_guest();
    times = predict(busy_cores);
  }
  if (!times) co_return false;
  attempt_.agent->platform.record("migration.times_per_gib", {{"vm", attempt_.request.vm.text},
                                                              {"encoded_ns", times->encoded},
                                                              {"with_lookups_ns", times->with_lookups},
                                                              {"pass_through_ns", times->pass_through}});
  co_return wins(*times);
}

// A path that carries far less than it did, as after a failure of the better one.
void Strategy::leave_slow_path(const Measurement& now) {
  if (attempt_.guest->status().disk_copied > Bytes(0)) disks_begun_ = true;
  if (attempt_.movement != Movement::carried || !may_choose() || attempt_.stopped || disks_begun_ ||
      now.link == BitRate(0))
    return;
  if (path_is_fast() || proves_fast(attempt_.agent->paths.find(attempt_.entry.partner))) return;
  if (bytes_in(worth_beginning_anew, now.link) > now.remaining || compression_suffices(attempt_)) return;
  too_slow_ = true;
  throw Error(Errc::not_converging, "the path has become too slow for pass-through");
}

// While the guest ran on, and no disk had begun to travel, nothing is lost but what was sent.
bool Strategy::begins_anew(ErrorCode failure) const {
  return attempt_.movement == Movement::carried && may_choose() && !attempt_.cancelled && !attempt_.stopped &&
         !disks_begun_ && attempt_.report.outcome == Outcome::rolled_back &&
         (too_slow_ || failure == Errc::session_lost);
}

// Whether a hypervisor was built with its codec shows only when it is told to begin.
bool Strategy::compression_failed(ErrorCode failure) const {
  return compressed_ && attempt_.report.rounds == 0 && !attempt_.cancelled && !attempt_.stopped && !disks_begun_ &&
         attempt_.report.outcome == Outcome::rolled_back &&
         (failure == Errc::hypervisor_failed || failure == Errc::refused);
}

bool Strategy::direct_path_failed(ErrorCode failure) const {
  return attempt_.report.direct && !attempt_.cancelled && attempt_.report.outcome == Outcome::rolled_back &&
         (failure == Errc::hypervisor_failed || failure == Errc::refused);
}

void Strategy::check_encodable() {
  if (attempt_.movement != Movement::pre_copy || attempt_.encoding_obstacle.empty()) return;
  attempt_.warn(unencoded_warning(attempt_.encoding_obstacle));
  if (!may_choose()) return;
  attempt_.movement = Movement::carried;
  pass_through_only_ = true;
}

// Encoding needs an index of all pages. Pass-through needs none.
void Strategy::check_index_memory() {
  const Bytes needed = index_memory(attempt_.memory), available = attempt_.agent->platform.memory_available();
  if (attempt_.movement != Movement::pre_copy || needed <= std::max(available, platform::memory_reserve)) return;
  const std::string shortage =
      "encoding this guest needs " + to_string(needed) + " of memory, and the source has " + to_string(available);
  if (!may_choose()) throw Error(Errc::out_of_budget, shortage + "; use --carry");
  attempt_.warn(shortage + "; using pass-through");
  attempt_.movement = Movement::carried;
  pass_through_only_ = true;
}

Movement Agent::movement_to(const NodeId& node, const Request& request) const {
  // A lower bound will be probed again, and is the best guess until then.
  const std::optional<CopyTimes> times = copy_times(*state_, request, node);
  const bool carried =
      is_left_open(*state_, request) && is_fast(*state_, request, node) && !(times && times->encoding_wins());
  return carried ? Movement::carried : request.movement;
}

}  // namespace dwcp::migration
