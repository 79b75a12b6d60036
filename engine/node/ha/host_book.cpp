#include "engine/node/ha/host_book.hpp"

#include <cstdio>

#include "engine/base/checksum.hpp"

namespace dwcp::node {
namespace {

constexpr std::uint8_t host_layout = 1, flag_takes = 1;

std::string key_of_host(std::size_t number) {
  char text[32];
  std::snprintf(text, sizeof text, "hosts/%04zu", number);
  return text;
}

}  // namespace

std::uint32_t checksum_of_rule(std::string_view text) { return static_cast<std::uint32_t>(hash64(as_bytes(text))); }

Result<ByteVector> write(const HostRecord& record) {
  FieldWriter writer;
  writer.put(host_layout).put(static_cast<std::uint8_t>(record.takes_guests ? flag_takes : 0));
  writer.put_text(record.host.text).put_text(record.place.site).put_text(record.place.rack);
  writer.put(static_cast<std::uint8_t>(record.place.has.size()));
  for (const std::string& one : record.place.has) writer.put_text(one);
  writer.put(static_cast<std::uint32_t>(record.processors)).put(static_cast<std::uint32_t>(record.vcpus));
  writer.put(record.memory.value).put(record.room.value).put(static_cast<std::uint16_t>(record.in_rules.size()));
  for (const auto& [rule, guests] : record.in_rules) writer.put(rule).put(guests);
  // Rounded up: others wait for it.
  writer.put(static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(record.watchdog).count()));
  if (writer.size() > acp::value_size_max || record.place.has.size() > 255)
    return Failure(Errc::bad_value,
                   "the record of host '" + record.host.text +
                       "' is too large for the registry; remove entries from 'place.has' in its configuration");
  return writer.take();
}

Result<HostRecord> parse_host(ByteSpan bytes) {
  const Failure unread(Errc::protocol_error, "a host record in the registry cannot be read");
  FieldReader reader(bytes);
  if (reader.get<std::uint8_t>() != host_layout) return unread;
  const auto flags = reader.get<std::uint8_t>();
  HostRecord record{.host = NodeId(std::string(reader.get_text())), .takes_guests = (flags & flag_takes) != 0};
  record.place.site = reader.get_text();
  record.place.rack = reader.get_text();
  for (auto count = reader.get<std::uint8_t>(); count > 0 && reader.ok(); --count)
    record.place.has.emplace_back(reader.get_text());
  record.processors = reader.get<std::uint32_t>();
  record.vcpus = reader.get<std::uint32_t>();
  record.memory = Bytes(reader.get<std::uint64_t>());
  record.room = Bytes(reader.get<std::uint64_t>());
  for (auto count = reader.get<std::uint16_t>(); count > 0 && reader.ok(); --count) {
    const auto rule = reader.get<std::uint32_t>();
    record.in_rules[rule] = reader.get<std::uint16_t>();
  }
  if (!reader.at_end()) record.watchdog = std::chrono::seconds(reader.get<std::uint32_t>());
  if (!reader.ok() || !reader.at_end() || record.host.text.empty()) return unread;
  return record;
}

void HostBook::read(const acp::Registry& known) {
  if (read_ == known.revision()) return;
  read_ = known.revision();
  hosts_.clear();
  places_.clear();
  for (used_ = 0; const acp::Setting* const found = known.setting(key_of_host(used_)); ++used_) {
    auto record = parse_host(found->value);
    if (!record) continue;  // what a newer version wrote stays its own
    const std::string name = record->host.text;
    places_[name] = {key_of_host(used_), found->version};
    hosts_[name] = std::move(*record);
  }
}

const HostRecord* HostBook::find(const NodeId& host) const {
  const auto found = hosts_.find(host.text);
  return found == hosts_.end() ? nullptr : &found->second;
}

Result<acp::Set> HostBook::keep(const HostRecord& record) const {
  auto value = write(record);
  if (!value) return value.error();
  if (const auto own = places_.find(record.host.text); own != places_.end())
    return acp::Set{own->second.key, std::move(*value), own->second.version};
  if (used_ >= hosts_max)
    return Failure(Errc::out_of_budget, "the registry is limited to " + std::to_string(hosts_max) + " host records");
  return acp::Set{key_of_host(used_), std::move(*value), Version(0)};
}

}  // namespace dwcp::node
