#include "engine/migration/stream_receiver.hpp"

#include <array>
#include <deque>
#include <map>
#include <optional>

#include "engine/hde/base_cache.hpp"
#include "engine/hde/decoder.hpp"
#include "engine/migration/extent_chunks.hpp"
#include "engine/migration/lookup_server.hpp"
#include "engine/migration/repairs.hpp"
#include "engine/migration/stream_chunks.hpp"
#include "engine/platform/filler.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/platform/scope.hpp"
#include "engine/qemu_stream/writer.hpp"

namespace dwcp::migration {
namespace {

constexpr unsigned decodings_per_core = 2;             // at once
constexpr std::size_t opaque_pieces_ahead_max = 1024;  // that came before an earlier piece of their part
constexpr unsigned incomplete_max = 128;               // batches of a megabyte that wait for what they copy from

// Pages as the decoder hands them over, to be written to the stream in one go.
class CollectingSink final : public hde::PageSink {
 public:
  void page(const hde::PageKey& key, Version version, ByteSpan content) override {
    records_.push_back({qemu_stream::BlockIndex(key.block), key.index, content});
    applied_.push_back({key, version});
  }
  void zero(const hde::PageKey& key, Version version) override { page(key, version, {}); }
  void blank(const hde::PageKey& key, Version version) override {
    if (!begins_blank_.at(key.block)) return zero(key, version);
    applied_.push_back({key, version});
  }
  // For the next block.
  void declare(bool begins_blank) { begins_blank_.push_back(begins_blank); }

  void clear() {
    records_.clear();
    applied_.clear();
  }
  const std::vector<qemu_stream::PageRecord>& records() const { return records_; }
  const std::vector<hde::PageVersion>& applied() const { return applied_; }

 private:
  std::vector<qemu_stream::PageRecord> records_;
  std::vector<hde::PageVersion> applied_;
  std::vector<bool> begins_blank_;
};

}  // namespace

struct StreamReceiver::State : std::enable_shared_from_this<State> {
  State(platform::Platform& p, std::shared_ptr<amst::Session> s, Bytes delta_cache, Bytes match_window,
        const hde::KeptWindow& window)
      : platform(p),
        session(std::move(s)),
        decoder(hde::DecoderConfig{.window_budget = match_window}, window),
        bases(delta_cache, sink),
        writing(p, p.control()),
        output(p, p.control()),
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
  Task<std::vector<hde::PageVersion>> apply_and_write(IncomingGuest& guest, amst::Sequence chunk,
                                                      std::shared_ptr<hde::Unpacked> batch);
  Task<void> apply_looked_up(IncomingGuest& guest, std::shared_ptr<const lookup::Resolution> found);
  Task<std::vector<hde::PageVersion>> write_made(IncomingGuest& guest, platform::Mutex::Guard guard);
  void declare_blocks(const IncomingGuest& guest);
  bool complete() const {
    return end && opaque_written[static_cast<std::size_t>(qemu_stream::Part::tail)] == end->tail_bytes;
  }

  platform::Platform& platform;
  std::shared_ptr<amst::Session> session;
  CollectingSink sink;
  hde::Decoder decoder;
  hde::BaseCache bases;
  qemu_stream::Writer writer;
  platform::Mutex writing;               // decoder and writer: one batch after the other
  platform::Mutex output;                // the guest; locked before `writing` is released, which keeps the order
  ByteVector pages_made, pages_written;  // of a batch, as the guest reads them; under `writing` and under `output`
  bool takes_pages = false;              // writer.ready(), for those who do not hold `writing`
  platform::Event changed;
  Repairs repairs;
  LookupServer lookups;
  std::optional<Failure> bad_lookup;

  std::deque<amst::Delivery> arrived;
  unsigned decoding = 0;
  unsigned incomplete = 0;  // batches that wait for others
  bool ram_finished = false;
  std::array<std::uint64_t, 3> opaque_written{};  // bytes, by part
  std::map<std::pair<qemu_stream::Part, std::uint64_t>, amst::Delivery> ahead;
  std::optional<StreamEnd> end;
};

Task<void> StreamReceiver::State::receive(IncomingGuest& guest, platform::Scope& scope) {
  const unsigned decodings_max = decodings_per_core * platform.compute().cores();
  for (;;) {
    // Pages that have overtaken the prefix wait for it, so it must not wait behind them.
    const auto next =
        takes_pages ? arrived.begin() : std::ranges::find(arrived, opaque_channel, &amst::Delivery::channel);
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
  while (!takes_pages) co_await changed.wait();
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
  const auto missing = co_await apply_and_write(guest, delivery.sequence, std::move(batch));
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
  std::function<WorkList()> apply = [list = std::move(work.apply)] { return list; };
  co_await platform.compute().run("unpack", std::move(unpack));
  const auto guard = co_await writing.lock();
  co_await platform.compute().run("apply", std::move(apply));
  session->release(delivery.sequence);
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

// Returns the pages that must be asked for again. A chunk is released, and so acknowledged, only when all of its pages
// have been written, in this version or a newer one.
Task<std::vector<hde::PageVersion>> StreamReceiver::State::apply_and_write(IncomingGuest& guest, amst::Sequence chunk,
                                                                           std::shared_ptr<hde::Unpacked> batch) {
  auto guard = co_await writing.lock();
  sink.clear();
  pages_made.clear();
  auto report = std::make_shared<std::optional<Result<hde::DecodeReport>>>();
  std::function<platform::WorkList()> apply = [self = shared_from_this(), batch, report] {
    report->emplace(self->decoder.apply(std::move(*batch), self->bases, self->bases));
    if (!**report) return platform::WorkList{};
    self->writer.write_pages(self->sink.records(), self->pages_made).value();
    return (**report)->work;
  };
  co_await platform.compute().run("apply", std::move(apply));
  if (!**report) throw Error((*report)->error());
  const std::vector<hde::PageVersion> applied = co_await write_made(guest, std::move(guard));

  std::vector<hde::PageVersion> missing;
  for (const auto& rejected : (**report)->rejected) missing.push_back(rejected.page);
  if (missing.empty())
    session->release(chunk);
  else
    repairs.expect(chunk, missing);
  for (const amst::Sequence repaired : repairs.applied(applied)) session->release(repaired);
  co_return missing;
}

// Writes pages_made, and returns the pages that the sink has applied. `guard` is that of `writing`.
Task<std::vector<hde::PageVersion>> StreamReceiver::State::write_made(IncomingGuest& guest,
                                                                      platform::Mutex::Guard guard) {
  const auto output_guard = co_await output.lock();
  pages_written.swap(pages_made);
  std::vector<hde::PageVersion> applied = sink.applied();
  { const platform::Mutex::Guard released(std::move(guard)); }  // the next batch is decoded while this one is written
  if (!pages_written.empty()) co_await guest.write(pages_written);
  co_return applied;
}

// The source has not yet checked these pages. It sends a newer version of each one whose proof is wrong or late.
Task<void> StreamReceiver::State::apply_looked_up(IncomingGuest& guest,
                                                  std::shared_ptr<const lookup::Resolution> found) {
  while (!takes_pages && !ram_finished) co_await changed.wait();
  auto guard = co_await writing.lock();
  if (ram_finished) co_return;
  sink.clear();
  pages_made.clear();
  std::function<platform::WorkList()> apply = [self = shared_from_this(), found] {
    for (const lookup::LocalPage& page : found->pages)
      if (self->decoder.note_held({page.address, found->version}, page.hash).value())
        self->bases.held_page(page.address, found->version, page.content, page.is_base);
    self->writer.write_pages(self->sink.records(), self->pages_made).value();
    return platform::WorkList{{platform::WorkKind::copy, 0, Bytes(self->pages_made.size())}};
  };
  co_await platform.compute().run("apply", std::move(apply));
  const std::vector<hde::PageVersion> applied = co_await write_made(guest, std::move(guard));
  for (const amst::Sequence repaired : repairs.applied(applied)) session->release(repaired);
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
  if (part == qemu_stream::Part::between && !takes_pages && !ram_finished) co_return;
  for (;;) {
    const auto next = ahead.find({part, opaque_written[static_cast<std::size_t>(part)]});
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
  const auto guard = co_await writing.lock();
  const auto output_guard = co_await output.lock();
  ByteVector stream;
  Result<void> written{};
  if (piece.part == qemu_stream::Part::tail && piece.ram_ended && !ram_finished) {
    ram_finished = true;
    written = writer.finish_ram({}, stream);
  }
  if (written) written = writer.write_opaque(piece.part, bytes.bytes(), stream);
  if (!written) throw Error(written.error());
  if (!takes_pages && writer.ready()) declare_blocks(guest);
  takes_pages = writer.ready();
  opaque_written[static_cast<std::size_t>(piece.part)] += bytes.size();
  if (!stream.empty()) co_await guest.write(stream);
}

void StreamReceiver::State::declare_blocks(const IncomingGuest& guest) {
  std::uint32_t index = 0;
  for (const auto& block : writer.layout().blocks) {
    if (auto declared = decoder.declare_block(index++, block.pages()); !declared) throw Error(declared.error());
    sink.declare(guest.begins_blank(block.name));
  }
}

StreamReceiver::StreamReceiver(platform::Platform& platform, std::shared_ptr<amst::Session> session, Bytes delta_cache,
                               Bytes match_window, const hde::KeptWindow& window)
    : state_(std::make_shared<State>(platform, std::move(session), delta_cache, match_window, window)) {}

StreamReceiver::~StreamReceiver() { state_->lookups.stop(); }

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
