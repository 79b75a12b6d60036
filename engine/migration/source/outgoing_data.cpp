#include "engine/migration/source/outgoing_data.hpp"

#include "engine/migration/path/path_watch.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr BitRate path_unlimited(100'000'000'000);
constexpr Duration near_switchover = std::chrono::seconds(1);             // of predicted downtime
constexpr Duration line_near_switchover = std::chrono::milliseconds(40);  // of traffic that waits in line then
constexpr Duration line_near_end_of_round = std::chrono::milliseconds(150);
constexpr double near_end_of_round = 0.5;                       // seconds that the rest of its memory takes
constexpr Duration line_least = std::chrono::milliseconds(80);  // batches are encoded, applied and acknowledged
constexpr Duration line_of_pipes = std::chrono::milliseconds(20);
constexpr Duration line_of_slow_pipes = std::chrono::milliseconds(80);  // where the usual one would take longer
// Far from the switchover, lanes get a queue of several large pieces.
constexpr Duration line_of_lanes = std::chrono::milliseconds(80);
constexpr Bytes lane_line_most = MiB(16);
constexpr Bytes pipe_line_least = KiB(128);
constexpr Bytes hypervisors_say = KiB(256);  // to each other, at most, before the guest travels

}  // namespace

// The session's, plus what the hypervisors have sent each other directly.
amst::Stats DataPath::transport_stats() const {
  amst::Stats stats = attempt_.session->stats();
  stats.payload_acknowledged += sent_directly_;
  stats.bytes_wire += sent_directly_;
  return stats;
}

void DataPath::note_direct_path() {
  Report& report = attempt_.report;
  report.direct = attempt_.guest->status().direct;
  if (report.direct) attempt_.agent->platform.record("migration.direct", {{"vm", report.vm.text}});
  if (report.direct_obstacle.empty()) report.direct_obstacle = attempt_.guest->direct_obstacle();
  if (!report.direct_obstacle.empty()) attempt_.tell("not using the direct path: " + report.direct_obstacle);
}

// A path may carry more than hypervisors and processors give it, or take from it.
void DataPath::look_at_pipes() {
  const TimePoint now = attempt_.agent->platform.now();
  sent_directly_ = attempt_.guest->status().sent_directly;
  const amst::Stats session = transport_stats();
  if (!pipe_path_ || attempt_.pipes->written() + sent_directly_ == Bytes(0)) {
    // Neither a probe nor the time that hypervisors take to begin tells what pipes carry.
    pipe_path_.emplace(now);
    pipes_carried_ = session.payload_acknowledged;
  }
  if (session.window >= pipe_line_ || attempt_.report.direct) pipe_path_->was_full();
  if (session.payload_acknowledged > pipes_carried_)
    pipe_path_->acknowledged(session.payload_acknowledged - pipes_carried_, session.queued > Bytes(0));
  pipes_carried_ = session.payload_acknowledged;
  if (pipe_path_->due(now, session.rtt)) pipe_path_->sample(now, session.held_by_peer > session.unreleased / 2);
  // Where processors limit what it carries, compressing would cost more than it saves. But a disk's copy waits for
  // answers, and may never fill a slow line: outside a datacenter what has arrived counts.
  const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
  if (!path) return;
  if (!path->rate_is_least()) pipe_link_ = path->rate();
  const bool slow = attempt_.movement == Movement::carried && path->mode() && !strategy_.path_is_fast();
  attempt_.pipes->set_link(slow && path->rate() > BitRate(0) ? path->rate() : pipe_link_);
}

SenderCounters DataPath::pipe_counters() const {
  const amst::Stats session = transport_stats();
  const Duration took = attempt_.agent->platform.now() - transfer_began_;
  BitRate carried = pipe_path_ ? pipe_path_->carries() : BitRate(0);
  if (carried == BitRate(0) && pipe_path_ && estimate_restarted_)
    carried = pipe_path_->growing(attempt_.agent->platform.now());
  if (carried == BitRate(0) && took > Duration(0)) carried = rate_of(session.payload_acknowledged, took);  // at least
  return {.guest_read = attempt_.pipes->written() + sent_directly_ + attempt_.guest->status().spared,
          .wire_made = session.payload_acknowledged + session.window,
          .wire_acked = session.payload_acknowledged,
          .link = carried,
          .classes = {}};
}

Measurement DataPath::measure() const {
  const OutgoingStatus guest = attempt_.guest->status();
  const platform::PathSample path = attempt_.session->path();
  const SenderCounters sent = sender_ ? sender_->counters() : pipe_counters();
  // Large chunks are acknowledged long after most of them has arrived, and then together.
  const mode::Detector* line = attempt_.agent->paths.find(attempt_.entry.partner);
  const bool line_is_known = sender_ && line && !line->rate_is_least() && line->rate() > BitRate(0);
  // Of encoded memory the sender sees only what the disks leave to it.
  const BitRate whole = std::max(sent.link, line ? line->rate() : BitRate(0));
  const Duration disks =
      whole > BitRate(0) ? transfer_time(attempt_.pipes->on_the_wire(disks_behind()), whole) : Duration(0);
  const bool has_others = attempt_.agent->outgoing.size() - attempt_.agent->resting.size() > 1;
  return {.time = attempt_.agent->platform.now(),
          .rounds = passes_.of(guest),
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
          .disks_take = disks - std::min(disks, path.rtt_min),
          .zero_bytes_read = sent.zero_read,
          .rate_may_drop = !sender_ || strategy_.path_is_fast(),
          .shares_host = has_others && path.rtt_min < mode::Detector::near_rtt};
}

Bytes DataPath::disks_behind() const {
  const OutgoingStatus guest = attempt_.guest->status();
  return guest.disk_total - std::min(guest.disk_total, guest.disk_copied);
}

// Looked at before the guest's stop is noticed, so that the last look is at most look_every later.
void DataPath::watch_transfer(const Measurement& now) {
  const amst::Stats session = attempt_.session->stats();
  attempt_.report.window_peak = std::max(attempt_.report.window_peak, session.window);
  attempt_.report.rounds = std::max(attempt_.report.rounds, now.rounds);
  if (attempt_.stopped) return;
  // A hypervisor may say that it has begun, and only then start the destination's.
  if (now.rounds == 0 && now.guest_bytes_read < hypervisors_say && attempt_.guest->status().disk_total == Bytes(0))
    attempt_.setup += now.time - std::exchange(transfer_began_, now.time);
  attempt_.report.transfer_time = now.time - transfer_began_;
  const bool has_disks = attempt_.guest->status().disk_total > Bytes(0);  // which travel beside the encoder
  attempt_.report.bytes_acknowledged = has_disks ? transport_stats().payload_acknowledged : now.wire_bytes_acked;
}

// The bulk may fill every buffer; near the switchover what waits in line is downtime. A hypervisor may switch over by
// itself as soon as nothing is left, so the line is to be short before that, and disks are not to fall behind.
void DataPath::size_pipeline(const Decision& decision, const Measurement& now, bool disks_first) {
  if (!sender_) {
    attempt_.pipes->let_disks_go_first(disks_first);
    return size_pipe_line(decision, now);
  }
  sender_->hold_back(disks_first);
  // A staged migration has its own rests. A hypervisor that pauses the guest by itself does not repeat short rounds.
  const bool is_paced =
      !attempt_.staged && !attempt_.report.forced_stop && !attempt_.guest->status().switches_by_itself;
  sender_->pace_rounds(is_paced ? decision.round_interval : Duration(0));
  // On fast paths, strong codecs would take the cores that concurrent migrations need to fill theirs.
  const Agent::State& agent = *attempt_.agent;
  sender_->share_cores(strategy_.path_is_fast() ? agent.outgoing.size() - agent.resting.size() : 1);
  const BitRate path = attempt_.agent->paths.rate(attempt_.entry.partner), limit = attempt_.session->rate();
  sender_->steer_lookups(attempt_.guest->status(), limit > BitRate(0) ? std::min(path, limit) : path);
  if (now.link.value == 0) return;
  const double per_guest = now.guest_bytes_read.value == 0 ? 1.0
                                                           : static_cast<double>(now.wire_bytes_made.value) /
                                                                 static_cast<double>(now.guest_bytes_read.value);
  const double rest = static_cast<double>(now.remaining.value) * per_guest * 8 / static_cast<double>(now.link.value);
  // What may be on its way when the guest stops, for most of the downtime to be left for what it still dirties; and
  // the more, the farther the end of the round is.
  const Duration line =
      attempt_.stopped ? attempt_.request.policy.downtime_max : attempt_.request.policy.downtime_max / 3;
  sender_->read_ahead(bytes_in(decision.way_and_back + std::max(line, line_least), now.link),
                      bytes_in(from_seconds(rest), now.link));
  if (decision.downtime_predicted < near_switchover)
    sender_->keep_line_short(line_near_switchover);
  else if (now.rounds > 0 && rest < near_end_of_round)
    sender_->keep_line_short(line_near_end_of_round);
  else
    sender_->work_in_bulk();
}

// On a slow path the default queue exceeds the downtime limit, so it shrinks towards the end of the round.
void DataPath::size_pipe_line(const Decision& decision, const Measurement& now) {
  const bool known = pipe_path_ && pipe_path_->carries() > BitRate(0);
  const Bytes at_the_end = bytes_in(decision.way_and_back + line_of_slow_pipes, now.link);
  const Bytes of_slow_path = known ? at_the_end + (now.remaining + disks_behind()) / 2 : pipe_line_usual;
  const Duration line = decision.way_and_back + line_of_pipes;
  Bytes of_fast_path = bytes_in(line, now.link);
  // In a datacenter much of a guest has travelled before the pipes have a rate of their own. That of the path may be
  // out of date, so it is believed only as far as this session has carried something.
  if (const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner);
      !known && path && strategy_.path_is_fast())
    of_fast_path = std::min(bytes_in(line, path->rate()), now.wire_bytes_acked / 2);
  platform::Platform& platform = attempt_.agent->platform;
  if (platform.lane(0) != platform.control() && attempt_.movement == Movement::carried && strategy_.path_is_fast())
    of_fast_path =
        std::max(of_fast_path, std::min({bytes_in(line_of_lanes, now.link), lane_line_most, now.remaining / 16}));
  pipe_line_ = std::max(std::clamp(of_slow_path, pipe_line_least, pipe_line_usual), of_fast_path);
  attempt_.pipes->set_bulk_limit(pipe_line_);
}

void DataPath::collect_warnings() {
  if (!sender_) return;
  if (const std::string why = sender_->encoding_obstacle(); !why.empty() && attempt_.encoding_obstacle.empty())
    attempt_.warn(unencoded_warning(why));
  if (const std::string& why = sender_->index_obstacle(); !why.empty())
    attempt_.warn("the source's disk index is not used: " + why);
  if (const std::string& why = sender_->head_start_obstacle(); !why.empty())
    attempt_.warn("memory was not sent while the destination's QEMU started: " + why);
  const std::string of_cache = attempt_.agent->cache_warning(
      attempt_.encoding.delta_cache, attempt_.agent->config.encoding.delta_cache, attempt_.memory);
  if (!of_cache.empty()) attempt_.warn(of_cache);
}

void DataPath::fill_report() {
  collect_warnings();
  attempt_.report.movement = attempt_.movement;
  if (!attempt_.session) return;
  if (sender_) {
    const SenderCounters sent = sender_->counters();
    attempt_.report.bytes_guest = sent.guest_read;
    attempt_.report.classes = sent.classes;
    if (sent.hot.replaced > Bytes(0))
      attempt_.agent->platform.record("migration.hot_pages",
                                      {{"vm", attempt_.request.vm.text}, {"spared_bytes", sent.hot.replaced}});
  }
  const amst::Stats wire = transport_stats();
  attempt_.report.security = amst::security_of(attempt_.session->peer());
  tell_path(*attempt_.agent, attempt_.request, attempt_.entry.partner, attempt_.report);
  attempt_.report.bytes_wire = wire.bytes_wire;
  attempt_.report.bytes_resent = wire.bytes_resent;
}

Task<void> DataPath::start(hde::KeptWindow window) {
  platform::Platform& platform = attempt_.agent->platform;
  if (attempt_.movement == Movement::pre_copy)
    sender_ = std::make_unique<StreamSender>(platform, attempt_.session, attempt_.encoding, std::move(window));
  if (sender_ && attempt_.agent->indexer)
    if (const auto index = attempt_.agent->indexer->table_for(attempt_.request.vm, attempt_.entry.uuid))
      sender_->use_index(*index, attempt_.memory);
  MoveOptions agreed = attempt_.options();
  attempt_.pipes->allow_compression(attempt_.encoding.compress);
  if (const mode::Detector* path = attempt_.agent->paths.find(attempt_.entry.partner); path && !path->rate_is_least())
    agreed.link = path->rate();
  if (attempt_.movement == Movement::carried) {
    const std::optional<BitRate> rate = strategy_.rate_worth_compressing();
    agreed.compress =
        attempt_.encoding.compress && strategy_.may_compress() && (rate.has_value() || strategy_.relay_limits());
    pipe_link_ = rate.value_or(path_unlimited);  // until more is known
    attempt_.pipes->set_link(pipe_link_);
  }
  // Data may flow before start_outgoing() returns.
  if (!sender_) attempt_.pipes->set_bulk_limit(pipe_line_);
  transfer_began_ = platform.now();
  attempt_.guest =
      co_await attempt_.agent->hypervisor.start_outgoing(attempt_.request.vm, std::move(agreed), *attempt_.pipes);
  note_direct_path();
  if (attempt_.guest->status().compresses) {
    strategy_.note_compression();
    platform.record("migration.hypervisors_compress", {{"vm", attempt_.request.vm.text}});
  }
  attempt_.setup += platform.now() - transfer_began_;
  if (sender_) transfer_began_ = platform.now();
}

// An estimate at most doubles per sample. From the rate of digests it would not recover before a small memory is sent,
// and the guest's own writes would then seem to fill the path.
void DataPath::follow_comparison() {
  const bool compares = attempt_.pipes->compares_disks();
  if (skips_disks_ && !compares) {
    pipe_path_.reset();
    estimate_restarted_ = true;
  }
  skips_disks_ = compares && attempt_.pipes->written() < attempt_.guest->status().disk_copied / 2 + hypervisors_say;
}

void DataPath::poll() {
  passes_.observe(attempt_.guest->status(), attempt_.agent->platform.now());
  follow_comparison();
  collect_warnings();
  if (!sender_) look_at_pipes();
}

bool DataPath::pipes_are_busy() const { return !sender_ && attempt_.session->stats().window >= pipe_line_ / 2; }

}  // namespace dwcp::migration
