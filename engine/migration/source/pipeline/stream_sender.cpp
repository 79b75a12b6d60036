#include "engine/migration/source/pipeline/stream_sender.hpp"

#include "engine/amst/features.hpp"
#include "engine/migration/source/pipeline/read/read_stage.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::migration {

// Connects the stages, from the last to the first. None of them knows this class.
struct StreamSender::State : StageContext {
  State(platform::Platform& host, std::shared_ptr<amst::Session> to, EncodingConfig encoding, hde::KeptWindow window)
      : StageContext(host, std::move(to), encoding), plan(*this, lookups, encode, send, ahead, std::move(window)) {}

  void adapt(const OutgoingGuest& guest) {
    // Lookups leave the link underestimated, so the codec chooser would pick too strong a codec for the pause.
    encode.set_guest_paused(lookups.saved() > Bytes(0) && !send.is_in_bulk() && guest.status().guest_stopped);
    encode.set_link_starved(lookups.may_starve_link());
    if (plan.waits_for_lookups()) send.path().was_paced();
    if (!read.may_fill_path())
      send.path().skip(platform.now());
    else if (const auto carried = send.sample_path())
      encode.adapt_to_path(*carried);
  }

  void start_lookups(OutgoingGuest& guest, platform::Scope& scope) {
    scope.spawn(lookups.run());
    auto* const ram = dynamic_cast<RamAccess*>(&guest);
    if (ram == nullptr || indexed_memory == Bytes(0)) return;
    if (RamReader reader = ram->ram_reader(indexed_memory))
      scope.spawn(read.send_head_start(std::move(reader), indexed_memory));
  }

  Bytes indexed_memory{0};  // 0: this host has no index
  ReadAhead ahead;
  SendStage send{*this};
  EncodeStage encode{*this, send};
  LookupQueue lookups{platform, session, changed};
  PlanStage plan;
  OpaqueSender opaque{*this, send, encode.chooser(), [this] { return plan.is_drained(); }};
  ReadStage read{*this, ahead, {lookups, plan, send, opaque}};
};

StreamSender::StreamSender(platform::Platform& platform, std::shared_ptr<amst::Session> session, EncodingConfig config,
                           hde::KeptWindow window) {
  if (session->chunk_max() < chunk_least)
    throw Error(Errc::bad_value, "the session has chunks of at most " + to_string(session->chunk_max()) +
                                     "; a migration needs " + to_string(chunk_least) + " on both sides");
  state_ = std::make_shared<State>(platform, std::move(session), config, std::move(window));
  state_->session->on_acknowledged(pages_channel, [weak = std::weak_ptr(state_)](std::uint64_t batch) {
    const auto state = weak.lock();
    if (!state) return;
    state->plan.planner().acknowledge(hde::BatchId(batch));
    state->read.acknowledge(hde::BatchId(batch));
    state->send.acknowledge(hde::BatchId(batch));
  });
  state_->session->on_acknowledged(opaque_channel, [weak = std::weak_ptr(state_)](std::uint64_t size) {
    if (auto state = weak.lock(); state && size > 0) state->send.release(Bytes(size));
  });
}

StreamSender::~StreamSender() = default;

void StreamSender::use_index(const lookup::TableSource& index, Bytes memory) {
  state_->lookups.use_index(index);
  state_->indexed_memory = memory;
}

void StreamSender::share_cores(std::size_t migrations) { state_->encode.chooser().share_cores(migrations); }

Task<void> StreamSender::run(OutgoingGuest& guest, std::function<Task<void>(StreamEnd)> on_end) {
  const auto state = state_;
  state->encode.begin_measuring();
  auto* const extents = platform::uses_filler(state->platform) ? &dynamic_cast<ExtentSource&>(guest) : nullptr;
  if (extents) state->read.use_extents(*extents);
  std::function<Task<void>(platform::Scope&)> body = [state, extents, &guest,
                                                      &on_end](platform::Scope& scope) -> Task<void> {
    scope.spawn(state->read.flush_stale_batches());
    const bool looks_up = state->config.disk_lookups && guest.caches_disks() &&
                          (state->session->peer().features & amst::feature_disk_lookups) != 0;
    if (looks_up && extents) extents->allow_lookups();
    if (looks_up && !extents) state->start_lookups(guest, scope);
    scope.spawn(state->plan.run(scope, std::bind_front(&State::adapt, state.get(), std::cref(guest))));
    co_await state->read.run(guest);
    while (!state->plan.is_drained()) co_await state->changed.wait();
    const hde::Digest digest = state->plan.planner().encoder().digest();
    const StreamEnd end{digest.low(), digest.high(), state->opaque.tail_size()};
    co_await on_end(end);
  };
  co_await platform::in_scope(state->platform, std::move(body));
}

void StreamSender::resend(const Missing& request) {
  for (const auto& page : request.pages)
    state_->plan.planner().report_missing({hde::PageKey{page.block, page.page}, page.version});
  state_->changed.notify_all();
}

void StreamSender::work_in_bulk() { state_->send.work_in_bulk(); }

void StreamSender::keep_line_short(Duration waiting) {
  state_->encode.prefer_quick_codecs();
  state_->encode.set_link_starved(state_->lookups.may_starve_link());
  state_->send.keep_queue_short(waiting);
}

void StreamSender::read_ahead(Bytes line, Bytes more) {
  state_->ahead.allow(line, more, state_->platform.now());
  state_->changed.notify_all();
}

void StreamSender::pace_rounds(Duration interval) { state_->read.pace_rounds(interval); }
void StreamSender::hold_back(bool held) { state_->read.hold_back(held); }
void StreamSender::read_on(bool then_rest) { state_->read.read_on(then_rest); }
bool StreamSender::is_resting() const { return state_->read.is_resting(); }
std::string StreamSender::encoding_obstacle() const { return state_->read.encoding_obstacle(); }
const std::string& StreamSender::index_obstacle() const { return state_->lookups.index_obstacle(); }
const std::string& StreamSender::head_start_obstacle() const { return state_->read.head_start_obstacle(); }
bool StreamSender::needs_pass_through() const { return state_->read.needs_pass_through(); }
bool StreamSender::is_ahead_of_stream() const { return state_->read.is_ahead_of_stream(); }
void StreamSender::let_hot_pages_wait(Bytes room) { state_->read.let_hot_pages_wait(room); }
Bytes StreamSender::dirty_within(Bytes limit) { return state_->read.dirty_within(limit); }

void StreamSender::steer_lookups(const OutgoingStatus& guest, BitRate path) {
  const BitRate link = std::max(path, state_->send.link());
  const Bytes per_second = state_->ahead.content_of(bytes_in(std::chrono::seconds(1), link));
  if (state_->read.rounds() > 0) state_->lookups.set_unread(guest.remaining, false);
  state_->lookups.allow_backlog(guest.switches_by_itself ? Bytes(0) : state_->config.memory / 3);
  if (guest.guest_stopped) state_->lookups.finish();
  state_->lookups.observe(rate_of(per_second, std::chrono::seconds(1)));
}

SenderCounters StreamSender::counters() const {
  SenderCounters counters{.guest_read = state_->read.memory_read(),
                          .wire_made = state_->send.made() + state_->read.wire_to_come(),
                          .wire_acked = state_->send.acknowledged(),
                          .link = state_->send.link(),
                          .classes = state_->encode.classes(),
                          .hot = state_->read.hot(),
                          .zero_read = state_->read.zero_read() + state_->lookups.saved()};
  if (!state_->read.uses_extents()) counters.classes[hde::PageClass::disk] = state_->lookups.totals();
  return counters;
}

hde::KeptWindow StreamSender::kept_window() const { return state_->plan.planner().encoder().kept_window(); }

}  // namespace dwcp::migration
