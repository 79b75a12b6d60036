#include "hypervisor/libvirt/difference/frames.hpp"

#include "engine/base/error.hpp"

namespace dwcp::libvirt::difference {
namespace {

enum class FrameKind : std::uint8_t { literal = 1, offer = 2, answer = 3, fill = 4 };
constexpr std::size_t frame_body_max = piece_max + sizeof(Fill::id), export_name_max = 4096;

struct FrameWriter {
  FieldWriter& header(FrameKind kind, std::size_t size) const {
    return out.put(static_cast<std::uint8_t>(kind)).put(static_cast<std::uint32_t>(size));
  }
  void operator()(const Literal& literal) const {
    header(FrameKind::literal, literal.bytes.size()).put_bytes(literal.bytes.bytes());
  }
  void operator()(const Offer& offer) const {
    FieldWriter fields;
    fields.put(offer.id).put_text(offer.disk).put(offer.offset).put(offer.size);
    for (const Digest& digest : offer.digests) fields.put_bytes(digest);
    const ByteVector body = fields.take();
    header(FrameKind::offer, body.size()).put_bytes(body);
  }
  void operator()(const Answer& answer) const {
    header(FrameKind::answer, sizeof answer.id + sizeof answer.missing + 1);
    out.put(answer.id).put(answer.missing).put(answer.declines);
  }
  void operator()(const Fill& fill) const {
    header(FrameKind::fill, sizeof fill.id + fill.bytes.size()).put(fill.id).put_bytes(fill.bytes.bytes());
  }
  FieldWriter& out;
};

Offer parse_offer(FieldReader& in) {
  Offer offer{in.get<std::uint64_t>(), std::string(in.get_text()), in.get<std::uint64_t>(), in.get<std::uint32_t>()};
  if (offer.size == 0 || offer.size > piece_max || offer.disk.size() > export_name_max)
    protocol_violation("a malformed offer of " + std::to_string(offer.size) + " bytes");
  offer.digests.resize(block_count(offer.size));
  for (Digest& digest : offer.digests) std::ranges::copy(in.get_bytes(digest.size()), digest.begin());
  return offer;
}

Slice parse_contents(FieldReader& in) {
  const std::size_t size = in.rest().size();
  if (size == 0 || size > piece_max) protocol_violation("contents of " + std::to_string(size) + " bytes");
  return Slice::copy_of(in.get_bytes(size));
}

Frame parse_body(std::uint8_t kind, FieldReader& in) {
  switch (static_cast<FrameKind>(kind)) {
    case FrameKind::literal:
      return Literal{parse_contents(in)};
    case FrameKind::offer:
      return parse_offer(in);
    case FrameKind::answer:
      return Answer{in.get<std::uint64_t>(), in.get<BlockSet>(), in.get<std::uint8_t>() != 0};
    case FrameKind::fill:
      return Fill{in.get<std::uint64_t>(), parse_contents(in)};
  }
  protocol_violation("a frame of unknown kind " + std::to_string(kind));
}

}  // namespace

void protocol_violation(const std::string& what) {
  throw Error(Errc::protocol_error, "while comparing a disk, the peer sent " + what);
}

void append_frame(FieldWriter& out, const Frame& frame) { std::visit(FrameWriter{out}, frame); }

void FrameReader::feed(ByteSpan bytes) {
  buffer_.erase(buffer_.begin(), buffer_.begin() + static_cast<std::ptrdiff_t>(read_));
  read_ = 0;
  buffer_.insert(buffer_.end(), bytes.begin(), bytes.end());
}

std::optional<Frame> FrameReader::next() {
  FieldReader in(ByteSpan(buffer_).subspan(read_));
  const auto kind = in.get<std::uint8_t>();
  const auto size = in.get<std::uint32_t>();
  if (size > frame_body_max) protocol_violation("a frame of " + std::to_string(size) + " bytes");
  if (!in.ok() || in.rest().size() < size) return std::nullopt;
  FieldReader body(in.get_bytes(size));
  read_ = buffer_.size() - in.rest().size();
  Frame frame = parse_body(kind, body);
  if (!body.ok() || !body.at_end()) protocol_violation("a frame with the wrong length " + std::to_string(size));
  return frame;
}

}  // namespace dwcp::libvirt::difference
