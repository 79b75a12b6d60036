// How a guest travels, where its owner does not say it: on a path that carries more than encoding is worth, by the
// hypervisors' own streams, else encoded. And what becomes of a choice that proves wrong.
#include "engine/migration/outgoing.hpp"
#include "engine/migration/path_probe.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration worth_beginning_anew = std::chrono::seconds(3);  // that the rest would take as it goes
// Where processors were what limited, a path next door that carries so much is taken to carry a datacenter's gigabit.
constexpr BitRate worth_trying(300'000'000);
constexpr std::uint64_t probe_share = 64;  // of the guest's memory, at most, goes into knowing the path
// Of a path, for each core: half of what one compresses of usual memory, since guests and the transport want it, too.
constexpr BitRate compressed_per_core(1'500'000'000);
constexpr unsigned compressing_cores_max = 4;  // a hypervisor has no more streams
// Of a path that encoded memory keeps full, for each core. One guest's pages are planned in turn: further cores are
// for further guests.
constexpr BitRate encoded_per_core(600'000'000);
constexpr std::size_t encoding_cores_max = 2;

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

// A gigabit line is a datacenter's, and yet fewer bytes are there sooner. Who names a mode is taken at their word.
bool encoding_keeps_up(const Agent::State& agent, const Request& request, const mode::Detector* path) {
  if (request.mode || !path || path->insisted()) return false;
  const std::size_t guests = agent.outgoing.size() + (agent.outgoing.contains(request.vm) ? 0 : 1);
  return path->rate() < encoded_per_core * std::min(agent.platform.compute().cores() / guests, encoding_cores_max);
}

// Of a path that was tried for a datacenter's, and is one: its mode follows a dwell time later.
bool proves_fast(const mode::Detector* path) {
  return path && path->mode() == mode::Mode::hybrid && !path->insisted() && path->rtt() < mode::Detector::near_rtt &&
         path->rate() >= mode::Detector::fast * 4 / 5;
}

}  // namespace

bool Outgoing::may_choose() const { return is_left_open(*agent_, request_); }

bool Outgoing::path_is_fast() const { return is_fast(*agent_, request_, entry_.partner); }

Movement Agent::movement_to(const NodeId& node, const Request& request) const {
  // A lower bound will be probed again, and is the best guess until then.
  const bool carried = is_left_open(*state_, request) && is_fast(*state_, request, node) &&
                       !encoding_keeps_up(*state_, request, state_->paths.find(node));
  return carried ? Movement::carried : request.movement;
}

bool Outgoing::line_limits() const {
  const mode::Detector* path = agent_->paths.find(entry_.partner);
  return path && (!path->rate_is_least() || probe_filled_line_);
}

// Where processors were what limited, compressing would only take them longer.
std::optional<BitRate> Outgoing::rate_worth_compressing() const {
  const mode::Detector* path = agent_->paths.find(entry_.partner);
  if (!path_is_fast() || !is_outrun(*agent_, path) || !line_limits()) return {};
  return path->rate();
}

Task<void> Outgoing::choose() {
  if (!may_choose() && movement_ != Movement::carried) co_return;
  const mode::Detector* path = agent_->paths.find(entry_.partner);
  const bool in_doubt = path_is_fast() && is_outrun(*agent_, path) && path->rate_is_least();
  if (!request_.mode && (in_doubt || !agent_->paths.mode(entry_.partner)))
    probe_filled_line_ = co_await probe_path(*agent_, *session_, memory_ / probe_share);
  const bool encoding_pays = line_limits() && encoding_keeps_up(*agent_, request_, agent_->paths.find(entry_.partner));
  if (path_is_fast() && !encoding_pays) movement_ = Movement::carried;
}

// A path that carries far less than it did, as after a failure of the better one.
void Outgoing::leave_slow_path(const Measurement& now) {
  if (guest_->status().disk_copied > Bytes(0)) disks_begun_ = true;
  if (movement_ != Movement::carried || !may_choose() || stopped_ || disks_begun_ || now.link == BitRate(0)) return;
  if (path_is_fast() || proves_fast(agent_->paths.find(entry_.partner))) return;
  if (bytes_in(worth_beginning_anew, now.link) > now.remaining) return;
  too_slow_ = true;
  throw Error(Errc::not_converging, "the path has become too slow for streams that are not encoded");
}

// While the guest ran on, and no disk had begun to travel, nothing is lost but what was sent.
bool Outgoing::begins_anew() const {
  return movement_ == Movement::carried && may_choose() && !cancelled_ && !stopped_ && !disks_begun_ &&
         report_.outcome == Outcome::rolled_back && (too_slow_ || failure_ == Errc::session_lost);
}

// Whether a hypervisor was built with its codec shows only when it is told to begin.
bool Outgoing::compression_failed() const {
  return compressed_ && report_.rounds == 0 && !cancelled_ && !stopped_ && !disks_begun_ &&
         report_.outcome == Outcome::rolled_back && (failure_ == Errc::hypervisor_failed || failure_ == Errc::refused);
}

Task<Report> move_out(std::shared_ptr<Agent::State> agent, Request request) {
  const VmId vm = request.vm;
  platform::Platform& platform = agent->platform;
  const TimePoint began = platform.now();
  const auto leave = std::shared_ptr<void>(nullptr, [agent, vm](void*) {
    agent->outgoing.erase(vm);
    agent->shares.leave(vm);
    agent->leave_line(vm);
  });
  Report former;
  for (bool first = true;; first = false) {
    const auto outgoing = std::make_shared<Outgoing>(agent, request, first);
    agent->outgoing[vm] = [outgoing] { return outgoing->cancel(); };
    const auto over = std::shared_ptr<void>(nullptr, [outgoing](void*) { outgoing->leave(); });
    Report report = co_await outgoing->run();
    report.total_time = platform.now() - began;
    report.bytes_wire += former.bytes_wire;
    report.bytes_resent += former.bytes_resent;
    const Duration left = request.policy.timeout - report.total_time;
    const bool again = outgoing->begins_anew() || outgoing->compression_failed();
    if (!again || (request.policy.timeout > Duration(0) && left <= Duration(0))) co_return report;
    platform.record("migration.begins_anew", {{"vm", vm.text}, {"reason", report.reason}});
    if (request.policy.timeout > Duration(0)) request.policy.timeout = left;
    if (request.policy.within > Duration(0))
      request.policy.within = std::max(request.policy.within - report.total_time, Duration(1));
    if (outgoing->begins_anew()) request.encoding = Encoding::engine;
    former = std::move(report);
  }
}

}  // namespace dwcp::migration
