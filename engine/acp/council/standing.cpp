#include "engine/acp/council/standing.hpp"

#include <cstdio>

#include "engine/acp/simplex/message.hpp"

namespace dwcp::acp {
namespace {

constexpr std::uint8_t accusation_tag = 0xc4;

platform::WallTime time_in(FieldReader& from) {
  return platform::WallTime(std::chrono::seconds(from.get<std::int64_t>()));
}

// 2026-12-22 10:30 UTC
std::string text_of(platform::WallTime time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02u %02d:%02d UTC", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()));
  return text;
}

platform::WallTime end_of_quarantine(platform::WallTime begun) {
  return begun + std::chrono::duration_cast<std::chrono::seconds>(quarantine);
}

}  // namespace

ByteVector write(const Accusation& accusation, const simplex::Digest& log) {
  simplex::Message votes{.from = {}, .to = {}, .log = log};
  votes.parcel.votes = {accusation.evidence.one, accusation.evidence.other};
  const std::int64_t when = accusation.when.time_since_epoch().count();
  return FieldWriter().put(accusation_tag).put(when).put_bytes(encode(votes)).take();
}

std::optional<Accusation> parse_accusation(ByteSpan order, const simplex::Digest& log, std::size_t voters,
                                           const simplex::Keys& keys) {
  FieldReader from(order);
  if (from.get<std::uint8_t>() != accusation_tag) return {};
  const platform::WallTime when = time_in(from);
  if (!from.ok()) return {};
  const auto message = simplex::decode(Slice::copy_of(from.rest()));
  if (!message || message->log != log || message->parcel.votes.size() != 2) return {};
  const simplex::Vote &one = message->parcel.votes[0], &other = message->parcel.votes[1];
  if (!contradict(one, other) || !holds(one, log, voters, keys) || !holds(other, log, voters, keys)) return {};
  return Accusation{when, {one, other}};
}

std::optional<Standing> standing_of(const Registry& registry, const NodeId& host) {
  const Setting* const said = registry.setting(std::string(caught_prefix) + host.text);
  if (!said) return {};
  FieldReader from(said->value);
  Standing standing;
  standing.caught = from.get<std::uint32_t>();
  standing.until = time_in(from);
  standing.judged.log = from.get<std::uint64_t>();
  standing.judged.height = simplex::Height(from.get<std::uint64_t>());
  if (!from.ok()) return {};
  standing.fault = from.at_end() ? Fault::votes : static_cast<Fault>(from.get<std::uint8_t>());
  return standing;
}

ByteVector write(const Standing& standing) {
  const std::int64_t until = standing.until.time_since_epoch().count();
  const Place& judged = standing.judged;
  FieldWriter out;
  out.put(std::uint32_t{standing.caught}).put(until).put(judged.log).put(judged.height.value);
  if (standing.fault != Fault::votes) out.put(static_cast<std::uint8_t>(standing.fault));
  return out.take();
}

Standing after(const Standing& before, const Accusation& accusation, Place decided) {
  const Place signed_at{decided.log, accusation.evidence.one.subject.height};
  if (accusation.when < before.until || signed_at <= before.judged) return before;
  return {before.caught + 1, end_of_quarantine(accusation.when), std::max(decided, signed_at)};
}

Standing after_refutation(const Standing& before, platform::WallTime when) {
  if (when < before.until) return before;
  return {before.caught + 1, end_of_quarantine(when), before.judged, Fault::paths};
}

std::string why_no_guests(const Registry& registry, const NodeId& host, platform::WallTime now) {
  const auto standing = standing_of(registry, host);
  if (!standing || standing->until <= now) return {};
  const bool is_about_paths = standing->fault == Fault::paths;
  return "host '" + host.text + "' " +
         (is_about_paths ? "reports lower latencies than its peers measure" : "signed conflicting messages") +
         ", and is quarantined (gets no guests) until " + text_of(standing->until) +
         ": it may be compromised; inspect it" + (is_about_paths ? "" : " and replace its key");
}

}  // namespace dwcp::acp
