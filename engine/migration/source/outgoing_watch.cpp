#include "engine/migration/source/outgoing_watch.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration look_every = std::chrono::milliseconds(50);
constexpr Duration glance_every = std::chrono::milliseconds(5);  // in between, whether the guest waits for a look
constexpr Duration far_from_end = std::chrono::seconds(2);       // no glances then: each wakes a processor
constexpr unsigned looks_per_record = 10;                        // of the progress, in the event log
constexpr unsigned looks_per_staged_record = 240;

// Nothing remains before the first round either: while the destination's hypervisor starts, or disks are copied.
bool has_sent_all(const OutgoingStatus& guest) { return guest.rounds > 0 && guest.remaining == Bytes(0); }

}  // namespace

Task<void> Monitor::steer() {
  path_watch_.emplace(attempt_.agent, attempt_.session);
  // A hypervisor that is to give the migration up may have to be rid of its pages first.
  const auto release =
      std::shared_ptr<void>(nullptr, [pipes = attempt_.pipes](void*) { pipes->let_disks_go_first(false); });
  if (!attempt_.stopped) share_.claim_share();
  for (unsigned look = 0;; ++look) {
    path_watch_->set_mostly_idle(data_.skips_disks() || stager_.is_past_first_pass());
    path_watch_->look(data_.pipes_are_busy());
    data_.poll();
    Measurement now = data_.measure();
    if (now.link == BitRate(0)) now.link = stager_.link();
    data_.watch_transfer(now);
    switchover_.notice_stop();
    stager_.check_guest();
    share_.take_share(now);
    attempt_.guest->limit_rate(attempt_.session->rate());
    notice_standstill();
    notice_missed_writes();
    strategy_.leave_slow_path(now);
    const Decision decision = switchover_.judge(now);
    if (attempt_.staged) co_await keep_staged(decision, now);
    if (!attempt_.stopped && !attempt_.staged) co_await switchover_.keep_time(decision);
    if (!attempt_.stopped) co_await switchover_.act(decision);
    if (!attempt_.stopped && !attempt_.staged) switchover_.watch_disks(decision, now, !silent_since_);
    data_.size_pipeline(decision, now, switchover_.disks_go_first(decision, now));
    tell_progress(decision, now);
    if (look % (stager_.is_past_first_pass() ? looks_per_staged_record : looks_per_record) == 0)
      record_progress(decision, now);
    co_await until_next_look(decision);
  }
}

Task<void> Monitor::keep_staged(const Decision& decision, const Measurement& now) {
  co_await stager_.look(decision, now);
  if (attempt_.staged) co_return;
  switchover_.end_staging();
  if (!attempt_.stopped) share_.claim_share();
}

// Before the first look that allows the switchover, a small guest in a datacenter may have sent everything.
Task<void> Monitor::until_next_look(const Decision& last) {
  if (attempt_.staged) {
    co_await attempt_.changed.wait_until(attempt_.agent->platform.now() + stager_.look_interval());
    co_return;
  }
  const TimePoint next = attempt_.agent->platform.now() + look_every;
  if (last.switchover_limit > Bytes(0) || last.eta > far_from_end)
    co_return co_await platform::sleep_for(attempt_.agent->platform, look_every);
  do co_await platform::sleep_for(attempt_.agent->platform, glance_every);
  while (attempt_.agent->platform.now() < next && !has_sent_all(attempt_.guest->status()));
}

// A destination that is there and takes nothing would have the guest copied for ever.
void Monitor::notice_standstill() {
  const amst::Stats session = attempt_.session->stats();
  const bool is_starting = data_.sender() && data_.sender()->is_ahead_of_stream();
  const Standstill::Look look{.moved = session.payload_acknowledged.value + session.messages_received,
                              .waiting = !attempt_.stopped && session.window > Bytes(0),
                              .connected = attempt_.session->state() == amst::State::connected,
                              .limit = is_starting ? start_time_max(attempt_.memory) : standstill_max};
  const TimePoint now = attempt_.agent->platform.now();
  if (attempt_.agent->partner_is_dead(attempt_.entry))
    throw Error(Errc::session_lost, "node '" + attempt_.entry.partner.text + "' is confirmed dead");
  if (look.connected)
    silent_since_.reset();
  else if (!silent_since_)
    silent_since_ = now;
  if (!standstill_) standstill_.emplace(now);
  if (standstill_->too_long(look, now))
    throw Error(Errc::timed_out, "the destination is connected, but has accepted no data for " + to_string(look.limit));
}

// Only a session survives an outage, so the next attempt must not begin before the path is back.
void Monitor::notice_missed_writes() {
  if (!attempt_.may_miss_writes()) return;
  const amst::Stats session = attempt_.session->stats();
  if (!acknowledged_when_missed_) acknowledged_when_missed_ = session.payload_acknowledged;
  const bool delivers = session.window == Bytes(0) || session.payload_acknowledged > *acknowledged_when_missed_;
  if (attempt_.stopped || (delivers && !silent_since_)) attempt_.check_writes();
}

void Monitor::tell_progress(const Decision& decision, const Measurement& now) {
  if (!attempt_.agent->on_progress) return;
  const OutgoingStatus guest = attempt_.guest->status();
  attempt_.told = {.vm = attempt_.request.vm,
                   .phase = phase(),
                   .round = now.rounds,
                   .sent = now.guest_bytes_read,
                   .remaining = now.remaining,
                   .wire = now.wire_bytes_acked,
                   .disk_total = guest.disk_total,
                   .disk_copied = guest.disk_copied,
                   .goodput = decision.goodput,
                   .dirty_rate = now.dirty_rate,
                   .downtime_predicted = decision.downtime_predicted,
                   .eta = decision.eta,
                   .throttle_percent = now.throttle_percent,
                   .link = data_.skips_disks() ? BitRate(0) : now.link,
                   .rtt = now.rtt,
                   .streams = attempt_.session->stats().streams,
                   .silent_for = silent_since_ ? attempt_.agent->platform.now() - *silent_since_ : Duration(0),
                   .note = attempt_.note};
  stager_.describe(decision, attempt_.told);
  attempt_.agent->on_progress(attempt_.told);
}

Phase Monitor::phase() const {
  if (fetching_) return Phase::fetching;
  return attempt_.stopped ? Phase::switching_over : Phase::copying;
}

void Monitor::record_progress(const Decision& decision, const Measurement& now) {
  attempt_.agent->platform.record("migration.progress",
                                  {{"vm", attempt_.request.vm.text},
                                   {"round", now.rounds},
                                   {"guest_bytes", now.guest_bytes_read},
                                   {"wire_bytes", now.wire_bytes_acked},
                                   {"under_way_bytes", now.wire_bytes_made - now.wire_bytes_acked},
                                   {"remaining_bytes", now.remaining},
                                   {"dirty_bps", now.dirty_rate},
                                   {"goodput_bps", decision.goodput},
                                   {"link_bps", now.link},
                                   {"rtt_ns", now.rtt},
                                   {"downtime_predicted_ns", decision.downtime_predicted},
                                   {"switchover_limit_bytes", decision.switchover_limit}});
}

}  // namespace dwcp::migration
