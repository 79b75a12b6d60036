#include "engine/amst/session_core.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::amst {
namespace {

constexpr Duration look_every = std::chrono::milliseconds(250);
constexpr BitRate narrow_line(10'000'000);
// How long the last frames of an ended session may take to leave.
constexpr Duration linger_limit = std::chrono::seconds(2);
// Connection ids are claimed in about rising order; ids this far below the newest are refused unseen.
constexpr std::size_t remembered_ids = 1024;

}  // namespace

SessionCore::SessionCore(platform::Platform& platform_port, SessionConfig c, Agreement a)
    : SessionLife(platform_port, c, std::move(a)),
      sending(*this),
      receiving(*this),
      paths(*this),
      streams(*this, sending, receiving, paths),
      control(*this, sending, receiving, streams),
      pace(*this, sending, control, streams),
      tail_watch(*this, sending.queue(), control, streams),
      trials_(*this, sending, streams),
      count_(*this, sending, paths, control, pace, trials_, streams),
      stand_ins_(*this, sending.queue(), control, pace, paths, streams),
      dialer_(*this, count_, paths, streams, control),
      patience_(agreement.resume_timeout) {}

// ---- the beginning

void SessionCore::start(std::function<void()> on_torn_down) {
  on_torn_down_ = std::move(on_torn_down);
  child(watch());
}

void SessionCore::dial(std::vector<Endpoint> endpoints, std::shared_ptr<const Self> self, std::size_t first_path,
                       Duration first_took) {
  paths.dial(std::move(endpoints));
  count_.start();
  dialer_.start(std::move(self), first_path, first_took);
}

bool SessionCore::claim(ConnectionId id) {
  const bool too_old = used_ids_.size() >= remembered_ids && id.value < *used_ids_.begin();
  if (too_old || !used_ids_.insert(id.value).second) return false;
  if (used_ids_.size() > remembered_ids) used_ids_.erase(used_ids_.begin());
  return true;
}

Task<void> SessionCore::synchronised() {
  while (!control.synchronised() && streams.open_count() == 0) {
    throw_if_ended();
    co_await changed.wait();
  }
}

Task<void> SessionCore::established() {
  while (state() != State::connected) {
    throw_if_ended();
    co_await changed.wait();
  }
}

// ---- meanwhile

void SessionCore::release(Sequence sequence) {
  if (const Bytes freed = receiving.release(sequence); freed > Bytes(0)) control.released(freed);
}

// The one stream that is left on a narrow line knows the part of it that it had, and BBR sends no faster for many round
// trips. Its window holds all of such a line, and CUBIC sends by that. Several would overflow the line's queue so.
void SessionCore::hurry(Duration time) {
  tail_watch.keep_for(time);
  if (ended_.code || pace.carries() >= narrow_line || std::ranges::count_if(streams.all(), &DataStream::usable) != 1)
    return;
  trials_.without_bbr_for(time);
  child(trials_.settle());
}

Stats SessionCore::stats() const {
  Stats stats;
  sending.add_to(stats);
  receiving.add_to(stats);
  paths.add_to(stats);
  streams.add_to(stats);
  control.add_to(stats);
  trials_.add_to(stats);
  stats.suspensions = suspensions_;
  return stats;
}

Task<void> SessionCore::watch() {
  TimePoint next_heartbeat = now(), next_poll = now();
  while (!ended_.code) {
    if (control.connected() && now() >= next_heartbeat && control.needs_heartbeat()) {
      control.send_heartbeat();
      next_heartbeat = now() + config.heartbeat;
    }
    co_await platform::sleep_for(platform, std::min(look_every, config.heartbeat));
    // The data streams of a registry session are nearly always idle.
    const bool idle = control.acknowledges_by_answers() && sending.queue().chunks() == 0 &&
                      state_ == State::connected && !control.silent();
    if (idle && now() < next_poll) continue;
    next_poll = now() + config.silence_limit;
    const bool came = co_await streams.look();
    if (came) control.data_came();
    judge();
    co_await trials_.settle();
  }
}

void SessionCore::judge() {
  stand_ins_.look();
  trials_.look();
  count_.look();
  dialer_.look();
  streams.finish_spare();
  pace.look();
  if (const Failure unclaimed = receiving.look(); unclaimed.code) abort(unclaimed);
  if (control.silent()) may_dial.notify_all();
  update_state("no heartbeat from the peer");
  if (state_ == State::suspended && now() - state_since_ > patience_)
    end({Errc::session_lost,
         "no connection to '" + peer() + "' for " + dwcp::to_string(patience_) + "; the last one " +
             (last_trouble_.code ? "ended with: " + last_trouble_.message() : "stopped responding")},
        Farewell::none);
}

void SessionCore::update_state(std::string_view cause) {
  if (ended_.code) return;
  const bool up = control.synchronised() && !control.silent() && streams.open_count() > 0;
  const State next = up ? State::connected : State::suspended;
  if (next == state_) return;
  const Duration lasted = now() - state_since_;
  state_ = next;
  state_since_ = now();
  if (!up) {
    ++suspensions_;
    platform.record("amst.suspended", {{"peer", peer()}, {"cause", std::string(cause)}});
  } else if (was_connected_) {
    platform.record("amst.resumed", {{"peer", peer()}, {"suspended_ns", lasted}});
  } else {
    platform.record("amst.session_opened", {{"peer", peer()},
                                            {"version", static_cast<unsigned>(agreement.peer.version)},
                                            {"chunk_max_bytes", agreement.chunk_max},
                                            {"peer_window_bytes", agreement.peer_window}});
  }
  was_connected_ = was_connected_ || up;
  changed.notify_all();
}

// ---- the end

Task<void> SessionCore::close() {
  if (ended_.code) {
    while (!torn_down_) co_await changed.wait();
    co_return;
  }
  if (closing_) throw Error(Errc::session_closed, "close() was called before");
  closing_ = true;
  sending.wake_users();
  control.wake_users();
  Failure failure;
  try {
    co_await platform::with_deadline(platform, config.close_timeout, "closing the session", finish_in_order());
  } catch (const Error& error) {
    failure = {error.code(), error.detail()};
  }
  if (failure.code == Errc::timed_out && !ended_.code) {
    if ((!control.connected() || control.silent()) && control.only_goodbye_left())
      end({Errc::session_lost, "the peer did not reconnect"}, Farewell::none);
    else
      abort(failure);
  }
  if (failure.code == Errc::timed_out && ended_.code != Errc::session_closed) throw Error(failure);
  // The peer closing at the same time is no failure, unless it left something unacknowledged.
  if (ended_.code == Errc::session_closed && sending.queue().chunks() == 0) co_return;
  throw_if_ended();
}

Task<void> SessionCore::finish_in_order() {
  co_await sending.drained();
  co_await control.say_goodbye();
  end({Errc::session_closed, "closed normally"}, Farewell::none);
}

void SessionCore::abort(Failure reason) {
  if (ended_.code) return;
  control.send_abort(reason);
  end(std::move(reason), Farewell::told);
}

// Without a record: it is called also where the whole process is being destroyed.
void SessionCore::drop() {
  if (ended_.code) return;
  ended_ = {Errc::session_closed, "released without being closed"};
  wake_everyone();
  tear_down();
}

void SessionCore::end(Failure reason, Farewell farewell) {
  if (ended_.code) return;
  ended_ = std::move(reason);
  // The peer closed, and was not there any more when that was answered.
  if (ended_.code == Errc::session_lost && control.peer_closed()) ended_ = {Errc::session_closed, "closed by the peer"};
  // The peer has applied everything, and has most likely read the closing too, and gone.
  if (ended_.code == Errc::session_lost && control.only_goodbye_left())
    ended_ = {Errc::session_closed, "the peer disconnected while this side was closing"};
  // A part that failed has told nobody (SessionLife::guard).
  if (ended_.code == Errc::internal && farewell == Farewell::told) control.send_abort(ended_);
  const Stats figures = stats();
  platform.record("amst.session_ended", {{"peer", peer()},
                                         {"session", text_of(agreement.session)},
                                         {"reason", ended_.message()},
                                         {"sent_bytes", figures.payload_sent},
                                         {"acknowledged_bytes", figures.payload_acknowledged},
                                         {"received_bytes", figures.payload_received},
                                         {"resent_bytes", figures.bytes_resent},
                                         {"chunks_sent", figures.chunks_sent},
                                         {"chunks_received", figures.chunks_received},
                                         {"duplicates_dropped", figures.duplicates_dropped}});
  wake_everyone();
  // The connections stay until the last word is said, so that the peer does not take their end for a fault.
  if (farewell == Farewell::told && control.connected())
    child(linger());
  else
    tear_down();
}

// The writer sends what is still to be said, then ends its direction; the peer answers by ending its own.
Task<void> SessionCore::linger() {
  const TimePoint until = now() + linger_limit;
  while (control.connected() && now() < until)
    if (!co_await changed.wait_until(until)) break;
  tear_down();
}

Task<void> SessionCore::parted() {
  while (!torn_down_) co_await changed.wait();
}

void SessionCore::tear_down() {
  if (torn_down_) return;
  torn_down_ = true;
  streams.lose_all(ended_);
  control.lose(ended_);
  sending.forget_idle();
  changed.notify_all();
  scope_.cancel();
  changed.notify_all();
  if (on_torn_down_) on_torn_down_();
}

void SessionCore::wake_everyone() {
  sending.wake_users();
  receiving.wake_users();
  control.wake_users();
  may_dial.notify_all();
  changed.notify_all();
  streams.wake_all();
  control.wake();
}

}  // namespace dwcp::amst
