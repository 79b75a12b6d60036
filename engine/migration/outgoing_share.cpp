// What a migration takes of lines that several share.
#include "engine/migration/outgoing.hpp"

namespace dwcp::migration {
namespace {

// Of memory that was encoded: less says nothing of the rest. So much is read before anything has arrived.
constexpr Bytes tells_the_ratio = KiB(1536);
constexpr Duration look_at_line_first = std::chrono::milliseconds(5),
                   look_at_line_later = std::chrono::milliseconds(50);
// Its destination forgets a session that says nothing; it is made anew when its turn has come.
constexpr Duration session_waits = std::chrono::minutes(1);

Bytes scaled(Bytes size, double factor) {
  return Bytes(static_cast<std::uint64_t>(static_cast<double>(size.value) * factor));
}

}  // namespace

// From the moment at which the guest stands still it takes whatever there is.
void Outgoing::take_share(const Measurement& now) {
  const BitRate usual = agent_->config.session.rate_limit;
  if (stopped_) {
    agent_->shares.stop(request_.vm);
    if (session_->rate() != usual) session_->set_rate(usual);
    // Whoever is next needs a round trip before he sends, and by then this is through.
    if (all_sent_ && session_->stats().queued + session_->path().unsent == Bytes(0)) agent_->leave_line(request_.vm);
    return;
  }
  const OutgoingStatus guest = guest_->status();
  if (now.guest_bytes_read < tells_the_ratio && guest.disk_copied == Bytes(0)) return;
  const bool known = now.guest_bytes_read >= tells_the_ratio;  // disks go first
  const double per_guest =
      known ? static_cast<double>(now.wire_bytes_made.value) / static_cast<double>(now.guest_bytes_read.value) : 1;
  const mode::Detector* path = agent_->paths.find(entry_.partner);
  LinkShares::Standing standing;
  standing.left = guest.disk_total - std::min(guest.disk_total, guest.disk_copied) + scaled(now.remaining, per_guest) +
                  (now.wire_bytes_made - now.wire_bytes_acked);
  standing.written = BitRate(static_cast<std::uint64_t>(static_cast<double>(now.dirty_rate.value) * per_guest));
  standing.carried = now.wire_bytes_acked;
  if (path && !path->rate_is_least()) standing.path = path->rate();
  const BitRate share = agent_->shares.look(request_.vm, standing, now.time);
  const BitRate rate = share == BitRate(0) ? usual : usual == BitRate(0) ? share : std::min(share, usual);
  if (session_->rate() != rate) {
    session_->set_rate(rate);
    agent_->platform.record("migration.share",
                            {{"vm", request_.vm.text}, {"rate_bps", rate}, {"left_bytes", standing.left}});
  }
  if (const bool late = !agent_->shares.in_time(request_.vm); std::exchange(late_, late) != late && late)
    tell("it will not be over within " + to_string(request_.policy.within) +
         ": the lines carry too little for it and for those that are due before it");
}

// What those see who are on the line to the same host.
Task<void> Outgoing::look_at_line() {
  const auto sessions = agent_->on_line;  // some may leave meanwhile
  for (const auto& [vm, session] : sessions) {
    if (session->peer().node != entry_.partner || session->state() != amst::State::connected) continue;
    const platform::PathSample path = co_await session->look_at_path();
    const amst::Stats stats = session->stats();
    LineTurns::Look look{.carried = stats.payload_acknowledged,
                         .arrived = path.delivered,
                         .rtt = path.rtt_smoothed,
                         .rtt_least = path.rtt_min};
    for (const amst::StreamInfo& stream : stats.streams) {
      look.segments += stream.path.segments_sent;
      look.repeated += stream.path.segments_retransmitted;
    }
    agent_->line.see(vm, look, agent_->platform.now());
  }
}

void Outgoing::tell_of_turn(BitRate line) {
  tell("it waits until others are there: " +
       (line > BitRate(0) ? "the line carries " + to_string(line) : std::string("the line is slow")) +
       ", and together they would stand still for longer");
  told_.vm = request_.vm;
  told_.note = note_;
  if (agent_->on_progress) agent_->on_progress(told_);
}

// Whoever is to be over by a certain time does not wait for more than half of it.
Task<void> Outgoing::take_turn() {
  platform::Platform& platform = agent_->platform;
  LineTurns& line = agent_->line;
  const Policy& policy = request_.policy;
  const TimePoint asked = platform.now();
  LineTurns::Wish wish{.to = entry_.partner.text, .size = memory_, .priority = policy.priority};
  if (policy.within > Duration(0)) wish.due = started_ + policy.within;
  line.ask(request_.vm, std::move(wish), asked);
  const Duration rtt = (co_await session_->look_at_path()).rtt_min;
  const auto known = [this]() -> std::optional<BitRate> {
    const mode::Detector* path = agent_->paths.find(entry_.partner);
    if (mode_of(*agent_, request_, entry_.partner) == mode::Mode::datacenter) return mode::Detector::fast;
    return path && (!path->rate_is_least() || path->rate() >= LineTurns::wide) ? std::optional(path->rate())
                                                                               : std::nullopt;
  };
  co_await look_at_line();
  for (bool told = false; !line.may_go(request_.vm, known(), rtt, platform.now());) {
    heed_user();
    if (policy.timeout > Duration(0) && platform.now() - started_ > policy.timeout / 2) break;
    const bool long_wait = platform.now() - asked > LineTurns::begins_within + 2 * LineTurns::round_trips * rtt;
    if (long_wait && !std::exchange(told, true)) tell_of_turn(known().value_or(BitRate(0)));
    if (session_ && (platform.now() - asked > session_waits || session_->state() == amst::State::closed))
      std::exchange(session_, nullptr)->abort(Failure(Errc::session_closed, "it waits for its turn"));
    co_await agent_->line_changed.wait_until(platform.now() + (long_wait ? look_at_line_later : look_at_line_first));
    co_await look_at_line();
  }
  line.go(request_.vm, platform.now());
  fit_streams(rtt);
  if (!session_) co_await while_in_time(connect());
}

// A session's first bursts take most of what waits, on every stream that it has: so it is made anew.
void Outgoing::fit_streams(Duration rtt) {
  const mode::Detector* path = agent_->paths.find(entry_.partner);
  const BitRate rate = std::max(path ? path->rate() : BitRate(0), agent_->line.rate_to(entry_.partner.text));
  const std::size_t few = LineTurns::few_streams * request_.destination.size();
  if (few >= agent_->config.session.streams || !agent_->line.takes_few_streams(request_.vm, rate, rtt)) return;
  streams_ = static_cast<unsigned>(few);
  agent_->platform.record("migration.few_streams", {{"vm", request_.vm.text}, {"streams", *streams_}});
  if (session_) std::exchange(session_, nullptr)->abort(Failure(Errc::session_closed, "it takes fewer streams"));
}

void Outgoing::claim_share() {
  const Policy& policy = request_.policy;
  LinkShares::Wish wish;
  wish.to = entry_.partner.text;
  wish.priority = policy.priority;
  if (policy.within > Duration(0)) wish.due = started_ + policy.within;
  agent_->shares.join(request_.vm, std::move(wish));
}

}  // namespace dwcp::migration
