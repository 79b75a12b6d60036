// Whether a migration keeps to the limits that its owner set, and what would make it: by asking its forecast again with
// other options. Pure.
#pragma once

#include <functional>

#include "engine/node/forecasts/forecast.hpp"

namespace dwcp::node {

// Rounded up to two digits, as people type it: "850ms", "14min".
struct Typed {
  Duration time{0};
  std::string text;
};
Typed typed(Duration time);
std::string spread(const pba::Range<Duration>& range);  // "2 min (90 s to 3 min)"

// The forecast of the same migration, ordered otherwise. None: not known.
using Ask = std::function<std::optional<pba::MigrationForecast>(const Order&)>;

// What a migration is forecast by (terms_of), for one who wants to know how long it takes, whatever time it is given;
// `usual`: the host's own policy. What is done when time is up, other than giving up, changes how it goes, and stays.
pba::MovingTerms terms_without_time(const migration::Policy& policy, const migration::Policy& usual);

Fits fits(const pba::MigrationForecast& said, const std::optional<Duration>& time_max, Duration downtime_max);

// Moves that share a path come to their end one by one, and leave it to the others: all of them take no longer than one
// after the other. `together`: a forecast as if the others never ended; `apart`: without them.
using Said = std::optional<pba::MigrationForecast>;
Said beside_others(Said together, const Said& apart, unsigned others);
// A move beside which others went, so many on average, showed a part of what path and processors get through: the
// whole.
migration::Report as_one(migration::Report report, double others);

// Fills `said`, all that follows from the forecast. `policy`: what comes of the order.
void judge(Foretold& said, const Order& order, const migration::Policy& policy, const Ask& ask);

}  // namespace dwcp::node
