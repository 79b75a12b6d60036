#include "hypervisor/libvirt/relay/write_behind.hpp"

#include <algorithm>
#include <optional>
#include <system_error>
#include <utility>

#include "engine/base/error.hpp"
#include "hypervisor/libvirt/relay/nbd_protocol.hpp"

namespace dwcp::libvirt {
namespace {

// A client uses a cookie again as soon as it has its answer, so the server sees others. QEMU's are small numbers or
// addresses, and none begins so.
constexpr std::uint64_t own_cookie = std::uint64_t{0xd3c9} << 48;
bool is_own(std::uint64_t cookie) { return cookie >> 48 == own_cookie >> 48; }

// Of the message that begins so, as far as that tells: it may turn out longer. Nothing: it is not understood.
using Size = std::optional<std::size_t>;

Size with_payload(std::size_t header, std::uint64_t payload) {
  return payload <= WriteBehind::payload_max.value ? Size(header + payload) : std::nullopt;
}

// Its header ends with the length of what follows.
template <class Length>
Size size_by_header(ByteSpan begin, std::size_t header) {
  return begin.size() < header ? header : with_payload(header, load_be<Length>(begin.data() + header - sizeof(Length)));
}

Size size_of_flags(ByteSpan /*begin*/) { return nbd::word; }

Size size_of_request(ByteSpan begin) {
  if (begin.size() < nbd::word) return nbd::word;
  const std::uint32_t magic = nbd::magic_of(begin);
  if (magic == nbd::option_magic) return size_by_header<std::uint32_t>(begin, nbd::option_header);
  if (magic != nbd::request_magic && magic != nbd::wide_request_magic) return std::nullopt;
  const std::size_t header = magic == nbd::request_magic ? nbd::request_size : nbd::wide_request_size;
  return begin.size() < header ? header : with_payload(header, nbd::Request(begin).payload());
}

Size size_of_reply(ByteSpan begin) {
  if (begin.size() < nbd::word) return nbd::word;
  switch (nbd::magic_of(begin)) {
    case nbd::greeting_magic:
      return nbd::greeting_size;
    case nbd::option_reply_magic:
      return size_by_header<std::uint32_t>(begin, nbd::option_reply_header);
    case nbd::reply_magic:
      return nbd::reply_size;  // that of a read has more, and is not looked at
    case nbd::chunk_magic:
      return size_by_header<std::uint32_t>(begin, nbd::chunk_header);
    case nbd::wide_chunk_magic:
      return size_by_header<std::uint64_t>(begin, nbd::wide_chunk_header);
    default:
      return std::nullopt;
  }
}

void append(ByteVector& to, ByteSpan bytes) { to.insert(to.end(), bytes.begin(), bytes.end()); }

// Moves to `message` what belongs to it of `bytes`.
enum class Gathered { a_part, whole, not_understood };
Gathered gather(ByteVector& message, ByteSpan& bytes, Size (*size_of)(ByteSpan)) {
  for (;;) {
    const Size size = size_of(message);
    if (!size) return Gathered::not_understood;
    if (*size == message.size()) return Gathered::whole;
    if (bytes.empty()) return Gathered::a_part;
    const std::size_t count = std::min(*size - message.size(), bytes.size());
    message.reserve(*size);
    append(message, bytes.first(count));
    bytes = bytes.subspan(count);
  }
}

ByteVector success_of(const nbd::Request& request) {
  ByteVector reply(request.wide ? nbd::wide_chunk_header : nbd::reply_size);
  store_be(reply.data(), request.wide ? nbd::wide_chunk_magic : nbd::reply_magic);
  store_be(reply.data() + nbd::cookie_at, request.cookie);
  if (request.wide) {
    store_be(reply.data() + nbd::flags_at, nbd::last_chunk);
    store_be(reply.data() + nbd::from_at, request.from);
  }
  return reply;
}

// NBD's numbers are Linux's. A write is answered by no chunk of another type than 0, but for errors.
std::error_code error_in(ByteSpan reply) {
  const auto error_at = [reply](std::size_t at) { return static_cast<int>(load_be<std::uint32_t>(reply.data() + at)); };
  if (nbd::magic_of(reply) == nbd::reply_magic) return {error_at(nbd::word), std::generic_category()};
  if (load_be<std::uint16_t>(reply.data() + nbd::type_at) == 0) return {};
  const std::size_t header = nbd::magic_of(reply) == nbd::chunk_magic ? nbd::chunk_header : nbd::wide_chunk_header;
  const int error = reply.size() >= header + nbd::word ? error_at(header) : 0;
  return {error != 0 ? error : EPROTO, std::generic_category()};
}

}  // namespace

bool WriteBehind::room_for_requests() const {
  return waiting_bytes_ < waiting_max.value && waiting_.size() < requests_waiting_max && room_for_replies();
}

void WriteBehind::from_client(ByteSpan bytes) {
  while (!bytes.empty() && !ended_) {
    const Gathered gathered = gather(request_, bytes, greeted_ ? size_of_request : size_of_flags);
    if (gathered == Gathered::whole) take_request();
    if (gathered == Gathered::not_understood) end();
  }
  if (!bytes.empty()) enqueue({.bytes = ByteVector(bytes.begin(), bytes.end()), .place = {}});
}

void WriteBehind::take_request() {
  const bool negotiates = !std::exchange(greeted_, true) || nbd::magic_of(request_) == nbd::option_magic;
  if (negotiates) return enqueue({.bytes = std::exchange(request_, {}), .place = {}});
  const nbd::Request request(request_);
  const bool changes = request.type == nbd::write || request.type == nbd::write_zeros || request.type == nbd::trim;
  const bool possible = request.from + request.length >= request.from;
  // Replies to these carry their own length, which a simple reply to a read does not.
  const bool barrier = request.type == nbd::flush || request.type == nbd::block_status || request.type == nbd::cache;
  if (!(changes || barrier) || !possible || is_own(request.cookie)) return end();

  Waiting waiting{.bytes = std::exchange(request_, {}),
                  .place = changes ? Place{request.from, request.from + request.length} : Place{},
                  .answered = request.type == nbd::write && (request.flags & nbd::at_once) == 0 && owed_ < owed_max};
  if (waiting.answered) {
    drop_writes_within(waiting.place);
    store_be(waiting.bytes.data() + nbd::cookie_at, own_cookie + cookies_++);
    append(replies_, success_of(request));
    ++owed_;
  }
  enqueue(std::move(waiting));
}

// Versions of a block that is written again and again would else fill the queue, and leave it one in a round trip.
// Not beyond a request that the server answers: a flush stands for all that came before it.
void WriteBehind::drop_writes_within(const Place& place) {
  for (auto write = waiting_.end(); write != waiting_.begin() && std::prev(write)->answered;) {
    --write;
    if (!place.covers(write->place)) continue;
    waiting_bytes_ -= write->bytes.size();
    --owed_;
    write = waiting_.erase(write);
  }
}

void WriteBehind::enqueue(Waiting request) {
  waiting_bytes_ += request.bytes.size();
  waiting_.push_back(std::move(request));
}

void WriteBehind::end() {
  ended_ = true;
  if (!request_.empty()) enqueue({.bytes = std::exchange(request_, {}), .place = {}});
  if (settled()) append(replies_, std::exchange(reply_, {}));
}

ByteVector WriteBehind::for_server() {
  if (waiting_.empty()) return {};
  const Place place = waiting_.front().place;
  if (std::ranges::any_of(sent_, [&place](const auto& write) { return write.second.overlaps(place); })) return {};
  Waiting next = std::move(waiting_.front());
  waiting_.pop_front();
  waiting_bytes_ -= next.bytes.size();
  if (next.answered) sent_.emplace(nbd::Request(next.bytes).cookie, place);
  return std::move(next.bytes);
}

void WriteBehind::from_server(ByteSpan bytes) {
  while (!bytes.empty() && !(ended_ && settled())) {
    const Gathered gathered = gather(reply_, bytes, size_of_reply);
    if (gathered == Gathered::whole) take_reply();
    if (gathered != Gathered::not_understood) continue;
    if (!settled()) throw Error(Errc::protocol_error, "the destination sent an unknown reply to a disk write");
    end();
  }
  append(replies_, bytes);
}

void WriteBehind::take_reply() {
  const ByteVector reply = std::exchange(reply_, {});
  const std::uint32_t magic = nbd::magic_of(reply);
  const auto cookie = load_be<std::uint64_t>(reply.data() + nbd::cookie_at);
  if (magic == nbd::greeting_magic || magic == nbd::option_reply_magic || !is_own(cookie))
    return append(replies_, reply);
  const auto write = sent_.find(cookie);
  if (write == sent_.end())
    throw Error(Errc::protocol_error, "the destination acknowledged a write that was never sent");
  if (const std::error_code error = error_in(reply))
    throw Error(Errc::hypervisor_failed, "the destination could not write to the disk, at byte " +
                                             std::to_string(write->second.from) + ": " + error.message());
  if (magic != nbd::reply_magic && (load_be<std::uint16_t>(reply.data() + nbd::flags_at) & nbd::last_chunk) == 0)
    return;
  sent_.erase(write);
  --owed_;
}

ByteVector WriteBehind::for_client(std::size_t most) {
  const auto end = replies_.begin() + static_cast<std::ptrdiff_t>(std::min(most, replies_.size()));
  ByteVector first(replies_.begin(), end);
  replies_.erase(replies_.begin(), end);
  return first;
}

}  // namespace dwcp::libvirt
