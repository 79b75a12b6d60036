#include "engine/ass/record.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"

namespace dwcp::ass {
namespace {

constexpr std::size_t host_name_max = 255;
enum class Family : std::uint8_t { none, v4 = 4, v6 = 6 };

Failure bad_record(const std::string& why) { return {Errc::protocol_error, "a host's record " + why}; }

template <class Address>
platform::Endpoint read_address(FieldReader& reader) {
  typename Address::bytes_type bytes{};
  const ByteSpan from = reader.get_bytes(bytes.size());
  std::transform(from.begin(), from.end(), bytes.begin(), [](std::byte b) { return std::to_integer<std::uint8_t>(b); });
  return {Address(bytes), reader.get<std::uint16_t>()};
}

}  // namespace

HostKey key_of(std::string_view host) { return HostKey(hash64(as_bytes(host))); }

void put(FieldWriter& writer, const Stamp& stamp) { writer.put(stamp.life).put(stamp.count); }

Stamp get_stamp(FieldReader& reader) {
  const auto life = reader.get<std::uint32_t>(), count = reader.get<std::uint32_t>();
  return {life, count};
}

void put(FieldWriter& writer, const platform::Endpoint& endpoint) {
  const auto put_address = [&](Family family, const auto& bytes) {
    writer.put(static_cast<std::uint8_t>(family)).put_bytes(std::as_bytes(std::span(bytes))).put(endpoint.port);
  };
  if (endpoint.address.is_v4())
    put_address(Family::v4, endpoint.address.to_v4().to_bytes());
  else
    put_address(Family::v6, endpoint.address.to_v6().to_bytes());
}

std::optional<platform::Endpoint> get_endpoint(FieldReader& reader) {
  switch (static_cast<Family>(reader.get<std::uint8_t>())) {
    case Family::v4:
      return read_address<boost::asio::ip::address_v4>(reader);
    case Family::v6:
      return read_address<boost::asio::ip::address_v6>(reader);
    case Family::none:
      break;
  }
  return std::nullopt;
}

ByteVector write(const Record& record) {
  FieldWriter writer;
  writer.put_text(record.host);
  put(writer, record.stamp);
  writer.put(static_cast<std::uint8_t>(record.left)).put(static_cast<std::uint8_t>(record.endpoints.size()));
  for (const auto& endpoint : record.endpoints) put(writer, endpoint);
  writer.put(static_cast<std::uint8_t>(record.sections.size()));
  for (const SectionTitle& section : record.sections)
    writer.put_text(section.name).put(section.changed).put(section.size).put_bytes(section.content);
  return writer.take();
}

Result<Record> parse_record(ByteSpan bytes) {
  FieldReader reader(bytes);
  Record record;
  record.host = reader.get_text();
  record.stamp = get_stamp(reader);
  const auto left = reader.get<std::uint8_t>();
  record.left = left == 1;
  const std::size_t endpoints = reader.get<std::uint8_t>();
  if (!reader.ok() || record.host.empty() || record.host.size() > host_name_max || left > 1)
    return bad_record("has no name, or an invalid header");
  if (endpoints > Record::endpoints_max) return bad_record("has too many endpoints");
  for (std::size_t i = 0; i < endpoints; ++i) {
    const auto endpoint = get_endpoint(reader);
    if (!endpoint) return bad_record("has an unknown address family");
    record.endpoints.push_back(*endpoint);
  }
  const std::size_t sections = reader.get<std::uint8_t>();
  if (sections > sections_max) return bad_record("has too many sections");
  for (std::size_t i = 0; i < sections; ++i) {
    SectionTitle title;
    title.name = reader.get_text();
    title.changed = reader.get<std::uint32_t>();
    title.size = reader.get<std::uint32_t>();
    const ByteSpan content = reader.get_bytes(title.content.size());
    std::copy(content.begin(), content.end(), title.content.begin());
    const bool in_order = i == 0 || record.sections.back().name < title.name;
    if (title.name.empty() || title.name.size() > section_name_max || !in_order)
      return bad_record("has a section with an invalid name");
    if (title.size > section_size_max || title.changed > record.stamp.count)
      return bad_record("has an invalid section");
    record.sections.push_back(std::move(title));
  }
  if (!reader.ok() || !reader.at_end()) return bad_record("is truncated or has trailing bytes");
  return record;
}

}  // namespace dwcp::ass
