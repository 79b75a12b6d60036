#include "hypervisor/model/post_copy.hpp"

#include "engine/migration/page_sample.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::model {

namespace {

// A message has at most so many pages with contents, and so many of both kinds.
constexpr std::size_t message_contents_max = 32, message_pages_max = 1024;
constexpr std::uint64_t zero_page = std::uint64_t{1} << 63;  // beside a frame's number: no contents follow
constexpr Duration round_interval = OutgoingStream::sync_interval;
constexpr Duration turn_max = std::chrono::milliseconds(2);  // without a pause for others

void put_page(const Guest& guest, Frame frame, FieldWriter& into, std::size_t& contents) {
  std::array<std::byte, page_size.value> page;
  const Blueprint& blueprint = guest.blueprint();
  if (blueprint.is_zero(frame, guest.version(frame))) {
    into.put(frame.value | zero_page);
    return;
  }
  blueprint.generate(frame, guest.version(frame), page);
  into.put(frame.value).put_bytes(page);
  ++contents;
}

}  // namespace

GuestHost::Giver::Giver(std::shared_ptr<State> state, platform::Platform& platform, VmId vm,
                        std::shared_ptr<DiskMirror> mirror, migration::Pipes& pipes, bool recover)
    : state_(std::move(state)),
      platform_(platform),
      vm_(std::move(vm)),
      giving_(recover ? state_->resident(vm_).giving : std::make_shared<State::Giving>()),
      guest_(state_->resident(vm_).guest),
      mirror_(std::move(mirror)),
      pages_(pipes.open({.purpose = static_cast<std::uint8_t>(Purpose::pages),
                         .urgent = false,
                         .compress = true,
                         .gathered = guest_->blueprint().uses_extents()})),
      urgent_(pipes.open({.purpose = static_cast<std::uint8_t>(Purpose::urgent), .urgent = true, .compress = false})),
      changed_(platform, platform.control()),
      recovering_(recover),
      devices_gone_(recover),
      looked_(state_->now()) {
  giving_->served = true;
  if (recover) return;
  state_->resident(vm_).giving = giving_;
  guest_->sync(looked_);
  guest_->track();
}

GuestHost::State::Resident& GuestHost::Giver::resident() {
  if (!state_->gives(vm_, giving_))
    throw Error(Errc::hypervisor_failed, "the migration of guest '" + vm_.text + "' is no longer in progress");
  return state_->resident(vm_);
}

void GuestHost::Giver::look(bool next_round) {
  const TimePoint now = state_->now();
  const std::uint64_t dirtied = guest_->sync(now);
  if (now > looked_) dirty_rate_ = rate_of(page_size * dirtied, now - looked_);
  looked_ = now;
  if (next_round) ++rounds_;
}

// Takes the next pages that are to go, in their order, going round.
ByteVector GuestHost::Giver::next_pages() {
  FieldWriter body;
  std::size_t contents = 0;
  for (std::size_t pages = 0;
       contents < message_contents_max && pages < message_pages_max && guest_->dirty_frames() > 0;) {
    const Frame frame = guest_->next_dirty(scan_);
    if (frame.value == guest_->blueprint().frames()) {
      scan_ = Frame(0);
      continue;
    }
    scan_ = frame + Frame(1);
    put_page(*guest_, frame, body, contents);
    ++pages;
  }
  return body.take();
}

// Also with what the guest has written since the last look, which begins another round.
bool GuestHost::Giver::fits(Bytes limit) {
  const auto few_left = [&] { return page_size * guest_->dirty_frames() <= limit; };
  if (few_left() && state_->now() > looked_) look(true);
  return few_left();
}

Task<void> GuestHost::Giver::push() {
  const auto self = shared_from_this();
  try {
    while (recovering_) {
      if (failure_) co_return;
      co_await changed_.wait();
    }
    if (mirror_) co_await mirror_->in_step();  // as with libvirt, disks go before memory
    TimePoint began = platform_.now();
    while (state_->gives(vm_, giving_) && !failure_) {
      // In a live world making pages takes time, and whatever else the agent does waits.
      if (platform_.now() - began > turn_max) {
        co_await platform::sleep_for(platform_, Duration(0));
        began = platform_.now();
      }
      const bool stopped = giving_->given && disks_gone_;
      if (stopped && !devices_gone_ && (!all_first_ || guest_->dirty_frames() == 0)) co_await send_devices();
      if (guest_->dirty_frames() > 0 && guest_->blueprint().uses_extents()) {
        co_await send_extent();
        continue;
      }
      if (guest_->dirty_frames() > 0) {
        const ByteVector pages = next_pages();
        co_await say(*pages_, Saying::pages, pages);
        continue;
      }
      if (devices_gone_) break;
      // A guest that writes nothing has had its round, too.
      if (!giving_->given) look(true);
      if (guest_->dirty_frames() == 0) co_await changed_.wait_until(platform_.now() + round_interval);
    }
    co_await pages_->end();
  } catch (const boost::system::system_error& error) {
    failed(error);
    throw;
  }
}

// Its pages count as sent at once, so it is a small part of what remains.
Task<void> GuestHost::Giver::send_extent() {
  const Bytes piece = pages_->piece_size();
  const std::uint64_t pieces =
      std::clamp<std::uint64_t>(page_size.value * guest_->dirty_frames() / 64 / piece.value, 1, 16);
  const Frame first = extents_.first_pass_end();
  const migration::MemoryExtent extent = extents_.take(piece * pieces - piece / 8);  // leaves room for page headers
  FieldWriter ranges;
  if (devices_gone_) ranges.put(first.value).put(extents_.first_pass_end().value);
  std::uint64_t writes = 0;
  for (const auto& page : extent.rewritten) {
    writes += page.writes;
    if (devices_gone_) ranges.put(page.page).put(page.page + 1);
  }
  migration::PageSample& sample = extents_.sample(static_cast<unsigned>(writes / extent.pages()));
  dynamic_cast<migration::SampledPipe&>(*pages_).set_sample(sample);
  const ByteVector body = ranges.take();
  co_await say_with_filler(*pages_, Saying::extent, body,
                           sample.content_of(extent.pages()) + Bytes(sizeof(std::uint64_t) * extent.pages()));
}

Task<void> GuestHost::Giver::send_devices() {
  const bool omitted = guest_->blueprint().uses_extents() && guest_->dirty_frames() == 0;
  const ByteVector to_come = omitted ? ByteVector() : encode_bits(guest_->dirty_bits());
  const ByteVector tail = make_tail(*guest_);
  FieldWriter body;
  body.put(static_cast<std::uint32_t>(to_come.size())).put_bytes(to_come).put_bytes(tail);
  const ByteVector bytes = body.take();
  devices_gone_ = true;
  co_await say(*pages_, Saying::devices, bytes);
}

Task<void> GuestHost::Giver::answer() {
  const auto self = shared_from_this();
  const std::size_t frames = guest_->blueprint().frames(), words = (frames + 63) / 64;
  try {
    co_await say(*urgent_, Saying::hello);
    while (const auto message = co_await hear(*urgent_, (frames + 1) * sizeof(std::uint64_t))) {
      if (!state_->gives(vm_, giving_)) co_return;
      if (message->saying == Saying::complete) {
        giving_->emptied = true;
        giving_->served = false;
        changed_.notify_all();
        co_return;
      }
      if (message->saying == Saying::missing && recovering_) {
        auto missing = decode_bits(message->body, words);
        if (!missing) throw Error(Errc::protocol_error, "the destination requested pages outside the guest's memory");
        guest_->track(std::move(*missing));
        recovering_ = false;
        changed_.notify_all();
      }
      if (message->saying != Saying::wanted) continue;
      FieldReader wanted(message->body);
      FieldWriter pages;
      std::size_t contents = 0;
      while (!wanted.at_end() && wanted.ok()) {
        const Frame frame(wanted.get<std::uint64_t>());
        if (frame.value < frames && guest_->take_dirty(frame)) put_page(*guest_, frame, pages, contents);
      }
      const ByteVector body = pages.take();
      if (!body.empty()) co_await say(*urgent_, Saying::pages, body);
    }
    throw Error(Errc::session_lost, "the destination ended the migration before the last page arrived");
  } catch (const boost::system::system_error& error) {
    failed(error);
    throw;
  }
}

void GuestHost::Giver::failed(const boost::system::system_error& error) {
  if (giving_->emptied) return;
  if (!failure_) failure_ = Failure(error.code(), error.what());
  giving_->served = false;
  changed_.notify_all();
}

migration::OutgoingStatus GuestHost::Giver::status() const {
  return {.rounds = rounds_,
          .remaining = page_size * guest_->dirty_frames(),
          .dirty_rate = dirty_rate_,
          .throttle_percent = guest_->throttle_percent(),
          .guest_stopped = giving_->given,
          .stopped_at = giving_->given ? platform_.now() - (state_->now() - stopped_at_) : TimePoint(),
          .disk_total = mirror_ ? mirror_->total() : Bytes(0),
          .disk_copied = mirror_ ? mirror_->copied() : Bytes(0),
          .held = guest_->is_suspended(),
          .guest_ended = guest_->has_exited() && !giving_->given};
}

Task<void> GuestHost::Giver::give(bool all_first) {
  const auto self = shared_from_this();
  if (mirror_) co_await mirror_->in_step();
  State::Resident& leaving = resident();
  if (giving_->given) co_return;
  giving_->given = true;
  all_first_ = all_first;
  stopped_at_ = state_->now();
  leaving.guest->pause(stopped_at_);
  look(false);
  state_->tell(leaving.listed);
  if (mirror_) co_await mirror_->handed_over();
  disks_gone_ = true;
  changed_.notify_all();
}

Task<void> GuestHost::Giver::emptied() {
  const auto self = shared_from_this();
  while (!giving_->emptied) {
    if (failure_) throw Error(*failure_);
    resident();
    co_await changed_.wait();
  }
}

void GuestHost::Giver::throttle(unsigned percent) { resident().guest->throttle(state_->now(), percent); }

void GuestHost::Giver::drop() {
  if (mirror_) mirror_->cancel();
  if (!giving_->given) state_->cancel_giving(vm_, giving_);
  changed_.notify_all();
}

Task<std::size_t> GuestHost::Given::read_some(MutableByteSpan) {
  throw Error(Errc::internal, "a guest that moves by post-copy has no stream for the engine");
}

Task<void> GuestHost::Given::allow_switchover(Bytes limit) {
  if (limit == Bytes(0) || giver_->status().guest_stopped || !giver_->fits(limit)) co_return;
  co_await giver_->give(true);
}

Task<void> GuestHost::Given::throttle(unsigned percent) {
  if (percent > 99) throw Error(Errc::bad_value, "throttle of " + std::to_string(percent) + " %; expected 0 to 99");
  giver_->throttle(percent);
  co_return;
}

}  // namespace dwcp::model
