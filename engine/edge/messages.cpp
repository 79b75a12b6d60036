#include "engine/edge/messages.hpp"

#include <zstd.h>

namespace dwcp::edge {
namespace {

template <std::size_t index = 0>
Result<Message> decode_kind(std::size_t kind, ByteSpan body) {
  if constexpr (index < std::variant_size_v<Message>) {
    if (kind != index) return decode_kind<index + 1>(kind, body);
    if (auto value = replication::deserialize<std::variant_alternative_t<index, Message>>(body))
      return Message(std::move(*value));
  }
  return Failure(Errc::protocol_error, "an edge message of kind " + std::to_string(kind) + " with " +
                                           std::to_string(body.size()) + " bytes is malformed");
}

}  // namespace

ByteVector encode(const Message& message) {
  const auto kind = static_cast<std::uint8_t>(message.index());
  return std::visit([kind](const auto& body) { return replication::serialize(kind, body); }, message);
}

Result<Message> decode(ByteSpan bytes) {
  if (bytes.empty()) return Failure(Errc::protocol_error, "an edge message is empty");
  return decode_kind(std::to_integer<std::size_t>(bytes.front()), bytes.subspan(1));
}

Result<ByteVector> compress_state(std::string_view json) {
  ByteVector bytes(std::min(ZSTD_compressBound(json.size()), report_size_max));
  const std::size_t size = ZSTD_compress(bytes.data(), bytes.size(), json.data(), json.size(), ZSTD_CLEVEL_DEFAULT);
  if (json.size() > state_size_max || ZSTD_isError(size) != 0)
    return Failure(Errc::out_of_budget, "this host's state has " + to_string(Bytes(json.size())) +
                                            ", which is too large for an edge report; run fewer guests here");
  bytes.resize(size);
  return bytes;
}

Result<std::string> expand_state(ByteSpan compressed) {
  // The codes for an invalid frame and an unknown size are above the limit too.
  if (const auto size = ZSTD_getFrameContentSize(compressed.data(), compressed.size()); size <= state_size_max) {
    std::string json(size, '\0');
    if (ZSTD_decompress(json.data(), json.size(), compressed.data(), compressed.size()) == size) return json;
  }
  return Failure(Errc::protocol_error, "the report is damaged or too large");
}

}  // namespace dwcp::edge
