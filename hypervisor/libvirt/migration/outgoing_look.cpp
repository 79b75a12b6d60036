// What libvirt says of a guest while it leaves, and when it is stopped.
#include "engine/platform/deadline.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/migration_job.hpp"
#include "hypervisor/libvirt/migration/outgoing.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::int64_t natural_downtime_ms = 1;          // QEMU's own switchover: only when next to nothing is left
constexpr std::int64_t longest_downtime_ms = 2'000'000;  // that QEMU takes (MAX_MIGRATE_DOWNTIME)
// QEMU reckons with what is dirty as if none of it would shrink. After so many rounds the engine's reckoning counts,
// too.
constexpr unsigned compressed_rounds_left_to_qemu = 4;
constexpr Duration bulk_ends_within = std::chrono::milliseconds(200);  // two looks
constexpr Bytes last_round_max = MiB(16);
// From QEMU 11.1 on, a device without pre-copy data sends no acknowledgement. A round ends only when such data is sent.
constexpr unsigned device_syncs_max = 30;

// During a migration, libvirt gives the same reason for `virsh suspend` as for QEMU's own stop. But QEMU stops a guest
// only after a second bitmap sync, and only if the rest fits into its downtime limit.
bool is_too_early_for_qemu(const JobSight& sight, Duration limit) {
  const Bytes fits = bytes_in(limit, sight.rate);
  return sight.copying && sight.status.remaining > (sight.status.rounds == 1 ? Bytes(0) : fits * 4 + MiB(4));
}

}  // namespace

migration::OutgoingStatus Departure::status() const {
  migration::OutgoingStatus status = status_;
  status.remaining += spools_.size();
  status.compresses = options_.compress;
  status.switches_by_itself = !gate_ || awaits_device_ || gate_->lacks_acknowledgement();
  status.guest_stopped = stop_.when().has_value();
  if (stop_.when()) status.stopped_at = *stop_.when();
  status.may_miss_writes = timer_syncs_ && timer_syncs_->may_hide_writes(stop_.when());
  return status;
}

// Of carried streams QEMU knows best when to stop the guest (MoveOptions::downtime): what the guest has written since
// the last round began it counts before it does. But it does not count what the copy of a disk lacks. And it reckons
// with what its sockets took in the last 100 ms, which may be thirty times the line where pipes compress.
bool Departure::stops_by_itself() const {
  return options_.movement == migration::Movement::carried && !is_gated() && disks_.empty() &&
         std::ranges::none_of(stream_pipes_, &migration::Compressing::compresses);
}

void Departure::set_held(bool held) {
  if (status_.held == held) return;
  held_.set(vm_, held ? Hold::paused : Hold::none);
  status_.held = held;
}

Task<bool> Departure::look() {
  // QEMU answers nothing in its last round, so the question would only occupy one of the daemon's workers.
  if (stop_.when() && read_here() && status_.remaining < last_round_max && !call_.ended()) co_return true;
  const auto by_itself =
      std::chrono::duration_cast<std::chrono::milliseconds>(downtime_aim(options_.downtime, status_.rounds)).count();
  const std::int64_t downtime_ms = stops_by_itself()
                                       ? std::clamp<std::int64_t>(by_itself, natural_downtime_ms, longest_downtime_ms)
                                       : natural_downtime_ms;
  const std::int64_t set_ms = downtime_limit_.is_set_to(std::chrono::milliseconds(downtime_ms)) ? 0 : downtime_ms;
  const auto ask = [vm = vm_, disks = disks_, set_ms](virConnectPtr connection) {
    return see_migration(connection, vm, disks, static_cast<unsigned long long>(set_ms));
  };
  const TimePoint begun = platform_.now();
  const JobSight sight = co_await calls_.run(ask);
  looked_ = platform_.now();
  if (!sight.running && !sight.stopped && !finish_called_ && !options_.recover) status_.guest_ended = true;
  if (is_gated() && !stop_.is_asked() && !called_off_) held_.set_pauser(vm_, Pauser::nobody);
  if (direct_) status_.sent_directly = std::max(status_.sent_directly, sight.written);
  const bool before_stream =
      direct_ ? sight.starting && !has_stats_ && !direct_->were_opened() && !stop_.when() : streams_.empty();
  if (sight.stopped && !stop_.is_asked() && !at_rest_ && !called_off_ &&
      (before_stream || is_gated() || is_too_early_for_qemu(sight, downtime_limit_.highest_in_force()))) {
    if (!status_.held)
      platform_.record("libvirt.paused_by_others",
                       {{"vm", vm_.text}, {"round", sight.status.rounds}, {"remaining_bytes", sight.status.remaining}});
    set_held(true);
  }
  // Its operator can resume the guest until libvirt's job begins. A look may predate the pause that ends this attempt.
  const bool is_ending = called_off_ || !restart_reason_.empty();
  if (sight.running && !sight.resumed_by_libvirt && !is_ending && !has_stats_) set_held(false);
  if (options_.staged && status_.held && sight.resumed_by_libvirt) restart_reason_ = "libvirt resumed the paused guest";
  status_.disk_total = sight.status.disk_total;
  status_.disk_copied = sight.status.disk_copied;
  if (sight.copying) {
    downtime_limit_.set(std::chrono::milliseconds(downtime_ms), platform_.now());
    has_stats_ = true;
    round_ends_soon_ = sight.status.remaining <= bytes_in(bulk_ends_within, sight.rate);
    in_bulk_ = sight.status.rounds == 1 && !round_ends_soon_;
    // A gated QEMU synchronises its bitmap thousands of times a second while nothing is dirty.
    const unsigned synced =
        sight.status.rounds - std::min(sight.status.rounds, std::exchange(syncs_, sight.status.rounds));
    if (synced > 0) synced_ = begun;
    status_.rounds =
        is_gated() ? status_.rounds + std::min(synced, status_.rounds == 0 ? 2U : 1U) : sight.status.rounds;
    status_.sent = sight.sent;
    status_.remaining = sight.status.remaining;
    status_.dirty_rate = sight.status.dirty_rate;
    status_.throttle_percent = sight.status.throttle_percent;
    if (options_.compress) status_.spared = std::max(status_.spared, sight.status.spared);
    rounds_.see(sight.status.rounds, sight.sent, sight.status.remaining, platform_.now());
    if (timer_syncs_ && sight.running && !stop_.when())
      timer_syncs_->see({begun, looked_, sight.status.rounds, sight.sent + sight.status.remaining});
  }
  if (sight.stopped || (awaits_device_ && gate_->is_acknowledged())) pacer_->release();
  if (sight.running) stop_.seen_running(begun);
  if (sight.running) downtime_limit_.seen_running(begun);
  if (sight.stopped && !stop_.when() && !status_.held && !awaits_gate()) {
    stop_.seen_stopped(begun);
    changed_.notify_all();
  }
  co_return sight.stopped;
}

// QEMU's own condition is a guess of its own; the engine knows what the path carries, and what still waits in line. So
// QEMU is kept from switching over by itself, and the guest is stopped from here: then its migration completes.
//
// libvirt's answer is not waited for. It may come late, and the engine looks at the time meanwhile.
void Departure::allow_switchover(Bytes limit) {
  for (const auto& disk : written_behind_)
    if (disk->write_failed()) throw Error(Errc::hypervisor_failed, disk->why_lost());
  if (limit.value > 0 && !std::exchange(switchover_allowed_, true)) changed_.notify_all();
  // Whoever has it stopped whatever is left need not wait until its disks are copied, and its memory is counted.
  const bool whatever_is_left = limit.value == ~std::uint64_t{0};
  const bool ours = !stops_by_itself() || (options_.compress && status_.rounds > compressed_rounds_left_to_qemu);
  const bool device_is_ready = !awaits_device_ || gate_->is_acknowledged() || syncs_ > device_syncs_max;
  const bool aims_lower = is_gated() && !options_.staged && aims_low(options_.downtime, status_.rounds);
  const Bytes aim = aims_lower ? limit / low_aim_divisor : limit;
  const bool fits = ours && device_is_ready && has_stats_ && limit.value > 0 &&
                    rounds_.left_at(platform_.now()) + spools_.size() <= aim;
  if (status_.held || stop_.when() || stop_.is_asked() || !(whatever_is_left || fits)) return;
  if (!definition_.conflict().empty()) return;
  stop_.asked(platform_.now());
  pacer_->release();
  is_suspending_ = true;
  scope_->spawn(alone(platform_, "stop", suspend()));
}

// libvirt accepts a suspend of a paused guest, so the state is read first: a pause since the last look is not ours.
Task<void> Departure::suspend() {
  const auto self = shared_from_this();
  const auto ended = std::shared_ptr<void>(nullptr, [this](void*) {
    is_suspending_ = false;
    changed_.notify_all();
  });
  const auto stop = [vm = vm_, &held = held_, only_we_pause = is_gated()](virConnectPtr connection) {
    const Domain domain = must_find(connection, vm);
    const DomainState before = read_state(domain.get());
    if (before.state == VIR_DOMAIN_PAUSED && (only_we_pause || !may_be_migrating(before)) &&
        held.pauser_of(vm) != Pauser::agent)
      return false;
    held.set_pauser(vm, Pauser::agent);
    const Refusal refusal = suspend_domain(domain.get());
    if (refusal && state_of(domain.get()) != migration::GuestState::paused) require(refusal, "pausing the guest");
    // libvirt's reason now tells this pause from one that an operator makes after a rollback.
    if (read_state(domain.get()).is_paused_for(VIR_DOMAIN_PAUSED_MIGRATION)) held.set_pauser(vm, Pauser::qemu);
    return true;
  };
  try {
    const bool is_ours = co_await calls_.run(stop);
    if (!is_ours) set_held(true);
  } catch (const Error& error) {
    // It is asked again when the engine next allows it. A daemon that has gone may have paused the guest first.
    if (error.code() != Errc::unreachable) stop_.refused();
    throw;
  }
  stop_.seen_stopped(platform_.now());
}

}  // namespace dwcp::libvirt
