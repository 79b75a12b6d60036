#include "hypervisor/libvirt/difference/frames.hpp"

#include "engine/base/error.hpp"

namespace dwcp::libvirt::difference {
namespace {

enum class FrameKind : std::uint8_t { literal = 1, offer, answer, fill, open, choice, lookup };
constexpr std::size_t frame_body_max = piece_max + sizeof(Fill::id) + cache::piece_blocks / 8;

struct FrameWriter {
  void finish(FrameKind kind, ByteSpan contents = {}) {
    out.put(kind).put(static_cast<std::uint32_t>(fields.size() + contents.size()));
    out.put_bytes(fields.take()).put_bytes(contents);
  }
  void operator()(const Literal& literal) { finish(FrameKind::literal, literal.bytes.bytes()); }
  void operator()(const Open& open) {
    fields.put_text(open.disk);
    finish(FrameKind::open);
  }
  void operator()(const Choice& choice) {
    fields.put(choice.method);
    finish(FrameKind::choice);
  }
  void operator()(const Offer& offer) {
    fields.put(offer.id).put(offer.offset).put(offer.size).put(offer.key);
    finish(FrameKind::offer, std::as_bytes(std::span(offer.tags)));
  }
  void operator()(const Lookup& lookup) {
    cache::put_query(fields.put(lookup.id), lookup.query);
    finish(FrameKind::lookup);
  }
  void operator()(const Answer& answer) {
    cache::put_reply(fields.put(answer.id), answer.reply);
    finish(FrameKind::answer);
  }
  void operator()(const Fill& fill) {
    cache::put_mask(fields.put(fill.id), fill.blocks);
    finish(FrameKind::fill, fill.bytes.bytes());
  }
  FieldWriter& out;
  FieldWriter fields = {};
};

Offer parse_offer(FieldReader& in) {
  Offer offer{in.get<std::uint64_t>(), in.get<std::uint64_t>(), in.get<std::uint32_t>(), in.get<security::GmacKey>()};
  if (offer.size == 0 || offer.size > piece_max)
    protocol_violation("a malformed offer of " + std::to_string(offer.size) + " bytes");
  offer.tags.resize(block_count(offer.size));
  for (security::GmacTag& tag : offer.tags) tag = in.get<security::GmacTag>();
  return offer;
}

Choice parse_choice(FieldReader& in) {
  const Choice choice{in.get<Method>()};
  if (choice.method > Method::cache) protocol_violation("an unknown method");
  return choice;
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
      return Answer{in.get<std::uint64_t>(), cache::get_reply(in)};
    case FrameKind::fill:
      return Fill{in.get<std::uint64_t>(), cache::get_mask(in), in.at_end() ? Slice() : parse_contents(in)};
    case FrameKind::open:
      return Open{std::string(in.get_text())};
    case FrameKind::choice:
      return parse_choice(in);
    case FrameKind::lookup:
      return Lookup{in.get<std::uint64_t>(), cache::get_query(in)};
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
