// The forecast of one migration.
#pragma once

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

struct KnownFrom {
  std::string what, says;  // "memory", "1.00 GiB"
};

// A change of the order that makes it fit, or more nearly so: as forecast with it.
struct Remedy {
  std::string option;  // as `dwcp migrate` takes it: "--post-copy"
  Fits fits = Fits::no;
  pba::MigrationForecast said;
};

struct Foretold {
  std::string guest, uuid, from, to;
  std::string movement = {};                     // that it would take: "pre-copy", "carried", "post-copy"
  std::optional<pba::MigrationForecast> said{};  // none: not known
  std::vector<std::string> unknown = {};         // what is not known, and what would make it known
  using Source = KnownFrom;
  std::vector<Source> made_of = {};
  // What was allowed, and whether it is kept.
  Duration downtime_max{0};
  std::optional<Duration> time_max = {};  // none: as long as it takes
  std::optional<Fits> fits = {};          // none: not known
  std::vector<Remedy> remedies = {};      // where it does not surely fit
  std::string text = {};                  // all of it in a sentence
  std::optional<BitRate> writes = {};     // of its memory, as measured
  // What else a simulation of it needs. Shares of its memory; none: not known.
  std::optional<double> blank = {}, shrinks = {};
  migration::SwitchoverTakes takes = {};
  migration::Precheck precheck = {};
};

}  // namespace dwcp::node
