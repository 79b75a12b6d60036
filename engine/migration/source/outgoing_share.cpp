#include "engine/migration/source/outgoing_share.hpp"

#include "engine/migration/path/path_watch.hpp"
#include "engine/platform/deadline.hpp"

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

// 0 is no limit.
BitRate lower_limit(BitRate a, BitRate b) { return a == BitRate(0) ? b : b == BitRate(0) ? a : std::min(a, b); }

}  // namespace

// From the moment at which the guest stands still it takes whatever there is.
void LinkShare::take_share(const Measurement& now) {
  const BitRate usual = attempt_.agent->config.session.rate_limit;
  if (attempt_.stopped) {
    attempt_.agent->shares.stop(attempt_.request.vm);
    if (attempt_.session->rate() != usual) attempt_.session->set_rate(usual);
    // Whoever is next needs a round trip before he sends, and by then this is through.
    if (attempt_.all_sent && attempt_.session->stats().queued + attempt_.session->path().unsent == Bytes(0))
      attempt_.agent->leave_line(attempt_.request.vm);
    return;
  }
  attempt_.agent->line.set_limit(attempt_.request.vm, attempt_.request.policy.bandwidth_max);
  const OutgoingStatus guest = attempt_.guest->status();
  if (now.guest_bytes_read < tells_the_ratio && guest.disk_copied == Bytes(0)) return limit_rate();
  const bool known = now.guest_bytes_read >= tells_the_ratio;  // disks go first
  const double per_guest =
      known ? static_cast<double>(now.wire_bytes_made.value) / static_cast<double>(now.guest_bytes_read.value) : 1;
  const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
  LinkShares::Standing standing;
  standing.left = guest.disk_total - std::min(guest.disk_total, guest.disk_copied) + scaled(now.remaining, per_guest) +
                  (now.wire_bytes_made - now.wire_bytes_acked);
  standing.written = BitRate(static_cast<std::uint64_t>(static_cast<double>(now.dirty_rate.value) * per_guest));
  standing.carried = now.wire_bytes_acked;
  if (path && !path->rate_is_least()) standing.path = path->rate();
  const BitRate share = attempt_.agent->shares.look(attempt_.request.vm, standing, now.time);
  const BitRate rate = lower_limit(share, lower_limit(usual, attempt_.request.policy.bandwidth_max));
  if (attempt_.session->rate() != rate) {
    attempt_.session->set_rate(rate);
    attempt_.agent->platform.record(
        "migration.share", {{"vm", attempt_.request.vm.text}, {"rate_bps", rate}, {"left_bytes", standing.left}});
  }
  if (const bool late = !attempt_.agent->shares.in_time(attempt_.request.vm);
      std::exchange(late_, late) != late && late)
    attempt_.tell("the migration will not finish within " + to_string(attempt_.request.policy.within) +
                  ": the shared links are too slow for it and for migrations with earlier deadlines");
}

// What those see who are on the line to the same host.
Task<void> LinkShare::look_at_line() {
  const auto sessions = attempt_.agent->on_line;  // some may leave meanwhile
  for (const auto& [vm, session] : sessions) {
    if (session->peer().node != attempt_.entry.partner || session->state() != amst::State::connected) continue;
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
    attempt_.agent->line.see(vm, look, attempt_.agent->platform.now());
  }
}

void LinkShare::tell_of_turn(BitRate line) {
  attempt_.tell("waiting for other migrations: " +
                (line > BitRate(0) ? "the link carries " + to_string(line) : std::string("the link is slow")) +
                ", and concurrent migrations would have more downtime");
  attempt_.told.vm = attempt_.request.vm;
  attempt_.told.note = attempt_.note;
  if (attempt_.staged)
    attempt_.told.staging =
        status_of(*attempt_.request.policy.staging, StagingState::copying, attempt_.agent->platform.now());
  if (attempt_.agent->on_progress) attempt_.agent->on_progress(attempt_.told);
}

// Whoever is to be over by a certain time does not wait for more than half of it.
Task<void> LinkShare::take_turn() {
  platform::Platform& platform = attempt_.agent->platform;
  LineTurns& line = attempt_.agent->line;
  const Policy& policy = attempt_.request.policy;
  const TimePoint asked = platform.now();
  LineTurns::Wish wish{.to = attempt_.entry.partner.text, .size = attempt_.memory, .priority = policy.priority};
  wish.background = attempt_.staged;
  if (policy.within > Duration(0) && !attempt_.staged) wish.due = attempt_.started + policy.within;
  line.ask(attempt_.request.vm, std::move(wish), asked);
  const Duration rtt = (co_await attempt_.session->look_at_path()).rtt_min;
  const auto known = [this]() -> std::optional<BitRate> {
    const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
    if (mode_of(*attempt_.agent, attempt_.request, attempt_.entry.partner) == mode::Mode::datacenter)
      return mode::Detector::fast;
    return path && (!path->rate_is_least() || path->rate() >= LineTurns::wide) ? std::optional(path->rate())
                                                                               : std::nullopt;
  };
  co_await look_at_line();
  for (bool told = false; !line.may_go(attempt_.request.vm, known(), rtt, platform.now());) {
    attempt_.heed_user();
    if (policy.timeout > Duration(0) && platform.now() - attempt_.started > policy.timeout / 2) break;
    const bool long_wait = platform.now() - asked > LineTurns::begins_within + 2 * LineTurns::round_trips * rtt;
    if (long_wait && !std::exchange(told, true)) tell_of_turn(known().value_or(BitRate(0)));
    if (attempt_.session &&
        (platform.now() - asked > session_waits || attempt_.session->state() == amst::State::closed))
      std::exchange(attempt_.session, nullptr)->abort(Failure(Errc::session_closed, "the migration is queued"));
    co_await attempt_.agent->line_changed.wait_until(platform.now() +
                                                     (long_wait ? look_at_line_later : look_at_line_first));
    co_await look_at_line();
  }
  line.go(attempt_.request.vm, platform.now());
  fit_streams(rtt);
  if (!attempt_.session) co_await attempt_.while_in_time(handshake_.connect());
}

// A session's first bursts take most of what waits, on every stream that it has: so it is made anew.
void LinkShare::fit_streams(Duration rtt) {
  const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
  const BitRate rate =
      std::max(path ? path->rate() : BitRate(0), attempt_.agent->line.rate_to(attempt_.entry.partner.text));
  const std::size_t few = LineTurns::few_streams * attempt_.request.destination.size();
  if (few >= attempt_.agent->config.session.streams ||
      !attempt_.agent->line.takes_few_streams(attempt_.request.vm, rate, rtt))
    return;
  handshake_.use_streams(static_cast<unsigned>(few));
  attempt_.agent->platform.record("migration.few_streams",
                                  {{"vm", attempt_.request.vm.text}, {"streams", static_cast<unsigned>(few)}});
  if (attempt_.session)
    std::exchange(attempt_.session, nullptr)->abort(Failure(Errc::session_closed, "reconnecting with fewer streams"));
}

void LinkShare::claim_share() {
  const Policy& policy = attempt_.request.policy;
  LinkShares::Wish wish;
  wish.to = attempt_.entry.partner.text;
  wish.priority = policy.priority;
  wish.background = attempt_.staged;
  if (policy.within > Duration(0) && !attempt_.staged) wish.due = attempt_.started + policy.within;
  attempt_.agent->shares.join(attempt_.request.vm, std::move(wish));
}

void LinkShare::limit_rate() {
  const BitRate rate = lower_limit(attempt_.agent->config.session.rate_limit, attempt_.request.policy.bandwidth_max);
  if (attempt_.session->rate() != rate) attempt_.session->set_rate(rate);
}

}  // namespace dwcp::migration
