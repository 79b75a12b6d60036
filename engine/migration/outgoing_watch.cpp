#include <utility>

#include "engine/migration/outgoing.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration look_every = std::chrono::milliseconds(50);
constexpr Duration glance_every = std::chrono::milliseconds(5);  // in between, whether the guest waits for a look
constexpr Duration far_from_end = std::chrono::seconds(2);       // no glances then: each wakes a processor
constexpr unsigned looks_per_record = 10;                        // of the progress, in the event log
constexpr Duration near_switchover = std::chrono::seconds(1);    // of predicted downtime
constexpr Duration line_near_switchover = std::chrono::milliseconds(40);  // of traffic that waits in line then
constexpr Duration line_near_end_of_round = std::chrono::milliseconds(150);
constexpr double near_end_of_round = 0.5;                       // seconds that the rest of its memory takes
constexpr Duration line_least = std::chrono::milliseconds(80);  // batches are encoded, applied and acknowledged
constexpr Duration line_of_pipes = std::chrono::milliseconds(20);
constexpr Duration line_of_slow_pipes = std::chrono::milliseconds(80);  // where the usual one would take longer
constexpr Bytes pipe_line_least = KiB(128);
constexpr Bytes hypervisors_say = KiB(256);  // to each other, at most, before the guest travels

// Nothing remains before the first round either: while the destination's hypervisor starts, or disks are copied.
bool has_sent_all(const OutgoingStatus& guest) { return guest.rounds > 0 && guest.remaining == Bytes(0); }

}  // namespace

Task<void> Outgoing::steer() {
  path_watch_.emplace(agent_, session_);
  // A hypervisor that is to give the migration up may have to be rid of its pages first.
  const auto release = std::shared_ptr<void>(nullptr, [pipes = pipes_](void*) { pipes->let_disks_go_first(false); });
  if (!stopped_) claim_share();
  for (unsigned look = 0;; ++look) {
    path_watch_->look(!sender_ && session_->stats().window >= pipe_line_ / 2);
    if (!sender_) look_at_pipes();
    const Measurement now = measure();
    watch_transfer(now);
    notice_stop();
    take_share(now);
    notice_standstill();
    leave_slow_path(now);
    const Decision decision = convergence_->decide(now);
    if (!stopped_) co_await keep_time(decision);
    if (!stopped_) co_await act(decision);
    if (!stopped_) watch_disks(decision, now);
    size_pipeline(decision, now);
    tell_progress(decision, now);
    if (look % looks_per_record == 0) record_progress(decision, now);
    co_await until_next_look(decision);
  }
}

// Before the first look that allows the switchover, a small guest in a datacenter may have sent everything.
Task<void> Outgoing::until_next_look(const Decision& last) {
  const TimePoint next = agent_->platform.now() + look_every;
  if (last.switchover_limit > Bytes(0) || last.eta > far_from_end)
    co_return co_await platform::sleep_for(agent_->platform, look_every);
  do co_await platform::sleep_for(agent_->platform, glance_every);
  while (agent_->platform.now() < next && !has_sent_all(guest_->status()));
}

// Also at the stream's end, since a switchover may take less time than passes between two looks.
void Outgoing::notice_stop() {
  const OutgoingStatus guest = guest_->status();
  if (stopped_ || !guest.guest_stopped) return;
  // A hypervisor that has not been told when says so by no time at all.
  stopped_ = guest.stopped_at == TimePoint{} ? agent_->platform.now() : guest.stopped_at;
  agent_->platform.record("migration.guest_stopped", {{"vm", request_.vm.text}, {"round", guest.rounds}});
  session_->hurry(watched_->may_stand);
  changed_.notify_all();
}

// A destination that is there and takes nothing would have the guest copied for ever.
void Outgoing::notice_standstill() {
  const amst::Stats session = session_->stats();
  const Standstill::Look look{.moved = session.payload_acknowledged.value + session.messages_received,
                              .waiting = !stopped_ && session.window > Bytes(0),
                              .connected = session_->state() == amst::State::connected};
  const TimePoint now = agent_->platform.now();
  if (agent_->partner_is_dead(entry_))
    throw Error(Errc::session_lost, "node '" + entry_.partner.text + "' is confirmed dead");
  if (look.connected)
    silent_since_.reset();
  else if (!silent_since_)
    silent_since_ = now;
  if (!standstill_) standstill_.emplace(now);
  if (standstill_->too_long(look, now))
    throw Error(Errc::timed_out, "the destination is there, and has taken nothing for " + to_string(standstill_max));
}

// Post-copy is only for a guest that has not made it by then.
bool Outgoing::post_copy_on_timeout() const {
  return request_.policy.on_timeout == OnTimeout::post_copy && request_.policy.timeout > Duration(0);
}

// What the user said of a migration that takes too long; and of post-copy without a time: after one round.
Task<void> Outgoing::keep_time(const Decision& decision) {
  const Policy& policy = request_.policy;
  const bool post_copy = request_.movement == Movement::post_copy;
  const bool late = policy.timeout > Duration(0) && agent_->platform.now() - started_ > policy.timeout;
  if (late && !timed_out_) give_up_waiting(decision);
  const bool switch_now = post_copy_on_timeout() ? timed_out_ : report_.rounds > 1 && !decision.disks_first;
  if (!post_copy || !switch_now || cancelled_ || !may_stop_guest() || std::exchange(switched_, true)) co_return;
  watched_->pages_follow = true;
  session_->hold_on(in_between_patience);
  co_await guest_->switch_to_post_copy();
  notice_stop();  // the destination may be prepared already, and waits
}

void Outgoing::give_up_waiting(const Decision& decision) {
  const Policy& policy = request_.policy;
  std::string said = "it has taken longer than " + to_string(policy.timeout);
  if (policy.on_timeout == OnTimeout::cancel) throw Error(Errc::timed_out, said);
  if (policy.on_timeout == OnTimeout::stop_guest) {
    const Duration forecast = downtime_if_stopped(decision);
    if (forecast == Duration(0)) return;  // nobody can say yet what that would cost
    accept_downtime(forecast);
    said += "; by policy the guest is stopped, for " + to_string(forecast) + " by forecast";
  } else {
    said += "; by policy the guest goes to the destination at once";
  }
  timed_out_ = true;
  tell(std::move(said));
}

void Outgoing::tell(std::string reason) {
  agent_->platform.record("migration.policy", {{"vm", request_.vm.text}, {"reason", reason}});
  note_ = std::move(reason);
}

// 0: unknown. Disks go before memory, and of memory nothing is measured until then.
Duration Outgoing::downtime_if_stopped(const Decision& decision) const {
  const OutgoingStatus guest = guest_->status();
  const bool memory_is_measured = guest.rounds > 0 && decision.downtime_predicted > Duration(0);
  if (memory_is_measured || guest.disk_copied >= guest.disk_total) return decision.downtime_predicted;
  if (guest.disk_copied == Bytes(0)) return Duration(0);
  const Bytes rest = guest.disk_total - guest.disk_copied + memory_;
  return from_seconds(to_seconds(agent_->platform.now() - transfer_began_) * static_cast<double>(rest.value) /
                      static_cast<double>(guest.disk_copied.value));
}

// Whoever has a guest stopped that cannot make it otherwise accepts what that takes: the limit is that of a forecast
// that proves wrong.
void Outgoing::accept_downtime(Duration forecast) {
  report_.forced_stop = true;
  report_.downtime_predicted = forecast;
  watched_->may_stand = std::max(request_.policy.switchover_timeout, 2 * forecast);
}

Task<void> Outgoing::act(const Decision& decision) {
  if (!decision.reason.empty()) tell(decision.reason);
  if (decision.kind == Decision::Kind::cancel) throw Error(Errc::not_converging, decision.reason);
  if (decision.kind == Decision::Kind::stop_guest) accept_downtime(decision.downtime_predicted);
  const bool held = held_limit_ > Bytes(0) && decision.switchover_limit == Bytes(0);
  if (!report_.forced_stop && !held) report_.downtime_predicted = decision.downtime_at_limit;
  if (decision.kind == Decision::Kind::throttle) {
    report_.throttle_percent_max = decision.throttle_percent;
    co_await guest_->throttle(decision.throttle_percent);
  }
  // Post-copy does not wait until little is left: it begins, and only then stops the guest.
  const bool waits_for_post_copy = request_.movement == Movement::post_copy && !post_copy_on_timeout();
  if (waits_for_post_copy && !report_.forced_stop) co_return;
  Bytes limit = report_.forced_stop ? Bytes(~std::uint64_t{0}) : decision.switchover_limit;
  // A guest that had to wait may have nothing left to send, by which the path could be judged.
  if (limit == Bytes(0)) limit = held_limit_;
  held_limit_ = limit > Bytes(0) && !may_stop_guest() ? limit : Bytes(0);
  if (held_limit_ > Bytes(0)) limit = Bytes(0);
  if (sender_) {
    sender_->let_hot_pages_wait(decision.room_for_hot);
    const Bytes within = sender_->dirty_within(report_.forced_stop ? Bytes(0) : limit);
    if (!report_.forced_stop) limit = within;
  }
  co_await guest_->allow_switchover(limit);
}

// A path may carry more than hypervisors and processors give it, or take from it.
void Outgoing::look_at_pipes() {
  const TimePoint now = agent_->platform.now();
  const amst::Stats session = session_->stats();
  if (!pipe_path_ || pipes_->written() == Bytes(0)) {
    // Neither a probe nor the time that hypervisors take to begin tells what pipes carry.
    pipe_path_.emplace(now);
    pipes_carried_ = session.payload_acknowledged;
  }
  if (session.window >= pipe_line_) pipe_path_->was_full();
  if (session.payload_acknowledged > pipes_carried_)
    pipe_path_->acknowledged(session.payload_acknowledged - pipes_carried_, session.queued > Bytes(0));
  pipes_carried_ = session.payload_acknowledged;
  if (pipe_path_->due(now, session.rtt)) pipe_path_->sample(now, session.held_by_peer > session.unreleased / 2);
  // Where processors limit what it carries, compressing would cost more than it saves. But a disk's copy waits for
  // answers, and may never fill a slow line: outside a datacenter what has arrived counts.
  const mode::Detector* path = agent_->paths.find(entry_.partner);
  if (!path) return;
  if (!path->rate_is_least()) pipe_link_ = path->rate();
  const bool slow = movement_ == Movement::carried && path->mode() && !path_is_fast();
  pipes_->set_link(slow && path->rate() > BitRate(0) ? path->rate() : pipe_link_);
}

SenderCounters Outgoing::pipe_counters() const {
  const amst::Stats session = session_->stats();
  const Duration took = agent_->platform.now() - transfer_began_;
  BitRate carried = pipe_path_ ? pipe_path_->carries() : BitRate(0);
  if (carried == BitRate(0) && took > Duration(0)) carried = rate_of(session.payload_acknowledged, took);  // at least
  return {.guest_read = pipes_->written() + guest_->status().spared,
          .wire_made = session.payload_acknowledged + session.window,
          .wire_acked = session.payload_acknowledged,
          .link = carried,
          .classes = {}};
}

Measurement Outgoing::measure() const {
  const OutgoingStatus guest = guest_->status();
  const platform::PathSample path = session_->path();
  const SenderCounters sent = sender_ ? sender_->counters() : pipe_counters();
  // Large chunks are acknowledged long after most of them has arrived, and then together.
  const mode::Detector* line = agent_->paths.find(entry_.partner);
  const bool line_is_known = sender_ && line && !line->rate_is_least() && line->rate() > BitRate(0);
  // Of encoded memory the sender sees only what the disks leave to it.
  const BitRate whole = std::max(sent.link, line ? line->rate() : BitRate(0));
  const Duration disks = whole > BitRate(0) ? transfer_time(pipes_->on_the_wire(disks_behind()), whole) : Duration(0);
  return {.time = agent_->platform.now(),
          .rounds = guest.rounds,
          .remaining = sent.hot.with(guest.remaining),
          .dirty_rate = guest.dirty_rate,
          .throttle_percent = guest.throttle_percent,
          .guest_bytes_read = sent.guest_read,
          .wire_bytes_made = sent.wire_made,
          .wire_bytes_acked = sent.wire_acked,
          .link = line_is_known ? std::min(sent.link, line->rate()) : sent.link,
          .rtt = path.rtt_smoothed,
          .rtt_min = path.rtt_min,
          .retransmits = path.segments_retransmitted,
          .disks_take = disks - std::min(disks, path.rtt_min)};
}

Bytes Outgoing::disks_behind() const {
  const OutgoingStatus guest = guest_->status();
  return guest.disk_total - std::min(guest.disk_total, guest.disk_copied);
}

// A guest may write much for a while. Until memory travels nothing is given up for that: a timeout does, if any.
void Outgoing::watch_disks(const Decision& decision, const Measurement& now) {
  const Bytes behind = disks_behind();
  const bool held_up = !silent_since_ && (decision.disks_first || behind > now.remaining);
  const Duration stuck = disk_lag_.look(behind + now.remaining, held_up, now.time, now.rounds > 0);
  if (stuck < DiskLag::told_after || report_.forced_stop) return;
  const std::string said = "the copy of the guest's disks does not catch up, and is " + to_string(behind) + " behind" +
                           (request_.disks.sync_writes ? "" : "; with --sync-writes its writes wait for the copy");
  if (!std::exchange(told_of_disks_, true)) tell(said);
  const WhenNotConverging policy = request_.policy.when_not_converging;
  if (stuck < DiskLag::given_up_after || now.rounds == 0 || policy == WhenNotConverging::go_on) return;
  if (policy == WhenNotConverging::cancel) throw Error(Errc::not_converging, said);
  accept_downtime(decision.downtime_predicted);
  tell(said + "; by policy it is stopped, for " + to_string(decision.downtime_predicted) + " by forecast");
}

// Looked at before the guest's stop is noticed, so that the last look is at most look_every later.
void Outgoing::watch_transfer(const Measurement& now) {
  const amst::Stats session = session_->stats();
  report_.window_peak = std::max(report_.window_peak, session.window);
  report_.rounds = std::max(report_.rounds, now.rounds);
  if (stopped_) return;
  // A hypervisor may say that it has begun, and only then start the destination's.
  if (now.rounds == 0 && now.guest_bytes_read < hypervisors_say && guest_->status().disk_total == Bytes(0))
    setup_ += now.time - std::exchange(transfer_began_, now.time);
  report_.transfer_time = now.time - transfer_began_;
  report_.bytes_acknowledged = now.wire_bytes_acked;
}

// The bulk may fill every buffer; near the switchover what waits in line is downtime. A hypervisor may switch over by
// itself as soon as nothing is left, so the line is to be short before that, and disks are not to fall behind.
void Outgoing::size_pipeline(const Decision& decision, const Measurement& now) {
  const bool disks_first = disk_lag_.moves(guest_->status().disk_copied, now.time) && decision.disks_first &&
                           !stopped_ && !report_.forced_stop;
  if (!sender_) {
    pipes_->let_disks_go_first(disks_first);
    return size_pipe_line(decision, now);
  }
  sender_->hold_back(disks_first);
  if (now.link.value == 0) return;
  const double per_guest = now.guest_bytes_read.value == 0 ? 1.0
                                                           : static_cast<double>(now.wire_bytes_made.value) /
                                                                 static_cast<double>(now.guest_bytes_read.value);
  const double rest = static_cast<double>(now.remaining.value) * per_guest * 8 / static_cast<double>(now.link.value);
  // What may be on its way when the guest stops, for most of the downtime to be left for what it still dirties; and
  // the more, the farther the end of the round is.
  const Duration line = stopped_ ? request_.policy.downtime_max : request_.policy.downtime_max / 3;
  sender_->read_ahead(bytes_in(decision.way_and_back + std::max(line, line_least), now.link),
                      bytes_in(from_seconds(rest), now.link));
  if (decision.downtime_predicted < near_switchover)
    sender_->keep_line_short(line_near_switchover);
  else if (now.rounds > 0 && rest < near_end_of_round)
    sender_->keep_line_short(line_near_end_of_round);
  else
    sender_->work_in_bulk();
}

// On a slow path the usual line takes longer than the guest may stand still: there it runs down with the round.
void Outgoing::size_pipe_line(const Decision& decision, const Measurement& now) {
  const bool known = pipe_path_ && pipe_path_->carries() > BitRate(0);
  const Bytes at_the_end = bytes_in(decision.way_and_back + line_of_slow_pipes, now.link);
  const Bytes of_slow_path = known ? at_the_end + (now.remaining + disks_behind()) / 2 : pipe_line_usual;
  const Duration line = decision.way_and_back + line_of_pipes;
  Bytes of_fast_path = bytes_in(line, now.link);
  // In a datacenter much of a guest has travelled before the pipes have a rate of their own. That of the path may be
  // out of date, so it is believed only as far as this session has carried something.
  if (const mode::Detector* path = agent_->paths.find(entry_.partner); !known && path && path_is_fast())
    of_fast_path = std::min(bytes_in(line, path->rate()), now.wire_bytes_acked / 2);
  pipe_line_ = std::max(std::clamp(of_slow_path, pipe_line_least, pipe_line_usual), of_fast_path);
  pipes_->set_bulk_limit(pipe_line_);
}

void Outgoing::tell_progress(const Decision& decision, const Measurement& now) {
  if (!agent_->on_progress) return;
  const OutgoingStatus guest = guest_->status();
  told_ = {.vm = request_.vm,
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
           .link = now.link,
           .rtt = now.rtt,
           .streams = session_->stats().streams,
           .silent_for = silent_since_ ? agent_->platform.now() - *silent_since_ : Duration(0),
           .note = note_};
  agent_->on_progress(told_);
}

Phase Outgoing::phase() const {
  if (fetching_) return Phase::fetching;
  return stopped_ ? Phase::switching_over : Phase::copying;
}

void Outgoing::record_progress(const Decision& decision, const Measurement& now) {
  agent_->platform.record("migration.progress", {{"vm", request_.vm.text},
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

void Outgoing::fill_report() {
  report_.movement = movement_;
  if (!session_) return;
  if (sender_) {
    const SenderCounters sent = sender_->counters();
    report_.bytes_guest = sent.guest_read;
    report_.classes = sent.classes;
    if (sent.hot.replaced > Bytes(0))
      agent_->platform.record("migration.hot_pages", {{"vm", request_.vm.text}, {"spared_bytes", sent.hot.replaced}});
  }
  const amst::Stats wire = session_->stats();
  report_.security = amst::security_of(session_->peer());
  tell_path(*agent_, request_, entry_.partner, report_);
  report_.bytes_wire = wire.bytes_wire;
  report_.bytes_resent = wire.bytes_resent;
}

}  // namespace dwcp::migration
