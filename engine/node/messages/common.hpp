// How the engine's values appear in messages.
#pragma once

#include "engine/fields/json.hpp"
#include "engine/node/state/calendar.hpp"
#include "engine/node/state/cluster_state.hpp"

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<mode::Mode> = "datacenter|hybrid|internet";
template <>
inline constexpr std::string_view words_of<migration::Phase> = "starting|copying|switching_over|fetching";
template <>
inline constexpr std::string_view words_of<migration::StagingState> =
    "copying|catching_up|ready|not_ready|interrupted|deferred";
template <>
inline constexpr std::string_view words_of<pba::MigrationForecast::Ends> = "yes|no|perhaps";
template <>
inline constexpr std::string_view words_of<node::JobState> = "waiting|running|ended";

template <>
struct Mapping<node::CalendarTime> {
  static constexpr Type type() {
    using Time = node::CalendarTime;
    return {.kind = Type::Kind::time,
            .is_empty = is_default<Time>,
            .get = [](const void* time) { return Scalar(node::to_text(*static_cast<const Time*>(time))); },
            .set =
                [](void* time, Scalar&& text) {
                  const auto parsed = node::parse_timestamp(std::get<std::string>(text));
                  if (parsed) *static_cast<Time*>(time) = *parsed;
                  return parsed.has_value();
                }};
  }
};

template <class T>
void describe(Table& field, pba::Range<T>& range) {
  field.response("Range", "A 90% prediction interval.");
  field("least", range.least, "Lower bound.").as_number();
  field("likely", range.likely, "Point estimate.").as_number();
  field("most", range.most, "Upper bound.").as_number();
}

}  // namespace dwcp::fields

namespace dwcp::node::messages {

constexpr std::string_view outcomes = "completed|rolled_back|cancelled|undecided|guest_ended|failed";
constexpr double week_s = 7 * 24 * 3600;  // the limit of durations in requests

}  // namespace dwcp::node::messages
