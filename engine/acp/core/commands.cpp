#include "engine/acp/core/commands.hpp"

#include <tuple>

namespace dwcp::acp {
namespace {

constexpr std::uint8_t layout_now = 1;

template <class T, class Wanted>
concept Either = std::is_same_v<std::remove_const_t<T>, Wanted>;

// The members of each order as they are written.
auto members(Either<Claim> auto& o) { return std::tie(o.guest, o.host, o.epoch); }
auto members(Either<Intend> auto& o) { return std::tie(o.guest, o.from, o.to, o.epoch); }
auto members(Either<Settle> auto& o) { return std::tie(o.guest, o.epoch, o.host, o.side, o.wanted); }
auto members(Either<Forget> auto& o) { return std::tie(o.guest, o.host); }
auto members(Either<Protect> auto& o) { return std::tie(o.guest, o.restart); }
auto members(Either<Bury> auto& o) { return std::tie(o.host); }
auto members(Either<Revive> auto& o) { return std::tie(o.host); }
auto members(Either<TakeOver> auto& o) { return std::tie(o.guest, o.from, o.to, o.epoch); }
auto members(Either<Return> auto& o) { return std::tie(o.guest, o.epoch, o.from, o.to); }
auto members(Either<Set> auto& o) { return std::tie(o.key, o.value, o.version); }

void put(FieldWriter& writer, const std::string& text) { writer.put_text(text); }
void put(FieldWriter& writer, const NodeId& host) { writer.put_text(host.text); }
void put(FieldWriter& writer, const ByteVector& value) { writer.put_text(as_text(value)); }
void put(FieldWriter& writer, bool truth) { writer.put(static_cast<std::uint8_t>(truth)); }
template <class Tag>
void put(FieldWriter& writer, Quantity<Tag> quantity) {
  writer.put(quantity.value);
}
template <class T>
requires std::is_enum_v<T>
void put(FieldWriter& writer, T value) { writer.put(static_cast<std::uint8_t>(value)); }

// Each says whether there can be such a value.
bool get(FieldReader& reader, std::string& text) {
  text = reader.get_text();
  return true;
}
bool get(FieldReader& reader, NodeId& host) { return get(reader, host.text); }
bool get(FieldReader& reader, ByteVector& value) {
  const ByteSpan bytes = as_bytes(reader.get_text());
  value.assign(bytes.begin(), bytes.end());
  return true;
}
template <class Tag>
bool get(FieldReader& reader, Quantity<Tag>& quantity) {
  quantity.value = reader.get<std::uint64_t>();
  return true;
}
bool get_below(FieldReader& reader, std::uint8_t first, std::uint8_t last, auto& value) {
  const auto number = reader.get<std::uint8_t>();
  value = static_cast<std::remove_reference_t<decltype(value)>>(number);
  return first <= number && number <= last;
}
bool get(FieldReader& reader, bool& truth) { return get_below(reader, 0, 1, truth); }
bool get(FieldReader& reader, Side& side) { return get_below(reader, 0, 1, side); }
bool get(FieldReader& reader, Verdict& verdict) { return get_below(reader, 1, 2, verdict); }

template <std::size_t kind = 0>
bool get_order(FieldReader& reader, std::size_t wanted, Order& order) {
  if constexpr (kind < std::variant_size_v<Order>) {
    if (wanted != kind) return get_order<kind + 1>(reader, wanted, order);
    auto& chosen = order.emplace<kind>();
    return std::apply([&](auto&... member) { return (get(reader, member) && ...); }, members(chosen));
  }
  return false;
}

Failure bad_command(const std::string& why) { return {Errc::protocol_error, "a registry command " + why}; }

}  // namespace

ByteVector write(const Command& command) {
  FieldWriter writer;
  writer.put(layout_now).put_text(command.identity.caller).put(command.identity.number);
  writer.put(static_cast<std::uint8_t>(command.order.index()));
  std::visit([&](const auto& order) { std::apply([&](const auto&... m) { (put(writer, m), ...); }, members(order)); },
             command.order);
  return writer.take();
}

Result<Command> parse_command(ByteSpan bytes) {
  FieldReader reader(bytes);
  if (reader.get<std::uint8_t>() != layout_now) return bad_command("has an unsupported format version");
  Command command;
  command.identity.caller = reader.get_text();
  command.identity.number = reader.get<std::uint64_t>();
  if (!get_order(reader, reader.get<std::uint8_t>(), command.order)) return bad_command("has an unknown type");
  if (!reader.ok() || !reader.at_end()) return bad_command("is truncated or has trailing bytes");
  if (const auto fine = check(command); fine.has_error()) return fine.error();
  return command;
}

ByteVector write(const Answer& answer) {
  FieldWriter writer;
  writer.put(layout_now);
  put(writer, answer.ruling);
  writer.put(static_cast<std::uint8_t>(answer.verdict ? *answer.verdict : Verdict{}));
  put(writer, answer.owner);
  put(writer, answer.epoch);
  put(writer, answer.highest);
  put(writer, answer.version);
  return writer.take();
}

Result<Answer> parse_answer(ByteSpan bytes) {
  FieldReader reader(bytes);
  const auto bad = [](const std::string& why) {
    return Failure(Errc::protocol_error, "the registry's response " + why);
  };
  if (reader.get<std::uint8_t>() != layout_now) return bad("has an unsupported format version");
  Answer answer;
  if (!get_below(reader, 0, static_cast<std::uint8_t>(Ruling::moved), answer.ruling))
    return bad("has an unknown result code");
  Verdict verdict{};
  if (!get_below(reader, 0, 2, verdict)) return bad("has an unknown commit decision");
  if (verdict != Verdict{}) answer.verdict = verdict;
  get(reader, answer.owner);
  get(reader, answer.epoch);
  get(reader, answer.highest);
  get(reader, answer.version);
  if (!reader.ok() || !reader.at_end()) return bad("is truncated or has trailing bytes");
  return answer;
}

}  // namespace dwcp::acp
