// The registry as bytes: in cells, each with a key, and all of them one after the other.
//
//   guests/ID     layout u8, owner text, epoch u64, flags u8 (1: restart, 2: an intent follows), to text, epoch u64,
//                 came from text, highest u64, verdicts: begin u64, horizon u64, runs u8, each first u64, last u64
//   settings/KEY  layout u8, version u64, value
//   hosts/NAME    layout u8, dead u8
//   callers/NAME  layout u8, highest number u64, kept u16, each ruling + 16 verdict + 64 (a version u64 follows); 255:
//   none floor         layout u8, epoch u64, revision u64
//
//   snapshot      layout u8, revision u64, cells u32, each key text, changed u64, size u32, value
#include <algorithm>

#include "engine/acp/core/registry.hpp"

namespace dwcp::acp {
namespace {

constexpr std::uint8_t cell_layout = 1;
constexpr std::string_view guest_key = "guests/", setting_key = "settings/", host_key = "hosts/",
                           caller_key = "callers/", floor_key = "floor";
constexpr unsigned with_restart = 1, with_intent = 2;
constexpr unsigned verdict_shift = 4, with_version = 64, nothing_kept = 255;

Failure bad_cell(std::string_view key) {
  return {Errc::protocol_error,
          "the registry's entry \"" + std::string(key.substr(0, name_size_max)) + "\" has an invalid value"};
}

std::string key_of(std::string_view kind, std::string_view name) { return std::string(kind) + std::string(name); }

// The name behind `kind`; none: it is another kind of key.
std::optional<std::string> name_in(std::string_view key, std::string_view kind) {
  if (!key.starts_with(kind) || key.size() == kind.size() || key.size() > kind.size() + name_size_max) return {};
  return std::string(key.substr(kind.size()));
}

void put_epoch(FieldWriter& writer, Epoch epoch) { writer.put(epoch.value); }
Epoch get_epoch(FieldReader& reader) { return Epoch(reader.get<std::uint64_t>()); }

ByteVector write(const Guest& guest) {
  FieldWriter writer;
  writer.put(cell_layout).put_text(guest.owner.text).put(guest.epoch.value);
  writer.put(static_cast<std::uint8_t>((guest.restart ? with_restart : 0) | (guest.intent ? with_intent : 0)));
  if (guest.intent) writer.put_text(guest.intent->to.text).put(guest.intent->epoch.value);
  writer.put_text(guest.came_from.text);
  put_epoch(writer, guest.highest);
  put_epoch(writer, guest.verdicts.begin());
  put_epoch(writer, guest.verdicts.horizon());
  writer.put(static_cast<std::uint8_t>(guest.verdicts.runs().size()));
  for (const Verdicts::Run& run : guest.verdicts.runs()) put_epoch(writer, run.first), put_epoch(writer, run.last);
  return writer.take();
}

std::optional<Verdicts> get_verdicts(FieldReader& reader, Epoch highest) {
  const Epoch begin = get_epoch(reader), horizon = get_epoch(reader);
  std::vector<Verdicts::Run> runs(reader.get<std::uint8_t>());
  if (begin > horizon || runs.size() > Verdicts::runs_max) return {};
  Epoch before = horizon;
  for (Verdicts::Run& run : runs) {
    run.first = get_epoch(reader);
    run.last = get_epoch(reader);
    if (run.first <= before || run.last < run.first) return {};
    before = run.last;
  }
  if (before > highest) return {};
  return Verdicts(begin, horizon, std::move(runs));
}

std::optional<Guest> parse_guest(std::string id, FieldReader& reader) {
  Guest guest{std::move(id)};
  guest.owner.text = reader.get_text();
  guest.epoch = get_epoch(reader);
  const auto flags = reader.get<std::uint8_t>();
  guest.restart = flags & with_restart;
  if (flags & with_intent) {
    const NodeId to(std::string(reader.get_text()));
    guest.intent = Intent{to, get_epoch(reader)};
  }
  guest.came_from.text = reader.get_text();
  guest.highest = get_epoch(reader);
  auto verdicts = get_verdicts(reader, guest.highest);
  const bool names_fit = guest.owner.text.size() <= name_size_max && guest.came_from.text.size() <= name_size_max;
  if (!verdicts || !names_fit || flags > (with_restart | with_intent)) return {};
  if (guest.epoch > guest.highest) return {};
  if (const auto& intent = guest.intent) {
    const Epoch settled = verdicts->runs().empty() ? verdicts->horizon() : verdicts->runs().back().last;
    const bool is_next = intent->epoch > std::max(guest.epoch, settled) && intent->epoch <= guest.highest;
    if (!is_next || guest.owner.text.empty() || intent->to.text.empty() || intent->to.text.size() > name_size_max)
      return {};
  }
  guest.verdicts = std::move(*verdicts);
  return guest;
}

ByteVector write(const Answered& answered) {
  FieldWriter writer;
  writer.put(cell_layout).put(answered.highest()).put(static_cast<std::uint16_t>(answered.kept().size()));
  for (const auto& kept : answered.kept()) {
    if (!kept) {
      writer.put(static_cast<std::uint8_t>(nothing_kept));
      continue;
    }
    const unsigned verdict = kept->verdict ? static_cast<unsigned>(*kept->verdict) : 0;
    const unsigned head = static_cast<unsigned>(kept->ruling) | verdict << verdict_shift;
    writer.put(static_cast<std::uint8_t>(head | (kept->version > Version{} ? with_version : 0)));
    if (kept->version > Version{}) writer.put(kept->version.value);
  }
  return writer.take();
}

std::optional<Answered> parse_answered(FieldReader& reader) {
  const auto highest = reader.get<std::uint64_t>();
  std::deque<std::optional<Kept>> all(std::min<std::size_t>(reader.get<std::uint16_t>(), Answered::kept_max + 1));
  if (all.size() > Answered::kept_max || all.size() > highest || all.empty()) return {};
  for (auto& kept : all) {
    const unsigned head = reader.get<std::uint8_t>();
    if (head == nothing_kept) continue;
    const unsigned ruling = head % (1u << verdict_shift), verdict = (head % with_version) >> verdict_shift;
    if (head >= 2 * with_version || ruling > static_cast<unsigned>(Ruling::not_understood) || verdict > 2) return {};
    kept = Kept{static_cast<Ruling>(ruling)};
    if (verdict > 0) kept->verdict = static_cast<Verdict>(verdict);
    if (head & with_version) kept->version = Version(reader.get<std::uint64_t>());
    if ((head & with_version) && kept->version == Version{}) return {};
  }
  if (!all.back()) return {};
  return Answered(highest, std::move(all));
}

template <class Map>
void add_keys(std::vector<std::string>& keys, std::string_view kind, const Map& map) {
  for (const auto& [name, value] : map) keys.push_back(key_of(kind, name));
}

}  // namespace

std::vector<std::string> Registry::cells_of(const Command& command) const {
  std::vector<std::string> keys{key_of(caller_key, command.identity.caller)};
  const auto add_host = [&](const NodeId& host) {
    if (!host.text.empty()) keys.push_back(key_of(host_key, host.text));
  };
  if (const std::string_view id = guest_of(command.order); !id.empty()) {
    keys.push_back(key_of(guest_key, id));
    const Guest* known = guest(id);
    if (!known) keys.emplace_back(floor_key);
    if (known) add_host(known->owner);
    if (known && known->intent) add_host(known->intent->to);
  }
  std::visit(
      [&](const auto& order) {
        if constexpr (requires { order.host; }) add_host(order.host);
        if constexpr (requires { order.from; }) add_host(order.from), add_host(order.to);
        if constexpr (requires { order.key; }) keys.push_back(key_of(setting_key, order.key));
      },
      command.order);
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

std::vector<std::string> Registry::cells() const {
  std::vector<std::string> keys;
  add_keys(keys, caller_key, callers_);
  keys.emplace_back(floor_key);
  add_keys(keys, guest_key, guests_);
  add_keys(keys, host_key, hosts_);
  add_keys(keys, setting_key, settings_);
  return keys;
}

std::optional<ByteVector> Registry::cell(std::string_view key) const {
  FieldWriter writer;
  writer.put(cell_layout);
  if (key == floor_key) return writer.put(floor_.value).put(gone_up_to_.value).take();
  const auto find_in = [&](std::string_view kind, const auto& map) {
    return key.starts_with(kind) ? map.find(key.substr(kind.size())) : map.end();
  };
  if (const auto guest = find_in(guest_key, guests_); guest != guests_.end()) return write(guest->second);
  if (const auto caller = find_in(caller_key, callers_); caller != callers_.end())
    return write(caller->second.answered);
  if (const auto host = find_in(host_key, hosts_); host != hosts_.end())
    return writer.put(static_cast<std::uint8_t>(host->second.dead)).take();
  if (const auto setting = find_in(setting_key, settings_); setting != settings_.end())
    return writer.put(setting->second.version.value).put_bytes(setting->second.value).take();
  return {};
}

Result<void> Registry::put_guest(std::string id, std::optional<ByteSpan> value, Revision at) {
  const auto known = guests_.find(id);
  if (known != guests_.end()) gone_.erase({known->second.changed, id});
  if (!value) {
    guests_.erase(id);
    return {};
  }
  FieldReader reader(*value);
  reader.get<std::uint8_t>();
  auto guest = parse_guest(id, reader);
  if (!guest || !reader.ok() || !reader.at_end()) return bad_cell(key_of(guest_key, id));
  guest->changed = at;
  if (guest->owner.text.empty()) gone_.emplace(at, id);
  guests_[id] = std::move(*guest);
  return {};
}

Result<void> Registry::put_cell(std::string_view key, std::optional<ByteSpan> value, Revision at) {
  FieldReader reader(value.value_or(ByteSpan{}));
  if (value && reader.get<std::uint8_t>() != cell_layout) return bad_cell(key);
  revision_ = std::max(revision_, at);
  if (auto id = name_in(key, guest_key)) return put_guest(std::move(*id), value, at);
  bool fine = true;
  if (key == floor_key) {
    floor_ = get_epoch(reader);
    gone_up_to_ = Revision(reader.get<std::uint64_t>());
  } else if (const auto caller = name_in(key, caller_key)) {
    auto answered = value ? parse_answered(reader) : std::nullopt;
    fine = !value || answered;
    if (answered)
      callers_[*caller] = {std::move(*answered), at};
    else
      callers_.erase(*caller);
  } else if (const auto host = name_in(key, host_key)) {
    const auto dead = reader.get<std::uint8_t>();
    fine = dead <= 1;
    if (value)
      hosts_[*host] = {dead == 1, at};
    else
      hosts_.erase(*host);
  } else if (const auto setting = name_in(key, setting_key)) {
    const Version version(reader.get<std::uint64_t>());
    const ByteSpan rest = reader.get_bytes(reader.rest().size());
    fine = rest.size() <= value_size_max && (!value || version > Version{});
    if (value)
      settings_[*setting] = {ByteVector(rest.begin(), rest.end()), version};
    else
      settings_.erase(*setting);
  } else {
    return bad_cell(key);
  }
  if (!fine || (value && (!reader.ok() || !reader.at_end()))) return bad_cell(key);
  return {};
}

std::vector<std::string> Registry::surplus(std::size_t most) const {
  std::vector<std::string> keys;
  auto gone = gone_.begin();
  for (std::size_t left = gone_.size(); left > gone_max && keys.size() < most; --left, ++gone)
    keys.push_back(key_of(guest_key, gone->second));
  if (callers_.size() <= callers_max) return keys;
  std::vector<std::pair<Revision, std::string>> by_use;
  for (const auto& [name, caller] : callers_) by_use.emplace_back(caller.used, name);
  std::sort(by_use.begin(), by_use.end());
  by_use.resize(std::min(callers_.size() - callers_max, most - keys.size()));
  for (const auto& [used, name] : by_use) keys.push_back(key_of(caller_key, name));
  return keys;
}

void Registry::drop(std::string_view key) {
  if (const auto caller = name_in(key, caller_key)) callers_.erase(*caller);
  const auto id = name_in(key, guest_key);
  const auto guest = id ? guests_.find(*id) : guests_.end();
  if (guest != guests_.end() && guest->second.owner.text.empty()) drop_guest(guest);
}

Revision Registry::written(std::string_view key) const {
  if (const auto id = name_in(key, guest_key)) return guests_.find(*id)->second.changed;
  if (const auto caller = name_in(key, caller_key)) return callers_.find(*caller)->second.used;
  if (const auto host = name_in(key, host_key)) return hosts_.find(*host)->second.changed;
  return {};
}

ByteVector Registry::encode() const {
  const std::size_t count = callers_.size() + 1 + guests_.size() + hosts_.size() + settings_.size();
  FieldWriter writer;
  writer.put(cell_layout).put(revision_.value).put(static_cast<std::uint32_t>(count));
  const auto put = [&](const std::string& key, Revision at, const ByteVector& value) {
    writer.put_text(key).put(at.value).put(static_cast<std::uint32_t>(value.size())).put_bytes(value);
  };
  const auto look_up = [&](const std::string& key) { put(key, written(key), *cell(key)); };
  // In the order of cells(). Callers and guests are nearly all of them, and are not looked up again.
  for (const auto& [name, caller] : callers_) put(key_of(caller_key, name), caller.used, write(caller.answered));
  look_up(std::string(floor_key));
  for (const auto& [id, guest] : guests_) put(key_of(guest_key, id), guest.changed, write(guest));
  for (const auto& [name, host] : hosts_) look_up(key_of(host_key, name));
  for (const auto& [name, setting] : settings_) look_up(key_of(setting_key, name));
  return writer.take();
}

Result<Registry> Registry::decode(ByteSpan bytes) {
  const auto bad = [](const std::string& why) { return Failure(Errc::protocol_error, "a registry snapshot " + why); };
  FieldReader reader(bytes);
  if (reader.get<std::uint8_t>() != cell_layout) return bad("has an unsupported format version");
  const Revision revision(reader.get<std::uint64_t>());
  Registry registry;
  std::string before;
  bool has_floor = false;
  for (auto left = reader.get<std::uint32_t>(); left > 0 && reader.ok(); --left) {
    const std::string key(reader.get_text());
    const Revision changed(reader.get<std::uint64_t>());
    const ByteSpan value = reader.get_bytes(reader.get<std::uint32_t>());
    if (!reader.ok()) break;
    if (key <= before || changed > revision) return bad("is inconsistent at \"" + key.substr(0, name_size_max) + '"');
    if (const auto put = registry.put_cell(key, value, changed); put.has_error()) return put.error();
    if (registry.written(key) != changed) return bad("has an unexpected modification revision");
    has_floor = has_floor || key == floor_key;
    before = key;
  }
  if (!reader.ok() || !reader.at_end()) return bad("is truncated or has trailing bytes");
  if (!has_floor) return bad("lacks the epochs of forgotten guests");
  registry.revision_ = revision;
  return registry;
}

}  // namespace dwcp::acp
