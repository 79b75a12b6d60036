#include "engine/platform/deadline.hpp"
#include "hypervisor/model/post_copy.hpp"

namespace dwcp::model {

namespace {

constexpr std::uint64_t frame_is_zero = std::uint64_t{1} << 63;
constexpr Duration ask_interval = std::chrono::milliseconds(5);  // of guests that run into pages that are not here
constexpr std::size_t asked_max = 64;                            // at once

}  // namespace

GuestHost::Taker::Taker(std::shared_ptr<State> state, platform::Platform& platform, VmId vm,
                        std::shared_ptr<LateMemory> late, bool recover)
    : state_(std::move(state)),
      platform_(platform),
      vm_(std::move(vm)),
      late_(std::move(late)),
      changed_(platform, platform.control()),
      recovering_(recover) {}

Task<void> GuestHost::Taker::take_pages(std::shared_ptr<migration::Pipe> pipe) {
  const auto self = shared_from_this();
  try {
    co_await hear_pages(pipe);
    // What was asked for may come after it.
    if (!late_->has_devices()) throw Error(Errc::session_lost, "the source ended the migration");
  } catch (const boost::system::system_error& error) {
    failed(error);
    throw;
  }
}

Task<void> GuestHost::Taker::take_urgent(std::shared_ptr<migration::Pipe> pipe) {
  const auto self = shared_from_this();
  urgent_ = pipe;
  try {
    if (recovering_) {
      const ByteVector missing = encode_bits(late_->missing_bits());
      co_await say(*urgent_, Saying::missing, missing);
      recovering_ = false;
    }
    changed_.notify_all();
    co_await tell_when_complete();
    co_await hear_pages(pipe);
    if (late_->missing() > 0) throw Error(Errc::session_lost, "the source ended the migration");
  } catch (const boost::system::system_error& error) {
    failed(error);
    throw;
  }
}

Task<void> GuestHost::Taker::hear_pages(std::shared_ptr<migration::Pipe> pipe) {
  const Blueprint& blueprint = late_->blueprint();
  const std::size_t body_max = tail_max(blueprint).value + blueprint.frames() * sizeof(std::uint64_t) + MiB(1).value;
  while (const auto message = co_await hear(*pipe, body_max)) {
    if (message->saying == Saying::pages) take(message->body);
    if (message->saying == Saying::extent && blueprint.uses_extents()) take_extent(message->body);
    if (message->saying == Saying::devices) take_devices(message->body);
    co_await tell_when_complete();
  }
}

void GuestHost::Taker::take(ByteSpan pages) {
  FieldReader fields(pages);
  while (!fields.at_end()) {
    const auto number = fields.get<std::uint64_t>();
    const Frame frame(number & ~frame_is_zero);
    const ByteSpan page = (number & frame_is_zero) != 0 ? ByteSpan() : fields.get_bytes(page_size.value);
    if (!fields.ok() || frame.value >= late_->blueprint().frames())
      throw Error(Errc::protocol_error, "received a page outside the memory of guest '" + vm_.text + "'");
    if (!late_->take(frame, page)) state_->late_page_was_wrong(vm_, late_, frame);
  }
}

void GuestHost::Taker::take_extent(ByteSpan ranges) {
  for (FieldReader fields(ranges); !fields.at_end();) {
    const Frame first(fields.get<std::uint64_t>()), end(fields.get<std::uint64_t>());
    if (!fields.ok() || end.value > late_->blueprint().frames())
      throw Error(Errc::protocol_error, "received an extent outside the memory of guest '" + vm_.text + "'");
    late_->take_extent(first, end);
  }
}

void GuestHost::Taker::take_devices(ByteSpan body) {
  FieldReader fields(body);
  const auto length = fields.get<std::uint32_t>();
  auto to_come = decode_bits(fields.get_bytes(length), late_->missing_bits().size());
  if (length == 0 && late_->blueprint().uses_extents()) to_come.emplace(late_->missing_bits().size());
  if (!fields.ok() || !to_come || late_->has_devices())
    throw Error(Errc::protocol_error, "the device state of guest '" + vm_.text + "' does not list the remaining pages");
  Result<Remembered> remembered = late_->take_devices(fields.rest(), std::move(*to_come));
  if (!remembered) throw Error(remembered.error());
  remembered_ = std::move(*remembered);
  changed_.notify_all();
}

Task<void> GuestHost::Taker::tell_when_complete() {
  if (!urgent_ || recovering_ || !late_->has_devices() || late_->missing() > 0 || std::exchange(told_, true)) co_return;
  changed_.notify_all();
  state_->serve_calls();
  co_await say(*urgent_, Saying::complete);
}

// A guest that waits for a page writes to it next.
Task<void> GuestHost::Taker::ask() {
  const auto self = shared_from_this();
  std::vector<Frame> written;
  while (!failure_ && !late_->has_devices()) co_await changed_.wait();
  while (!failure_ && late_->missing() > 0) {
    co_await platform::sleep_for(platform_, ask_interval);
    const auto resident = state_->residents.find(vm_);
    if (resident == state_->residents.end() && !state_->incoming.contains(vm_)) co_return;
    if (state_->state_of(vm_) != migration::GuestState::running || resident->second.late != late_) continue;
    written.clear();
    resident->second.guest->sync(state_->now(), &written);
    FieldWriter wanted;
    for (const Frame frame : written)
      if (late_->is_missing(frame) && wanted.size() < asked_max * sizeof(std::uint64_t)) wanted.put(frame.value);
    const ByteVector body = wanted.take();
    if (!body.empty() && !failure_) co_await say(*urgent_, Saying::wanted, body);
  }
}

Task<void> GuestHost::Taker::runnable() {
  const auto self = shared_from_this();
  while (!late_->has_devices() || !urgent_ || recovering_) {
    if (failure_) throw Error(*failure_);
    co_await changed_.wait();
  }
}

void GuestHost::Taker::abort() {
  if (!failure_)
    failure_ = Failure(Errc::hypervisor_failed, "guest '" + vm_.text + "' is no longer migrating to this host");
  changed_.notify_all();
}

void GuestHost::Taker::failed(const boost::system::system_error& error) {
  if (late_->has_devices() && late_->missing() == 0) return;  // nobody is needed any more
  if (!failure_) failure_ = Failure(error.code(), error.what());
  state_->late_stopped(vm_, late_, this);
  changed_.notify_all();
}

Task<void> GuestHost::Recovery::write(ByteSpan) {
  throw Error(Errc::internal, "a guest that is here already has no stream");
}

Task<void> GuestHost::Recovery::finish() {
  co_await taker_->runnable();
  state_->late_goes_on(vm_, taker_.get());
}

}  // namespace dwcp::model
