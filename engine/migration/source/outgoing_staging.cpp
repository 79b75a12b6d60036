#include "engine/migration/source/outgoing_staging.hpp"

#include "engine/amst/features.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration staged_keepalive = std::chrono::minutes(1);
constexpr Duration switchover_turn_max = std::chrono::seconds(3);
constexpr unsigned switchover_turns_least = 2;
constexpr Duration last_drain_max = std::chrono::milliseconds(400);
constexpr Duration look_in_last_drain = std::chrono::milliseconds(5), look_in_staging = std::chrono::milliseconds(50),
                   look_in_long_rests = std::chrono::milliseconds(250);

}  // namespace

void Stager::interrupt(Interruption why, const std::string& reason) {
  interruption_ = why;
  throw Error(ErrorKind::not_supported, reason);
}

void Stager::check_destination() {
  if (attempt_.staged && (attempt_.session->peer().features & amst::feature_staging) == 0)
    interrupt(Interruption::unsupported, "the agent of '" + attempt_.entry.partner.text + "' is too old for staging");
  if (attempt_.staged && !attempt_.encoding_obstacle.empty())
    interrupt(Interruption::unsupported, "staging is not possible: " + attempt_.encoding_obstacle);
}

// QEMU completes the migration of a guest that anybody pauses.
void Stager::check_guest() {
  if (!attempt_.staged || is_due()) return;
  const OutgoingStatus guest = attempt_.guest->status();
  if (guest.switches_by_itself)
    interrupt(Interruption::unsupported,
              "QEMU does not wait for a switchover acknowledgement; from machine type 11.1 on, run virt-xml " +
                  attempt_.request.vm.text +
                  " --edit --qemu-commandline='-global migration.switchover-ack-legacy=on' and restart the guest");
  if (const std::string why = data_.sender()->encoding_obstacle(); !why.empty())
    interrupt(Interruption::unsupported, why);
  if (guest.guest_stopped || guest.held)
    interrupt(Interruption::guest_paused, "a paused guest cannot stay staged; staging starts again when it runs");
}

// Every failure is worth another attempt, unless somebody wanted the migration to end, or the operator must act first.
Interruption Stager::interruption(const Failure& failure) const {
  const bool is_wanted = attempt_.cancelled || failure.code == Errc::cancelled ||
                         failure.code == Errc::not_converging ||
                         (attempt_.guest && attempt_.guest->status().guest_ended);
  const bool needs_operator = kind_of(failure.code) == kind_of(code_of(ErrorKind::precondition));
  if (!attempt_.request.policy.staging || is_wanted || needs_operator) return Interruption::none;
  if (interruption_ != Interruption::none) return interruption_;
  if (attempt_.began_staged && attempt_.guest && attempt_.guest->status().held) return Interruption::guest_paused;
  if (attempt_.staged && (failure.code == Errc::version_mismatch || data_.needs_pass_through()))
    return Interruption::unsupported;
  if (failure.code == Errc::refused && failure.detail.ends_with(too_many_incoming))
    return Interruption::destination_busy;
  if (failure.code == Errc::refused && is_maintenance_refusal(failure.detail)) return Interruption::destination_closed;
  const bool is_lost = failure.code == Errc::session_lost || failure.code == Errc::session_closed ||
                       failure.code == Errc::unreachable || failure.code == Errc::timed_out;
  return is_lost ? Interruption::connection : Interruption::fault;
}

// After the stream's end the destination no longer listens for this, and checks its holds by itself.
Task<void> Stager::send_schedule() {
  const bool due = is_due();
  if (std::exchange(due ? is_asked_ : is_announced_, true)) co_return;
  if ((attempt_.session->peer().features & amst::feature_switchover_check) == 0 || attempt_.all_sent) {
    is_accepted_ = due;
    co_return;
  }
  Message schedule = Schedule{due};
  co_await send(*attempt_.session, std::move(schedule));
}

void Stager::end_first_pass() {
  first_pass_ = std::max(attempt_.agent->platform.now() - attempt_.started, Duration(1));
  attempt_.agent->leave_line(attempt_.request.vm);
  attempt_.agent->resting.insert(attempt_.request.vm);
  data_.sender()->read_on(true);
}

bool Stager::destination_answers() const { return is_accepted_ && attempt_.session->state() == amst::State::connected; }

// Switchovers compete for CPUs, so a host's guests would all be paused for as long as the sum takes. As many go
// together as still keep the downtime limit. A guest that is not ready pauses at some later time, and needs no turn.
bool Stager::take_turn(TimePoint now) {
  if (first_pass_ == Duration(0) || pacer_.state() != StagingState::ready) return true;
  auto& switching = attempt_.agent->switching;
  std::erase_if(switching, [now](const auto& turn) { return now - turn.second >= switchover_turn_max; });
  const Duration cost =
      std::max(attempt_.agent->hypervisor.switchover_typical(), attempt_.agent->switchover.expected());
  const Duration capacity = attempt_.agent->platform.lanes() * attempt_.request.policy.downtime_max;
  if (switching.size() >= switchover_turns_least && (std::ssize(switching) + 1) * cost > capacity) return false;
  switching[attempt_.request.vm] = now;
  return true;
}

// False: the guest stays staged for now. The destination's answer may arrive during the last drain.
bool Stager::may_switch_over(TimePoint now) {
  if (!ordered_) {
    ordered_ = now;
    attempt_.report.staged = {.first_pass = first_pass_, .wire = attempt_.session->stats().bytes_wire};
    attempt_.agent->platform.record("migration.switchover_due", {{"vm", attempt_.request.vm.text}});
  }
  const bool was_held_up = std::exchange(is_held_up_, !destination_answers() && now - *ordered_ >= last_drain_max);
  if (is_held_up_ && !was_held_up) {
    attempt_.tell("the guest keeps running here until '" + attempt_.entry.partner.text + "' answers");
    attempt_.agent->switching.erase(attempt_.request.vm);
    last_drain_began_.reset();
  }
  return !is_held_up_ && (last_drain_began_ || take_turn(now));
}

// One more drain while the guest runs keeps what it wrote during the rest out of the downtime.
void Stager::prepare_switchover(const Measurement& now, bool is_drained) {
  if (!last_drain_began_) {
    last_drain_began_ = now.time;
    attempt_.agent->resting.erase(attempt_.request.vm);
    attempt_.guest->poll_slowly(false);
    awaits_drain_ = data_.sender()->is_resting() && pacer_.state() == StagingState::ready;
    data_.sender()->read_on(true);
    if (awaits_drain_) return;
  }
  if (!destination_answers() || (awaits_drain_ && !is_drained && now.time - *last_drain_began_ < last_drain_max))
    return;
  data_.sender()->read_on(false);
  attempt_.staged = false;
  attempt_.started = std::max(attempt_.started, *attempt_.request.policy.staging->switchover_at);
  attempt_.note.clear();
}

void Stager::tell_of_change() {
  if (std::exchange(told_, pacer_.state()) == pacer_.state()) return;
  attempt_.agent->platform.record(
      "migration.staging",
      {{"vm", attempt_.request.vm.text}, {"state", name_of(told_)}, {"remainder_bytes", pacer_.remainder()}});
  if (told_ == StagingState::ready) attempt_.note.clear();
  if (told_ == StagingState::not_ready)
    attempt_.tell("the guest writes faster than the link carries; a switchover may have to copy it again, throttled");
}

Task<void> Stager::look(const Decision& decision, const Measurement& now) {
  const OutgoingStatus guest = attempt_.guest->status();
  const bool has_sent_all = guest.rounds > 0 && guest.remaining == Bytes(0);
  link_ = std::max({link_, decision.goodput, attempt_.agent->paths.rate(attempt_.entry.partner)});
  co_await send_schedule();
  if (is_asked_ && may_switch_over(now.time))
    co_return prepare_switchover(now, data_.sender()->is_resting() || guest.guest_stopped);
  if (first_pass_ == Duration(0)) {
    if (now.rounds <= 1 && !has_sent_all) co_return;
    end_first_pass();
  }
  disks_lag_ = decision.disks_first;
  const StagePacer::Look look{.time = now.time,
                              .is_resting = data_.sender()->is_resting(),
                              .has_sent_all = has_sent_all,
                              .read = now.guest_bytes_read,
                              .made = now.wire_bytes_made,
                              .under_way = attempt_.session->stats().window,
                              .link = now.link,
                              .downtime_max = attempt_.request.policy.downtime_max};
  if (pacer_.look(look)) data_.sender()->read_on(true);
  attempt_.guest->poll_slowly(true);
  tell_of_change();
  if (is_asked_ || now.time < keepalive_due_ || attempt_.session->state() != amst::State::connected) co_return;
  keepalive_due_ = now.time + staged_keepalive;
  Message staged = Staged{};
  co_await send(*attempt_.session, std::move(staged));
}

void Stager::describe(const Decision& decision, Progress& progress) const {
  if (!attempt_.staged || (is_due() && !is_held_up_)) return;
  StagingState state = first_pass_ == Duration(0) ? StagingState::copying : pacer_.state();
  if (state == StagingState::ready && disks_lag_) state = StagingState::catching_up;
  if (progress.silent_for > Duration(0) || is_held_up_) state = StagingState::interrupted;
  progress.staging = status_of(*attempt_.request.policy.staging, state, attempt_.agent->platform.now());
  if (first_pass_ == Duration(0)) return;
  progress.remaining = std::max(progress.remaining, pacer_.remainder());
  progress.eta = Duration(0);
  const Duration pages = pacer_.drain_time() / 2;  // the last of a drain's rounds is the shorter one
  progress.downtime_predicted = std::max(decision.downtime_fixed, attempt_.fixed_cost()) +
                                (state == StagingState::ready ? std::min(pages, attempt_.time_for_pages()) : pages);
}

Duration Stager::look_interval() const {
  if (is_due()) return ordered_ && !last_drain_began_ ? look_in_staging : look_in_last_drain;
  const bool rests_long = pacer_.state() == StagingState::ready && pacer_.rest() >= 2 * look_in_long_rests;
  const Duration usual = rests_long ? look_in_long_rests : look_in_staging;
  const auto& at = attempt_.request.policy.staging->switchover_at;
  return at ? std::min(usual, *at - attempt_.agent->platform.now()) : usual;
}

}  // namespace dwcp::migration
