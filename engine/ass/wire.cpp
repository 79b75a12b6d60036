#include "engine/ass/wire.hpp"

#include <algorithm>

namespace dwcp::ass {
namespace {

Failure bad_message(const std::string& why) { return {Errc::protocol_error, "a datagram " + why}; }

template <class List>
std::uint8_t length_of(const List& list) {
  return static_cast<std::uint8_t>(list.size());
}

HostKey get_host(FieldReader& reader) { return HostKey(reader.get<std::uint64_t>()); }

bool get_sighting(FieldReader& reader, Sighting& s) {
  s.host = get_host(reader);
  s.stamp = get_stamp(reader);
  const auto state = reader.get<std::uint8_t>();
  s.state = static_cast<State>(state);
  if (s.state == State::dead) s.dead_for_s = reader.get<std::uint32_t>();
  return state <= static_cast<std::uint8_t>(State::dead);
}

bool get_item(FieldReader& reader, Item& item, std::uint8_t& index) {
  const auto number = reader.get<std::uint8_t>();
  item = static_cast<Item>(number);
  index = reader.get<std::uint8_t>();
  return number <= static_cast<std::uint8_t>(Item::section) &&
         (item == Item::section ? index < sections_max : index == 0);
}

bool get_piece(FieldReader& reader, Piece& p) {
  p.host = get_host(reader);
  p.stamp = get_stamp(reader);
  if (!get_item(reader, p.item, p.index)) return false;
  p.number = reader.get<std::uint8_t>();
  p.whole_size = reader.get<std::uint32_t>();
  const ByteSpan bytes = as_bytes(reader.get_text());
  const std::size_t begin = p.number * piece_size;
  if (p.whole_size > section_size_max || begin >= p.whole_size) return false;
  if (bytes.size() != std::min(piece_size, p.whole_size - begin)) return false;
  p.bytes = Slice::copy_of(bytes);
  return true;
}

}  // namespace

ByteVector write(const Message& message) {
  FieldWriter writer;
  writer.put(static_cast<std::uint8_t>(message.kind)).put(message.nonce).put(static_cast<std::uint64_t>(message.about));
  if (message.seen_at)
    put(writer, *message.seen_at);
  else
    writer.put(std::uint8_t{0});
  writer.put(length_of(message.sightings));
  for (const Sighting& s : message.sightings) {
    writer.put(static_cast<std::uint64_t>(s.host));
    put(writer, s.stamp);
    writer.put(static_cast<std::uint8_t>(s.state));
    if (s.state == State::dead) writer.put(s.dead_for_s);
  }
  writer.put(length_of(message.wants));
  for (const Want& w : message.wants) {
    writer.put(static_cast<std::uint64_t>(w.host));
    put(writer, w.stamp);
    writer.put(static_cast<std::uint8_t>(w.item)).put(w.index).put(w.missing);
  }
  writer.put(length_of(message.pieces));
  for (const Piece& p : message.pieces) {
    writer.put(static_cast<std::uint64_t>(p.host));
    put(writer, p.stamp);
    writer.put(static_cast<std::uint8_t>(p.item)).put(p.index).put(p.number).put(p.whole_size);
    writer.put_text(as_text(p.bytes.bytes()));
  }
  return writer.take();
}

Result<Message> parse_message(ByteSpan bytes) {
  FieldReader reader(bytes);
  Message message;
  const auto kind = reader.get<std::uint8_t>();
  if (kind > static_cast<std::uint8_t>(Kind::seen)) return bad_message("has an unknown type");
  message.kind = static_cast<Kind>(kind);
  message.nonce = reader.get<std::uint32_t>();
  message.about = get_host(reader);
  const bool seen_at = !reader.rest().empty() && reader.rest().front() != std::byte{0};
  message.seen_at = get_endpoint(reader);
  if (seen_at && !message.seen_at) return bad_message("has an unknown address family");

  message.sightings.resize(reader.get<std::uint8_t>());
  for (Sighting& s : message.sightings)
    if (!get_sighting(reader, s)) return bad_message("has an unknown host state");
  message.wants.resize(reader.get<std::uint8_t>());
  for (Want& w : message.wants) {
    w.host = get_host(reader);
    w.stamp = get_stamp(reader);
    if (!get_item(reader, w.item, w.index)) return bad_message("has an unknown request");
    w.missing = reader.get<std::uint64_t>();
  }
  message.pieces.resize(reader.get<std::uint8_t>());
  for (Piece& p : message.pieces)
    if (!get_piece(reader, p)) return bad_message("has an invalid fragment");
  if (!reader.ok() || !reader.at_end()) return bad_message("is truncated or has trailing bytes");
  return message;
}

}  // namespace dwcp::ass
