// A guest that moves by its stream, which the engine carries.
#include "engine/platform/deadline.hpp"
#include "hypervisor/model/papers.hpp"
#include "hypervisor/model/port.hpp"
#include "hypervisor/model/post_copy.hpp"

namespace dwcp::model {

GuestHost::Outgoing::~Outgoing() {
  if (mirror_) mirror_->cancel();
  state_->cancel_outgoing(vm_, stream_);
}

GuestHost::State::Resident& GuestHost::Outgoing::resident() {
  const auto found = state_->residents.find(vm_);
  if (found == state_->residents.end() || found->second.outgoing != stream_)
    throw Error(Errc::hypervisor_failed, "the migration of guest '" + vm_.text + "' is no longer in progress");
  return found->second;
}

bool GuestHost::Outgoing::caches_disks() const {
  const auto found = state_->residents.find(vm_);
  return found != state_->residents.end() && found->second.guest->blueprint().config().cached.exists();
}

migration::RamReader GuestHost::Outgoing::ram_reader(Bytes /*memory*/) {
  if (platform_.now() >= begins_at_) return nullptr;
  return [guest = resident().guest](std::uint64_t offset, MutableByteSpan into) {
    if ((offset + into.size()) / page_size.value > guest->blueprint().ram_frames())
      throw Error(Errc::storage_failed, "the guest's first RAM block is too small");
    for (std::size_t at = 0; at < into.size(); at += page_size.value) {
      const Frame frame((offset + at) / page_size.value);
      guest->blueprint().generate(frame, guest->version(frame), PageBytes(&into[at], page_size.value));
    }
  };
}

Task<std::size_t> GuestHost::Outgoing::read_some(MutableByteSpan into) {
  std::size_t count = 0;
  std::function<bool()> read = [&] {
    count = stream_->read(into, state_->now());
    return count > 0 || stream_->ended();
  };
  co_await read_with(std::move(read));
  co_return count;
}

Task<std::optional<migration::MemoryExtent>> GuestHost::Outgoing::next_extent(Bytes content) {
  std::optional<migration::MemoryExtent> extent;
  std::function<bool()> read = [&] {
    extent = stream_->read_extent(content, state_->now());
    return extent || stream_->has_bytes();
  };
  co_await read_with(std::move(read));
  co_return extent;
}

Task<void> GuestHost::Outgoing::read_with(std::function<bool()> read) {
  if (platform_.now() < begins_at_) co_await platform::sleep_for(platform_, begins_at_ - platform_.now());
  if (mirror_) co_await mirror_->in_step();
  for (;;) {
    resident();
    const bool ran = !stream_->status().guest_stopped;
    const bool done = read();
    if (ran && stream_->status().guest_stopped) {
      state_->tell(resident().listed);
      // The devices, which come last, are not to arrive before what the guest wrote to its disks.
      if (mirror_) co_await mirror_->handed_over();
    }
    if (done) co_return;
    // The world's time and the platform's need not begin at the same moment.
    if (stream_->wake_at() == TimePoint::max())
      co_await changed_.wait();
    else
      co_await changed_.wait_until(platform_.now() + (stream_->wake_at() - state_->now()));
  }
}

migration::OutgoingStatus GuestHost::Outgoing::status() const {
  // Who was given the stream's end knows that the guest has stopped.
  if (state_->answers.late == Duration(0) || stream_->ended()) return status_now();
  const TimePoint now = state_->now();
  if (!seen_ || now - seen_->at >= state_->answers.late) seen_ = Seen{now, status_now()};
  return seen_->status;
}

migration::OutgoingStatus GuestHost::Outgoing::status_now() const {
  if (platform_.now() < begins_at_) return {};
  migration::OutgoingStatus status = stream_->status();
  // The engine knows its platform's time, and guests the world's: they begin at different moments.
  if (status.guest_stopped) status.stopped_at = platform_.now() - (state_->now() - status.stopped_at);
  if (!mirror_) return status;
  status.disk_total = mirror_->total();
  status.disk_copied = mirror_->copied();
  return status;
}

Task<void> GuestHost::Outgoing::allow_switchover(Bytes limit) {
  resident();
  state_->serve_calls();
  if (!state_->has_free_worker()) limit = Bytes(0);  // pausing the guest is a call to the daemon
  const bool stops = stream_->status().remaining <= limit && limit > Bytes(0);
  stream_->allow_switchover(limit);
  changed_.notify_all();
  // The guest is seen to stand still before the call that stops it has returned.
  Trouble trouble(state_, platform_);
  if (stops && trouble.now()) co_await trouble.after();
}

Task<void> GuestHost::Outgoing::throttle(unsigned percent) {
  if (percent > 99) throw Error(Errc::bad_value, "throttle of " + std::to_string(percent) + " %; expected 0 to 99");
  resident().guest->throttle(state_->now(), percent);
  co_return;
}

Task<void> GuestHost::Outgoing::switch_to_post_copy() {
  throw Error(Errc::internal, "guest '" + vm_.text + "' was started without post-copy");
}

Task<void> GuestHost::Outgoing::emptied() { co_return co_await switch_to_post_copy(); }

void GuestHost::Incoming::check_under_way() const {
  const auto found = state_->incoming.find(vm_);
  if (found == state_->incoming.end() || found->second != arrival_)
    throw Error(Errc::hypervisor_failed, "guest '" + vm_.text + "' is no longer migrating to this host");
}

// A staged guest, or one that is sent as extents, may not call write() for a long time.
Task<void> GuestHost::Incoming::watch() {
  if (taker_) co_return;  // finish() is already waiting, and throws
  const auto aborted = std::make_shared<platform::Event>(platform_, platform_.control());
  arrival_->on_abort = [weak = std::weak_ptr(aborted)] {
    if (const auto event = weak.lock()) event->notify_all();
  };
  check_under_way();
  co_await aborted->wait();
  check_under_way();
}

std::string GuestHost::Incoming::agreed() const {
  const auto& disks = state_->blueprint(arrival_->listed)->config().disks;
  if (disks.empty()) return {};
  if (arrival_->is_indexed) return agreement(arrival_->travelling, disks) + " " + std::string(index_word);
  if (arrival_->uses_cache) return agreement(arrival_->travelling, disks) + " " + std::string(cache_word);
  const bool has_replica = state_->replicas.contains(state_->uuid(arrival_->listed));
  return agreement(arrival_->travelling, disks) + (has_replica ? " " + std::string(replica_word) : "");
}

Task<void> GuestHost::Incoming::write(ByteSpan stream) {
  check_under_way();
  if (!arrival_->stream)
    throw Error(Errc::internal, "guest '" + vm_.text + "' is migrating by post-copy and has no stream");
  if (Result<void> taken = arrival_->stream->write(stream); !taken)
    throw Error(Errc::hypervisor_failed, "guest '" + vm_.text + "': " + taken.error().message());
  co_return;
}

IncomingStream::Loaded GuestHost::Incoming::load() {
  if (taker_) return {taker_->remembered(), arrival_->late->wrong_pages()};
  Result<IncomingStream::Loaded> loaded = arrival_->stream->finish();
  if (!loaded) throw Error(Errc::hypervisor_failed, "guest '" + vm_.text + "': " + loaded.error().message());
  return std::move(*loaded);
}

Task<void> GuestHost::Incoming::finish() {
  Trouble trouble(state_, platform_);
  co_await trouble.before();
  if (taker_) co_await taker_->runnable();
  co_await platform::sleep_for(platform_, state_->options.load_time);
  check_under_way();
  if (taker_ && taker_->failed())
    throw Error(Errc::hypervisor_failed, "the pages of guest '" + vm_.text + "' have stopped arriving");
  if (!arrival_->travelling.empty() && !arrival_->disks_here)
    throw Error(Errc::hypervisor_failed, "the disks of guest '" + vm_.text + "' have not arrived");
  IncomingStream::Loaded loaded = load();
  state_->incoming.erase(vm_);
  state_->defined.erase(vm_);
  State::Resident& resident = state_->add(arrival_->listed, arrival_->images);
  resident.guest->load(std::move(loaded.state.versions));
  for (std::size_t i = 0; i < loaded.state.disks.size(); ++i)
    resident.guest->disks()[i].load(std::move(loaded.state.disks[i]));
  resident.wrong_pages = std::move(loaded.wrong_pages);
  resident.came = true;
  resident.hold = arrival_->hold;
  OperatorSettings& settings = resident.guest->settings();
  settings = loaded.state.settings;
  // The device state is newer than the offer.
  if (resident.hold == State::Hold::paused && !settings.suspended) settings.suspended = true;
  if (resident.hold != State::Hold::off)
    resident.hold = resident.guest->is_suspended() ? State::Hold::paused : State::Hold::none;
  resident.late = arrival_->late;
  resident.taker = taker_.get();
  state_->tell(arrival_->listed);
  co_await trouble.after();
}

}  // namespace dwcp::model
