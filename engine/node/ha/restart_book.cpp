#include "engine/node/ha/restart_book.hpp"

#include <zstd.h>

#include <cstdio>

namespace dwcp::node {
namespace {

constexpr std::uint8_t record_layout = 1;
constexpr std::uint8_t flag_wanted = 1;
constexpr int pack_level = 19;  // a definition is small, and kept by every host

Failure bad_record(const std::string& why) {
  return {Errc::protocol_error, "a guest's restart record in the registry " + why};
}

constexpr std::string_view refusal_keys = "refusals/";

std::string key_of_place(std::size_t number) {
  char text[32];
  std::snprintf(text, sizeof text, "%04zu", number);
  return std::string(RestartBook::keys) + text;
}

std::string key_of_refusals(const std::string& place) {
  return std::string(refusal_keys) + place.substr(RestartBook::keys.size());
}

}  // namespace

Result<ByteVector> pack_definition(const VmId& vm, std::string_view definition) {
  if (definition.size() > definition_max.value)
    return Failure(Errc::bad_value, "the definition of guest '" + vm.text + "' has " +
                                        to_string(Bytes(definition.size())) + "; at most " + to_string(definition_max) +
                                        " are allowed");
  ByteVector packed(ZSTD_compressBound(definition.size()));
  const std::size_t size =
      ZSTD_compress(packed.data(), packed.size(), definition.data(), definition.size(), pack_level);
  if (ZSTD_isError(size)) return Failure(Errc::internal, std::string("zstd: ") + ZSTD_getErrorName(size));
  packed.resize(size);
  return packed;
}

Result<std::string> unpack_definition(ByteSpan packed) {
  const unsigned long long size = ZSTD_getFrameContentSize(packed.data(), packed.size());
  if (size == ZSTD_CONTENTSIZE_ERROR || size == ZSTD_CONTENTSIZE_UNKNOWN || size > definition_max.value)
    return bad_record("is not a valid compressed definition");
  std::string definition(size, '\0');
  const std::size_t got = ZSTD_decompress(definition.data(), definition.size(), packed.data(), packed.size());
  if (ZSTD_isError(got) || got != size) return bad_record("is damaged");
  return definition;
}

Result<ByteVector> write(const RestartRecord& record) {
  FieldWriter writer;
  writer.put(record_layout).put_text(record.guest).put_text(record.vm.text).put(record.memory.value);
  writer.put(static_cast<std::uint32_t>(record.vcpus)).put(record.epoch.value);
  writer.put(static_cast<std::uint8_t>(record.wanted ? flag_wanted : 0));
  writer.put(static_cast<std::uint32_t>(record.packed.size())).put_bytes(record.packed);
  if (writer.size() > acp::value_size_max)
    return Failure(Errc::bad_value,
                   "the definition of guest '" + record.vm.text + "' takes " + std::to_string(record.packed.size()) +
                       " bytes compressed, which exceeds the registry's limit by " +
                       std::to_string(writer.size() - acp::value_size_max) + "; remove devices or metadata");
  return writer.take();
}

Result<RestartRecord> parse_restart(ByteSpan bytes) {
  FieldReader reader(bytes);
  if (reader.get<std::uint8_t>() != record_layout) return bad_record("has a newer version");
  RestartRecord record;
  record.guest = reader.get_text();
  record.vm = VmId(std::string(reader.get_text()));
  record.memory = Bytes(reader.get<std::uint64_t>());
  record.vcpus = reader.get<std::uint32_t>();
  record.epoch = Epoch(reader.get<std::uint64_t>());
  const auto flags = reader.get<std::uint8_t>();
  record.wanted = flags & flag_wanted;
  const ByteSpan packed = reader.get_bytes(reader.get<std::uint32_t>());
  record.packed.assign(packed.begin(), packed.end());
  if (!reader.ok() || !reader.at_end() || record.guest.empty() || record.vm.text.empty() || flags > flag_wanted)
    return bad_record("cannot be read");
  return record;
}

void RestartBook::read(const acp::Registry& known) {
  if (read_ == known.revision()) return;
  read_ = known.revision();
  guests_.clear();
  places_.clear();
  free_.clear();
  used_ = 0;
  // Numbers are given one after the other.
  for (; const acp::Setting* const found = known.setting(key_of_place(used_)); ++used_) {
    const acp::Setting& setting = *found;
    const Place place{key_of_place(used_), setting.version};
    if (setting.value.empty()) {
      free_.push_back(place);
      continue;
    }
    auto record = parse_restart(setting.value);
    if (!record) continue;  // what a newer version wrote stays its own
    // Of two, which only a host that came back late can have made, the newer one counts; the other is free.
    const auto before = guests_.find(record->guest);
    if (before != guests_.end() && before->second.epoch >= record->epoch) {
      free_.push_back(place);
      continue;
    }
    if (before != guests_.end()) free_.push_back(places_.at(record->guest));
    places_[record->guest] = place;
    guests_[record->guest] = std::move(*record);
  }
  refusals_.clear();
  for (auto& [guest, place] : places_) {
    const acp::Setting* const found = known.setting(key_of_refusals(place.key));
    if (!found) continue;
    place.refusals_version = found->version;
    // What was said of the place's last guest says nothing of this one.
    if (auto said = parse_refusals(found->value); said && said->guest == guest) refusals_[guest] = std::move(*said);
  }
}

const Refusals* RestartBook::refusals(std::string_view guest) const {
  const auto found = refusals_.find(guest);
  return found == refusals_.end() ? nullptr : &found->second;
}

bool RestartBook::is_given_back(const acp::Guest& guest) const {
  const Refusals* said = refusals(guest.id);
  return said && said->given_back == guest.epoch;
}

Result<acp::Set> RestartBook::keep(const Refusals& refusals) const {
  const auto own = places_.find(refusals.guest);
  if (own == places_.end()) return Failure(Errc::not_found, "guest '" + refusals.guest + "' is not protected");
  auto value = write(refusals);
  if (!value) return value.error();
  return acp::Set{key_of_refusals(own->second.key), std::move(*value), own->second.refusals_version};
}

const RestartRecord* RestartBook::find(std::string_view guest) const {
  const auto found = guests_.find(guest);
  return found == guests_.end() ? nullptr : &found->second;
}

Result<acp::Set> RestartBook::keep(const RestartRecord& record) const {
  auto value = write(record);
  if (!value) return value.error();
  if (const auto own = places_.find(record.guest); own != places_.end())
    return acp::Set{own->second.key, std::move(*value), own->second.version};
  if (!free_.empty()) return acp::Set{free_.front().key, std::move(*value), free_.front().version};
  if (used_ >= guests_max)
    return Failure(Errc::out_of_budget, std::to_string(guests_max) + " guests are protected, which is the limit; " +
                                            "unprotect one with 'dwcp protect VM --off'");
  return acp::Set{key_of_place(used_), std::move(*value), Version(0)};
}

std::optional<acp::Set> RestartBook::drop(std::string_view guest) const {
  const auto own = places_.find(guest);
  if (own == places_.end()) return {};
  return acp::Set{own->second.key, {}, own->second.version};
}

}  // namespace dwcp::node
