#include "engine/migration/stream_sender.hpp"

#include "engine/amst/features.hpp"
#include "engine/migration/codec_trial.hpp"
#include "engine/migration/lanes_time.hpp"
#include "engine/migration/sender_state.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::migration {

Task<void> StreamSender::State::send_opaque() {
  const std::vector<PageCollector::Opaque> collected = collector.take_opaque();
  if (collected.empty()) co_return;
  // Two callers may be here. Barriers are delivered in sending order, so that must be the order of the offsets.
  const std::vector<OpaquePiece> pieces = cutter.cut(collected, collector.ram_ended());
  for (const std::uint64_t ticket = opaque_tickets++; opaque_turn != ticket;) co_await changed.wait();
  const bool may_pack = config.compress && (session->peer().features & amst::feature_packed_pieces) != 0;
  for (const OpaquePiece& piece : pieces) {
    const bool tail = piece.part == qemu_stream::Part::tail;
    const hde::Codec codec = may_pack ? chooser.choose() : hde::Codec::none;
    const Slice chunk = co_await packed_chunk(platform, piece, codec);
    // The barrier holds the tail back at the destination until everything sent before it has been applied there.
    while (tail && !idle()) co_await changed.wait();
    amst::ChunkOptions options{.channel = opaque_channel, .priority = amst::Priority::switchover, .barrier = tail};
    if (tail && !piece.ram_ended) {  // it holds memory, which is measured and paced like pages
      const Bytes size(chunk.size());
      options.tag = size.value;
      counters.guest_read += Bytes(piece.bytes.size());
      counters.wire_made += size;
      co_await wait_for_room(size);
      unacknowledged += size;
    }
    std::vector<Slice> payload(1, chunk);
    co_await session->send(options, std::move(payload));
  }
  ++opaque_turn;
  if (opaque_turn != opaque_tickets) changed.notify_all();
}

Task<void> StreamSender::State::plan_batches(platform::Scope& scope) {
  if (planner.encoder().window() > Bytes(0)) {
    std::function<platform::WorkList()> work = [self = shared_from_this()] {
      self->planner.encoder().prepare_window();
      return platform::WorkList{{platform::WorkKind::match, 0, self->planner.encoder().window()}};
    };
    co_await platform.compute().run("plan", std::move(work));
  }
  for (;;) {
    planner.update();
    observe_link();
    if (encoding < encodings_max() && waiting.empty() && lookups.has_ready())
      admit(lookups.take(std::min(ahead.batch(), batch_max())));
    if (encoding >= encodings_max() || (waiting.empty() && !planner.has_repair())) {
      // Until the last page is acknowledged the destination may still ask for one.
      if (input_ended && idle() && in_flight.empty()) co_return;
      co_await changed.wait();
      continue;
    }
    const bool repair = planner.has_repair();
    std::optional<PlannedBatch> next;
    Bytes content{0};
    if (repair) {
      next = planner.take_repair();
    } else {
      Batch batch = std::move(waiting.front());
      waiting.pop_front();
      content = batch.content();
      planner.encoder().note_held(batch.held);
      if (!batch.held.empty()) changed.notify_all();
      if (batch.pages.empty() && batch.extents.empty()) continue;
      planning = true;
      next.emplace(co_await plan(std::move(batch)));
      planning = false;
    }
    ++encoding;
    if (next->searched > Bytes(0)) turns.add(next->id);
    scope.spawn(
        encode_and_send(std::move(*next), content, repair ? amst::Priority::requested : amst::Priority::background));
    changed.notify_all();
  }
}

Task<PlannedBatch> StreamSender::State::plan(Batch batch) {
  // Shared with the job, which may outlive this coroutine when that is cancelled.
  struct Job {
    Batch batch;
    PlannedBatch plan;
  };
  auto job = std::make_shared<Job>(Job{std::move(batch), {}});
  // Named, here and elsewhere: g++ 12 destroys the captures of a lambda twice that is made within a co_await
  // expression.
  chooser.observe_line(session->stats().queued, line_limit);
  // Near the switchover the time that a batch takes counts for more than its bytes.
  const bool windowed = in_bulk && config.compress && chooser.window_pays();
  std::function<platform::WorkList()> work = [self = shared_from_this(), job, windowed] {
    job->plan = self->planner.plan(job->batch, windowed);
    // The rest is in Encoded::work.
    return platform::WorkList{{platform::WorkKind::match, 0, job->plan.searched}};
  };
  const Duration cpu = co_await platform.compute().run("plan", std::move(work));
  chooser.observe_plan(job->plan.in_full, job->plan.searched, job->plan.matched, cpu);
  co_return std::move(job->plan);
}

Task<void> StreamSender::State::encode_and_send(PlannedBatch plan, Bytes content, amst::Priority priority) {
  const auto self = shared_from_this();
  auto leave = std::shared_ptr<void>(nullptr, [self](void*) {
    --self->encoding;
    self->changed.notify_all();
  });
  struct Job {
    PlannedBatch plan;
    hde::Codec codec;
    hde::Encoded encoded{};
  };
  auto job = std::make_shared<Job>(Job{std::move(plan), config.compress ? chooser.choose() : hde::Codec::none});
  std::function<platform::WorkList()> work = [job] {
    job->encoded = job->plan.encode(job->codec);
    return job->encoded.work;
  };
  const Duration cpu = co_await platform.compute().run("encode", std::move(work));
  hde::Encoded& encoded = job->encoded;
  chooser.observe_codec(job->codec, encoded.whole_in - encoded.stats.matched, encoded.whole_out, cpu, encoded.passed());
  const Slice whole = encoded.whole;
  counters.classes += encoded.stats;
  counters.wire_made += encoded.size;
  ahead.encoded(content, encoded.size);
  changed.notify_all();
  path_estimate.batch_made(session->stats().queued == Bytes(0) && !waiting.empty());
  // What a batch copies from is sent before it: else the session's window could be full of batches that wait for one
  // which waits for room in it.
  co_await turns.wait_for_turn(encoded.id);
  co_await wait_for_room(encoded.size);

  unacknowledged += encoded.size;
  in_flight[encoded.id] = encoded.size;
  const amst::ChunkOptions options{.channel = pages_channel, .priority = priority, .tag = encoded.id.value};
  const Bytes acknowledged_before = session->stats().payload_acknowledged;
  co_await session->send(options, std::move(encoded.payload));
  turns.sent(encoded.id);
  line_moved.notify_all();
  changed.notify_all();
  // Only a send that waits for room in the window sees an acknowledgement. A real clock advances during every send.
  if (session->stats().payload_acknowledged > acknowledged_before) path_estimate.was_full();
  const auto trial = chooser.trial();
  if (!trial || whole.empty() || !in_bulk || comparing) co_return;
  leave.reset();  // nothing waits for what follows
  comparing = true;
  leave = std::shared_ptr<void>(nullptr, [self](void*) { self->comparing = false; });
  co_await compare_codecs(platform, chooser, *trial, whole, cpu, job->plan.sample);
}

// The session says nothing when a stream takes something: it is looked at.
Task<void> StreamSender::State::wait_for_room(Bytes size) {
  while (unacknowledged.value > 0 && session->stats().queued + size > std::max(line_limit, size)) {
    if (in_bulk) path_estimate.was_full();
    co_await line_moved.wait_until(platform.now() + (in_bulk ? look_at_bulk_line_every : look_at_line_every));
  }
}

void StreamSender::State::on_acknowledged(Bytes size) {
  unacknowledged -= size;
  counters.wire_acked += size;
  path_estimate.acknowledged(size, session->stats().queued > Bytes(0));
  line_moved.notify_all();
  changed.notify_all();
}

// While lookups starve the link, its goodput says nothing of its capacity, and a strong codec would take their CPUs.
void StreamSender::State::limit_codec(hde::Codec codec) {
  strongest = codec;
  chooser.limit(lookups.may_starve_link() ? std::min(codec, beside_lookups) : codec);
}

void StreamSender::State::observe_link() {
  limit_codec(strongest);
  if (lookups.is_looking_up() && waiting.empty() && encoding == 0 && !lookups.has_ready()) path_estimate.was_paced();
  // A short drain ends before it has filled the path.
  if (drain && (resting || platform.now() - drain->began() < drain_measured_after))
    return path_estimate.skip(platform.now());
  const amst::Stats stats = session->stats();
  if (!path_estimate.due(platform.now(), stats.rtt)) return;
  const Bytes acked = path_estimate.sample(platform.now(), stats.held_by_peer > stats.unreleased / 2);
  counters.link = path_estimate.carries();
  limit_codec(in_bulk && path_estimate.steady(platform.now()) ? hde::Codec::zstd18 : quick_enough);
  chooser.observe_link(path_estimate.may_carry());
  // Of all sessions of this process: beside others each byte looks dearer than it is, and is compressed more.
  const Duration lanes = lanes_time(platform);
  chooser.observe_carriage(acked, lanes - lanes_at_link_sample);
  lanes_at_link_sample = lanes;
}

StreamSender::StreamSender(platform::Platform& platform, std::shared_ptr<amst::Session> session, EncodingConfig config,
                           hde::KeptWindow window) {
  if (session->chunk_max() < chunk_least)
    throw Error(Errc::bad_value, "the session has chunks of at most " + to_string(session->chunk_max()) +
                                     "; a migration needs " + to_string(chunk_least) + " on both sides");
  state_ = std::make_shared<State>(platform, std::move(session), config, std::move(window));
  state_->session->on_acknowledged(pages_channel, [weak = std::weak_ptr(state_)](std::uint64_t batch) {
    const auto state = weak.lock();
    if (!state) return;
    state->planner.acknowledge(hde::BatchId(batch));
    if (state->extents) state->extents->acknowledge(hde::BatchId(batch));
    state->on_acknowledged(state->in_flight.extract(hde::BatchId(batch)).mapped());
  });
  state_->session->on_acknowledged(opaque_channel, [weak = std::weak_ptr(state_)](std::uint64_t size) {
    if (auto state = weak.lock(); state && size > 0) state->on_acknowledged(Bytes(size));
  });
}

StreamSender::~StreamSender() = default;

void StreamSender::use_index(const lookup::TableSource& index) { state_->lookups.use_index(index); }

void StreamSender::share_cores(std::size_t migrations) { state_->chooser.share_cores(migrations); }

Task<void> StreamSender::run(OutgoingGuest& guest, std::function<Task<void>(StreamEnd)> on_end) {
  const auto state = state_;
  state->lanes_at_link_sample = lanes_time(state->platform);
  if (platform::uses_filler(state->platform))
    state->extents =
        std::make_unique<ExtentIntake>(dynamic_cast<ExtentSource&>(guest), state->config, state->batch_max());
  std::function<Task<void>(platform::Scope&)> body = [state, &guest, &on_end](platform::Scope& scope) -> Task<void> {
    scope.spawn(state->flush_stale());
    const bool looks_up = state->config.disk_lookups && guest.caches_disks() &&
                          (state->session->peer().features & amst::feature_disk_lookups) != 0;
    if (looks_up && state->extents) state->extents->source().allow_lookups();
    if (looks_up && !state->extents) scope.spawn(state->lookups.run());
    scope.spawn(state->plan_batches(scope));
    co_await state->read_stream(guest);
    while (!state->idle()) co_await state->changed.wait();
    const hde::Digest digest = state->planner.encoder().digest();
    const StreamEnd end{digest.low(), digest.high(), state->cutter.size_of(qemu_stream::Part::tail)};
    co_await on_end(end);
  };
  co_await platform::in_scope(state->platform, std::move(body));
}

void StreamSender::resend(const Missing& request) {
  for (const auto& page : request.pages)
    state_->planner.report_missing({hde::PageKey{page.block, page.page}, page.version});
  state_->changed.notify_all();
}

void StreamSender::work_in_bulk() {
  state_->in_bulk = true;
  const Duration line = bulk_line + bulk_line_round_trips * state_->session->path().rtt_min;
  state_->line_limit = std::max(bulk_line_least, bytes_in(line, state_->counters.link));
  state_->changed.notify_all();
}

void StreamSender::keep_line_short(Duration waiting) {
  state_->in_bulk = false;
  state_->limit_codec(quick_enough);
  state_->line_limit = std::max(bytes_in(waiting, state_->counters.link), short_line_least);
}

void StreamSender::read_ahead(Bytes line, Bytes more) {
  state_->ahead.allow(line, more, state_->platform.now());
  state_->changed.notify_all();
}

void StreamSender::pace_rounds(Duration interval) { state_->round_interval = interval; }

void StreamSender::hold_back(bool held) {
  if (std::exchange(state_->held_back, held) && !held) state_->changed.notify_all();
}

void StreamSender::read_on(bool then_rest) {
  if (state_->drain) state_->path_estimate.skip(state_->platform.now());
  state_->resting = false;
  state_->drain.reset();
  if (then_rest) state_->drain.emplace(state_->platform.now());
  state_->changed.notify_all();
}

bool StreamSender::is_resting() const { return state_->resting; }

void StreamSender::let_hot_pages_wait(Bytes room) {
  state_->collector.set_room_for_hot(room);
  if (state_->extents) state_->extents->hot().set_room(room);
  // Those that have lost their place go with what is being gathered, if there is something.
  if (!state_->intake.has_gathered()) state_->line_up();
}

void StreamSender::steer_lookups(const OutgoingStatus& guest, BitRate path) {
  const BitRate link = std::max(path, state_->counters.link);
  const Bytes per_second = state_->ahead.content_of(bytes_in(std::chrono::seconds(1), link));
  if (state_->rounds_read() > 0) state_->lookups.set_unread(guest.remaining, false);
  state_->lookups.allow_backlog(guest.switches_by_itself ? Bytes(0) : state_->config.memory / 3);
  if (guest.guest_stopped) state_->lookups.finish();
  state_->lookups.observe(rate_of(per_second, std::chrono::seconds(1)));
}

Bytes StreamSender::dirty_within(Bytes limit) {
  state_->fits = limit;
  state_->fits_beside = state_->under_way();
  return state_->dirty_that_fits();
}

SenderCounters StreamSender::counters() const {
  SenderCounters counters = state_->counters;
  counters.wire_made += state_->to_come();
  counters.zero_read += state_->lookups.saved();
  if (!state_->extents) counters.classes[hde::PageClass::disk] = state_->lookups.totals();
  counters.hot = state_->hot();
  return counters;
}

hde::KeptWindow StreamSender::kept_window() const { return state_->planner.encoder().kept_window(); }

}  // namespace dwcp::migration
