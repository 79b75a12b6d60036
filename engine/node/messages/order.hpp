// Requests that start and change a migration, in the API and in the control protocol.
#pragma once

#include "engine/node/messages/common.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::node::messages {

// `to` may be empty, and `vm` is a name or a UUID.
struct MigrationOrder : Order {
  void describe(fields::Table& field);
};

// Without `vm` and `to`.
struct MigrationOptions : Order {
  void describe(fields::Table& field);
};

struct Tuning : migration::Tuning {
  void describe(fields::Table& field);
};

struct SwitchoverRequest {
  Duration delay{0};
  std::string at = {};  // a time of day instead; empty: none
  void describe(fields::Table& field);
};

void add_destination(fields::Table& field, Order& order);
void add_options(fields::Table& field, Order& order);

// What the tables cannot check. Both throw Error(bad_value).
void check_options(const Order& order);
void check_tuning(const migration::Tuning& tuning);
// None if the request has a delay. Throws Error(bad_value).
std::optional<CalendarTime> time_of_day_in(const SwitchoverRequest& request);

// As PlanOptions::migration. Throws Error(bad_value).
std::string options_text(const MigrationOptions& options);

}  // namespace dwcp::node::messages

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<migration::OnTimeout> = "cancel|pause|post-copy";
template <>
inline constexpr std::string_view words_of<migration::WhenNotConverging> = "stop-guest|cancel|go-on";

}  // namespace dwcp::fields
