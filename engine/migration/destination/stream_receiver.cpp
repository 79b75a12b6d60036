#include "engine/migration/destination/stream_receiver.hpp"

#include <deque>
#include <map>
#include <optional>

#include "engine/migration/destination/apply_stage.hpp"
#include "engine/migration/destination/lookup_server.hpp"
#include "engine/migration/wire/extent_chunks.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/filler.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::migration {
namespace {

constexpr unsigned decodings_per_core = 2;             // at once
constexpr std::size_t opaque_pieces_ahead_max = 1024;  // that came before an earlier piece of their part
constexpr unsigned incomplete_max = 128;               // batches of a megabyte that wait for what they copy from

}  // namespace

struct StreamReceiver::State : std::enable_shared_from_this<State> {
  State(platform::Platform& p, std::shared_ptr<amst::Session> s, Bytes delta_cache, Bytes match_window,
        const hde::KeptWindow& window)
      : platform(p),
        session(std::move(s)),
        stage(std::make_shared<ApplyStage>(p, session, delta_cache, match_window, window)),
        changed(p, p.control()),
        lookups(session) {}

  Task<void> receive(IncomingGuest& guest, platform::Scope& scope);
  Task<void> take_pages(IncomingGuest& guest, amst::Delivery delivery);
  Task<void> take_extents(amst::Delivery delivery);
  Task<void> take_opaque(IncomingGuest& guest, amst::Delivery delivery);
  Task<void> write_in_order(IncomingGuest& guest, qemu_stream::Part part);
  Task<void> write_piece(IncomingGuest& guest, Slice payload);
  Task<Slice> contents(OpaquePiece piece, Slice payload);
  Task<void> complete(std::shared_ptr<hde::Unpacked> batch);
  Task<void> apply_looked_up(IncomingGuest& guest, std::shared_ptr<const lookup::Resolution> found);
  bool complete() const { return end && stage->written_of(qemu_stream::Part::tail) == end->tail_bytes; }

  platform::Platform& platform;
  std::shared_ptr<amst::Session> session;
  const std::shared_ptr<ApplyStage> stage;
  hde::Decoder& decoder = stage->decoder();
  platform::Event changed;
  LookupServer lookups;
  std::optional<Failure> bad_lookup;

  std::deque<amst::Delivery> arrived;
  unsigned decoding = 0;
  unsigned incomplete = 0;  // batches that wait for others
  std::map<std::pair<qemu_stream::Part, std::uint64_t>, amst::Delivery> ahead;
  std::optional<StreamEnd> end;
};

Task<void> StreamReceiver::State::receive(IncomingGuest& guest, platform::Scope& scope) {
  const unsigned decodings_max = decodings_per_core * platform.compute().cores();
  for (;;) {
    // Pages that have overtaken the prefix wait for it, so it must not wait behind them.
    const auto next =
        stage->takes_pages() ? arrived.begin() : std::ranges::find(arrived, opaque_channel, &amst::Delivery::channel);
    if (next == arrived.end()) {
      co_await changed.wait();
      continue;
    }
    amst::Delivery delivery = std::move(*next);
    arrived.erase(next);
    if (delivery.channel == opaque_channel) {
      co_await take_opaque(guest, std::move(delivery));
    } else {
      while (decoding >= decodings_max) co_await changed.wait();
      ++decoding;
      scope.spawn(take_pages(guest, std::move(delivery)));
    }
  }
}

Task<void> StreamReceiver::State::take_pages(IncomingGuest& guest, amst::Delivery delivery) {
  const auto self = shared_from_this();
  auto leave = std::shared_ptr<void>(nullptr, [self](void*) {
    --self->decoding;
    self->changed.notify_all();
  });
  // The prefix was sent before every page, but chunks overtake each other.
  while (!stage->takes_pages()) co_await changed.wait();
  if (platform::uses_filler(platform)) co_return co_await take_extents(std::move(delivery));

  auto unpacked = std::make_shared<std::optional<Result<hde::Unpacked>>>();
  // Named, here and below: g++ 12 destroys the captures of a lambda twice that is made within a co_await expression.
  std::function<platform::WorkList()> unpack = [self, unpacked, payload = delivery.payload] {
    unpacked->emplace(self->decoder.unpack(payload));
    return (*unpacked)->has_value() ? (**unpacked)->work() : platform::WorkList{};
  };
  co_await platform.compute().run("unpack", std::move(unpack));
  if (!**unpacked) throw Error((*unpacked)->error());
  auto batch = std::make_shared<hde::Unpacked>(std::move(***unpacked));
  leave.reset();  // this batch may be what others wait for, and itself wait for some whose turn has not come
  co_await complete(batch);
  const auto missing = co_await stage->apply(guest, delivery.sequence, std::move(batch));
  for (std::size_t first = 0; first < missing.size(); first += missing_pages_max) {
    Missing request;
    for (std::size_t i = first; i < std::min(first + missing_pages_max, missing.size()); ++i)
      request.pages.push_back({missing[i].key.block, missing[i].key.index, missing[i].version});
    co_await session->send_message(encode(Message(std::move(request))));
  }
}

Task<void> StreamReceiver::State::take_extents(amst::Delivery delivery) {
  ExtentWork work = parse_extent_chunk(delivery.payload.bytes());
  std::function<WorkList()> unpack = [list = std::move(work.unpack)] { return list; };
  co_await platform.compute().run("unpack", std::move(unpack));
  co_await stage->apply_extents(delivery.sequence, std::move(work.apply));
}

// What the batch copies from was sent before it, and is not here yet only when chunks overtook each other. Of too many
// that wait the pages are asked for in full instead.
Task<void> StreamReceiver::State::complete(std::shared_ptr<hde::Unpacked> batch) {
  if (batch->complete() || incomplete >= incomplete_max) co_return;
  const auto self = shared_from_this();
  const auto leave = std::shared_ptr<void>(nullptr, [self](void*) { --self->incomplete; });
  ++incomplete;
  while (!decoder.can_complete(*batch)) co_await changed.wait();
  const auto completed = std::make_shared<Result<void>>();
  std::function<platform::WorkList()> work = [self, batch, completed] {
    *completed = self->decoder.complete(*batch);
    return platform::WorkList{{platform::WorkKind::copy, 0, page_size * batch->pages()}};
  };
  co_await platform.compute().run("unpack", std::move(work));
  if (!*completed) throw Error(completed->error());
}

Task<void> StreamReceiver::State::apply_looked_up(IncomingGuest& guest,
                                                  std::shared_ptr<const lookup::Resolution> found) {
  while (!stage->has_prefix()) co_await changed.wait();
  co_await stage->apply_looked_up(guest, std::move(found));
}

Task<void> StreamReceiver::State::take_opaque(IncomingGuest& guest, amst::Delivery delivery) {
  const auto piece = decode_opaque(delivery.payload.bytes());
  if (!piece) throw Error(piece.error());
  if (ahead.size() >= opaque_pieces_ahead_max)
    throw Error(Errc::protocol_error, "more than " + std::to_string(opaque_pieces_ahead_max) +
                                          " opaque pieces came before their predecessors");
  ahead.emplace(std::pair(piece->part, piece->offset), std::move(delivery));
  co_await write_in_order(guest, piece->part);
  if (piece->part == qemu_stream::Part::prefix) co_await write_in_order(guest, qemu_stream::Part::between);
}

Task<void> StreamReceiver::State::write_in_order(IncomingGuest& guest, qemu_stream::Part part) {
  // Commands overtake the prefix as pages do.
  if (part == qemu_stream::Part::between && !stage->has_prefix()) co_return;
  for (;;) {
    const auto next = ahead.find({part, stage->written_of(part)});
    if (next == ahead.end()) co_return;
    const amst::Delivery ready = std::move(next->second);
    ahead.erase(next);
    co_await write_piece(guest, ready.payload);
    session->release(ready.sequence);
    changed.notify_all();
  }
}

Task<Slice> StreamReceiver::State::contents(OpaquePiece piece, Slice payload) {
  if (piece.codec == hde::WireCodec::stored) {
    payload.remove_prefix(payload.size() - piece.bytes.size());
    co_return payload;
  }
  const auto unpacked = std::make_shared<std::optional<Result<ByteVector>>>();
  std::function<platform::WorkList()> work = [unpacked, piece, payload] {
    unpacked->emplace(unpack(piece));
    return platform::WorkList{hde::decompress_work(piece.codec, piece.size)};
  };
  co_await platform.compute().run("unpack", std::move(work));
  if (!**unpacked) throw Error((*unpacked)->error());
  co_return Slice::adopt(std::move(***unpacked));
}

Task<void> StreamReceiver::State::write_piece(IncomingGuest& guest, Slice payload) {
  const OpaquePiece piece = decode_opaque(payload.bytes()).value();
  const Slice bytes = co_await contents(piece, payload);
  co_await stage->write_opaque(guest, piece, bytes);
}

StreamReceiver::StreamReceiver(platform::Platform& platform, std::shared_ptr<amst::Session> session, Bytes delta_cache,
                               Bytes match_window, const hde::KeptWindow& window)
    : state_(std::make_shared<State>(platform, std::move(session), delta_cache, match_window, window)) {}

StreamReceiver::~StreamReceiver() { state_->lookups.stop(); }

std::string StreamReceiver::lookup_failure() const { return state_->lookups.failure(); }

Task<void> StreamReceiver::look_up_on(std::shared_ptr<lookup::Disks> disks, VmId vm, const std::string& uuid) {
  return state_->lookups.open(state_->platform, std::move(disks), std::move(vm), uuid);
}

Task<void> StreamReceiver::run(IncomingGuest& guest) {
  const auto state = state_;
  std::function<Task<void>(platform::Scope&)> body = [state, &guest](platform::Scope& scope) -> Task<void> {
    scope.spawn(state->receive(guest, scope));
    if (state->lookups.is_open())
      scope.spawn(state->lookups.run(std::bind_front(&State::apply_looked_up, state, std::ref(guest))));
    while (!state->complete() && !state->bad_lookup) co_await state->changed.wait();
    state->lookups.stop();
    if (state->bad_lookup) throw Error(*state->bad_lookup);
    scope.cancel();
  };
  co_await platform::in_scope(state->platform, std::move(body));
  const hde::Digest here = state->decoder.digest();
  const hde::Digest there = hde::Digest::of_words(state->end->digest_low, state->end->digest_high);
  if (here != there)
    throw Error(Errc::wrong_memory, "digest " + here.to_string() + " here, " + there.to_string() + " at the source");
}

hde::KeptWindow StreamReceiver::kept_window() const { return state_->decoder.kept_window(); }

void StreamReceiver::take(amst::Delivery delivery) {
  try {
    if (delivery.channel == lookup_channel) return state_->lookups.take(delivery);
    state_->arrived.push_back(std::move(delivery));
  } catch (const Error& error) {
    state_->bad_lookup = Failure(error.code(), error.detail());
  }
  state_->changed.notify_all();
}

void StreamReceiver::stream_ends(const StreamEnd& end) {
  state_->end = end;
  state_->changed.notify_all();
}

}  // namespace dwcp::migration
