#include "tests/simulation/migration/ownership/words.hpp"

#include <algorithm>
#include <sstream>

namespace dwcp::migration::test {
namespace {

using Names = std::vector<std::string>;
const Names state_names{"absent", "running", "paused"};
const Names role_names{"", "source", "destination"};
const Names step_names{"",           "intent", "prepared", "committed", "owned",  "aborted", "refused",
                       "taken_back", "done",   "rejected", "serving",   "asking", "asked"};
const Names movement_names{"", "pre-copy", "post-copy", "carried"};

template <class Enum>
Enum named(const Names& names, const std::string& name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) throw Error(Errc::bad_value, "the script says '" + name + "', which names nothing");
  return static_cast<Enum>(found - names.begin());
}

template <class Enum>
const std::string& name_in(const Names& names, Enum value) {
  return names.at(static_cast<std::size_t>(value));
}

std::string of_epoch(Epoch epoch) { return " epoch=" + std::to_string(epoch.value); }
std::string flag(bool set, const char* name) { return set ? std::string(" ") + name : ""; }
std::string unless(const std::string& usual, const char* key, const std::string& value) {
  return value == usual ? "" : std::string(" ") + key + "=" + value;
}

Offer offer_of(const Command& command) {
  Offer offer;
  offer.vm = command.vm();
  offer.epoch = command.epoch();
  offer.source = NodeId("b");
  offer.guest.guest.memory = command.size("memory", MiB(4));
  offer.guest.guest.uuid = command.text("uuid", "u");
  offer.guest.options.movement = command.movement();
  offer.guest.options.recover = command.has("recover");
  offer.delta_cache = command.size("delta_cache", MiB(1));
  offer.match_window = command.size("match_window", MiB(2));
  offer.version = static_cast<std::uint16_t>(command.number("version", 5));
  return offer;
}

}  // namespace

Command::Command(const std::string& line) {
  std::istringstream in(line);
  for (std::string one; in >> one;)
    if (const std::size_t at = one.find('='); at != std::string::npos)
      settings_[one.substr(0, at)] = one.substr(at + 1);
    else
      words_.push_back(one);
}

bool Command::has(const std::string& flag) const { return std::ranges::count(words_, flag) > 0; }

std::string Command::text(const std::string& key, const std::string& otherwise) const {
  return settings_.contains(key) ? settings_.at(key) : otherwise;
}

unsigned Command::number(const std::string& key, unsigned otherwise) const {
  return settings_.contains(key) ? static_cast<unsigned>(std::stoul(settings_.at(key))) : otherwise;
}

Duration Command::time(const std::string& key, Duration otherwise) const {
  return settings_.contains(key) ? parse_duration(settings_.at(key)).value() : otherwise;
}

Bytes Command::size(const std::string& key, Bytes otherwise) const {
  return settings_.contains(key) ? parse_bytes(settings_.at(key)).value() : otherwise;
}

Movement Command::movement() const { return named<Movement>(movement_names, text("by", "carried")); }

GuestInfo Command::guest() const {
  return {named<GuestState>(state_names, word(1)), MiB(4), 2, text("uuid", "u"), has("owes_pages")};
}

Entry Command::entry() const {
  return {vm(),
          epoch(),
          named<Role>(role_names, word(1)),
          named<Step>(step_names, word(2)),
          {},
          NodeId(text("partner", "b")),
          text("uuid", "u"),
          has("cluster"),
          has("whole")};
}

ByteVector Command::message() const {
  const std::string kind = word(1);
  if (kind == "nothing") return {};
  if (kind == "byte") return {static_cast<std::byte>(std::stoi(word(2)))};
  const std::vector<Message> all{offer_of(*this),
                                 Accept{{}, text("agreed", "")},
                                 Refuse{202, "no room"},
                                 Missing{},
                                 StreamEnd{},
                                 Prepared{epoch()},
                                 Commit{vm(), epoch()},
                                 Running{epoch()},
                                 CannotRun{epoch(), "it is gone"},
                                 Abort{vm(), epoch()},
                                 Aborted{epoch()},
                                 Asking{vm(), epoch()}};
  for (const Message& one : all)
    if (name_of(one) == kind) return encode(one);
  throw Error(Errc::bad_value, "the script says '" + kind + "', which is no message");
}

Errc error_named(const std::string& wanted) {
#define DWCP_ERROR(name, number, text) \
  if (wanted == #name) return Errc::name;
#include "engine/base/error_table.def"
#undef DWCP_ERROR
  throw Error(Errc::bad_value, "the script says '" + wanted + "', which is no error");
}

std::string tenths(Duration time) {
  const auto count = time / std::chrono::milliseconds(100);
  return std::to_string(count / 10) + (count % 10 == 0 ? "" : "." + std::to_string(count % 10)) + "s";
}

std::string words_of(GuestState state) { return name_in(state_names, state); }

std::string words_of(Verdict verdict) { return verdict == Verdict::handed_over ? "handed_over" : "called_off"; }

std::string words_of(const Entry& entry) {
  return name_in(role_names, entry.role) + " " + name_in(step_names, entry.step) + unless("web", "vm", entry.vm.text) +
         of_epoch(entry.epoch) + unless("b", "partner", entry.partner.text) + unless("u", "uuid", entry.uuid) +
         flag(entry.by_cluster, "cluster") + flag(entry.whole, "whole");
}

std::string words_of(const Move& move) {
  return move.guest + unless("web", "vm", move.vm.text) + of_epoch(move.epoch) + " " + move.from.text + ">" +
         move.to.text;
}

std::string words_of(const MoveOptions& options) {
  const auto downtime = std::chrono::round<std::chrono::milliseconds>(options.downtime).count();
  return "by=" + name_in(movement_names, options.movement) + flag(options.recover, "recover") +
         flag(options.copy_disks, "copy_disks") + flag(options.disks.overwrite, "overwrite") +
         unless("0", "throttle", std::to_string(options.throttle_max)) + unless("", "agreed", options.agreed) +
         unless("0ms", "downtime", std::to_string(downtime) + "ms");
}

std::string words_of(const Message& message) {
  std::string words(name_of(message));
  std::visit(
      [&](const auto& one) {
        if constexpr (requires { one.vm; }) words += unless("web", "vm", one.vm.text);
        if constexpr (requires { one.epoch; }) words += of_epoch(one.epoch);
        if constexpr (requires { one.code; }) words += " " + std::to_string(one.code);
        if constexpr (requires { one.reason; }) words += " '" + one.reason + "'";
        if constexpr (requires { one.agreed; }) words += unless("", "agreed", one.agreed);
      },
      message);
  if (const auto* offer = std::get_if<Offer>(&message))
    words += " version=" + std::to_string(offer->version) + unless("a", "source", offer->source.text) +
             unless("u", "uuid", offer->guest.guest.uuid) + " " + words_of(offer->guest.options) + ", caches " +
             to_string(offer->delta_cache) + " and " + to_string(offer->match_window);
  return words;
}

std::string words_of(const Report& report) {
  static const Names outcomes{"completed", "rolled_back", "undecided", "guest_ended"};
  return name_in(outcomes, report.outcome) + unless("web", "vm", report.vm.text) +
         " by=" + std::string(name_of(report.movement)) + " total=" + tenths(report.total_time) +
         unless("0s", "downtime", tenths(report.downtime)) + unless("0s", "deciding", tenths(report.deciding)) +
         unless("4 MiB", "memory", to_string(report.memory));
}

std::string words_of(const HandOver& hand_over) {
  return hand_over.vm.text + of_epoch(hand_over.epoch) + (hand_over.outgoing ? " outgoing" : " incoming") +
         flag(hand_over.decided, "decided") + (hand_over.peer.empty() ? "" : " to " + to_string(hand_over.peer[0])) +
         unless("0s", "majority_awaited", tenths(hand_over.majority_awaited));
}

std::string words_of(const platform::Record& record) {
  std::string line(record.name);
  for (const platform::Field& field : record.fields) {
    const std::string key(field.key);
    if (const auto* text = std::get_if<std::string>(&field.value))
      line += key == "vm" ? unless("web", "vm", *text) : " " + key + "='" + *text + "'";
    else if (const auto* set = std::get_if<bool>(&field.value))
      line += " " + key + (*set ? "=yes" : "=no");
    else if (const auto* count = std::get_if<std::uint64_t>(&field.value))
      line += key == "bytes_wire" ? "" : " " + key + "=" + std::to_string(*count);
    else if (const auto* number = std::get_if<std::int64_t>(&field.value))
      line += key.ends_with("_ns") ? " " + key.substr(0, key.size() - 3) + "=" + tenths(Duration(*number))
                                   : " " + key + "=" + std::to_string(*number);
  }
  return line;
}

std::string words_of_failure() {
  try {
    throw;
  } catch (const Error& error) {
    return Failure(error.code(), error.detail()).message();
  } catch (const boost::system::system_error& error) {
    return error.code().message();
  }
}

}  // namespace dwcp::migration::test
