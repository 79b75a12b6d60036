#include "hypervisor/model/pipe_messages.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::model {

namespace {

constexpr std::size_t message_head = 5;  // kind, length of the body

// False when the pipe ends before the first byte.
Task<bool> read_whole(migration::Pipe& pipe, MutableByteSpan into) {
  for (std::size_t read = 0; read < into.size();) {
    const std::size_t count = co_await pipe.read_some(into.subspan(read));
    if (count == 0 && read == 0) co_return false;
    if (count == 0) throw Error(Errc::protocol_error, "a pipe of modelled hypervisors ends within a message");
    read += count;
  }
  co_return true;
}

// Removes the filler's length from the end of `body`.
Task<void> skip_filler(migration::Pipe& pipe, ByteVector& body) {
  if (body.size() < sizeof(std::uint64_t)) throw Error(Errc::protocol_error, "an extent has no length");
  auto left = load_le<std::uint64_t>(&body[body.size() - sizeof(std::uint64_t)]);
  body.resize(body.size() - sizeof left);
  while (left > 0) {
    const Slice part = co_await pipe.take();
    if (part.size() > left || !platform::is_filler(part.bytes().data()))
      throw Error(Errc::protocol_error, "an extent differs from its announced length");
    left -= part.size();
  }
}

}  // namespace

Task<void> say(migration::Pipe& pipe, Saying saying, ByteSpan body) {
  FieldWriter fields;
  fields.put(static_cast<std::uint8_t>(saying)).put(static_cast<std::uint32_t>(body.size())).put_bytes(body);
  const ByteVector message = fields.take();
  co_await pipe.write(message);
}

Task<void> say_with_filler(migration::Pipe& pipe, Saying saying, ByteSpan body, Bytes size) {
  const ByteVector announcement = FieldWriter().put_bytes(body).put(size.value).take();
  co_await say(pipe, saying, announcement);
  while (size > Bytes(0)) {
    const Bytes part = std::min(size, platform::filler_max);
    size -= part;
    co_await pipe.give(platform::filler(part));
  }
}

Task<std::optional<PipeMessage>> hear(migration::Pipe& pipe, std::size_t body_max) {
  std::array<std::byte, message_head> head;
  const bool more = co_await read_whole(pipe, head);
  if (!more) co_return std::nullopt;
  const auto length = load_le<std::uint32_t>(head.data() + 1);
  if (length > body_max)
    throw Error(Errc::protocol_error, "a message between modelled hypervisors has " + std::to_string(length) +
                                          " bytes; expected at most " + std::to_string(body_max));
  PipeMessage message;
  message.saying = static_cast<Saying>(head.front());
  message.body.resize(length);
  if (length > 0 && !co_await read_whole(pipe, message.body))
    throw Error(Errc::protocol_error, "a pipe of modelled hypervisors ends within a message");
  if (message.saying == Saying::extent || message.saying == Saying::block_extent)
    co_await skip_filler(pipe, message.body);
  co_return std::optional<PipeMessage>(std::move(message));
}

ByteVector encode_bits(const std::vector<std::uint64_t>& bits) {
  ByteVector bytes(bits.size() * sizeof(std::uint64_t));
  for (std::size_t i = 0; i < bits.size(); ++i) store_le(bytes.data() + i * sizeof(std::uint64_t), bits[i]);
  return bytes;
}

std::optional<std::vector<std::uint64_t>> decode_bits(ByteSpan bytes, std::size_t words) {
  if (bytes.size() != words * sizeof(std::uint64_t)) return std::nullopt;
  std::vector<std::uint64_t> bits(words);
  for (std::size_t i = 0; i < words; ++i) bits[i] = load_le<std::uint64_t>(bytes.data() + i * sizeof(std::uint64_t));
  return bits;
}

}  // namespace dwcp::model
