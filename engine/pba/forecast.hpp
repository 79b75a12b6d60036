// The forecasts of one host: of its paths, from what engine/mode sees of them, and of migrations that have not begun.
// What engine/node asks. Pure, on one executor.
#pragma once

#include <map>

#include "engine/mode/paths.hpp"
#include "engine/pba/migration_forecast.hpp"
#include "engine/pba/path_forecast.hpp"

namespace dwcp::pba {

// What a switchover takes beside pages and the path.
struct SwitchoverTakes {
  Duration hypervisors{0};  // migration::SwitchoverCost::expected()
  Duration decision{0};     // until a cluster has agreed to it; 0: nobody is asked
};

class Forecasts {
 public:
  static constexpr std::size_t peers_max = 64;  // those that were not seen for longest are forgotten

  // Takes what is new. To be called once a second or more often; where nothing was seen since it costs nothing.
  void look(const mode::Paths& paths);
  // With the round trip: a transfer gets so much and has not measured the path yet, which counts where nothing else is
  // known. Without: one is over that got so much, which says most of what the next one will get.
  void glimpse(const NodeId& peer, BitRate got, TimePoint now, Duration rtt = Duration(0));

  // Whether the path has no queues but those of its ports, as within a datacenter.
  bool is_local(const NodeId& peer, TimePoint now) const;
  // Of the path to `peer`; empty: nothing was seen of it.
  std::optional<PathOutlook> path(const NodeId& peer, TimePoint when) const;
  // The same for a migration that begins now, which is longer than any horizon, as a rule. What was seen long ago, or
  // for a moment only, is less sure. Empty: as above.
  std::optional<MovingPath> meanwhile(const NodeId& peer, TimePoint now, SwitchoverTakes switchover) const;
  std::optional<MigrationForecast> migration(const NodeId& peer, TimePoint now, const MovingGuest& guest,
                                             const MovingTerms& terms, SwitchoverTakes switchover) const;

 private:
  struct Path {
    PathForecast forecast;
    TimePoint seen{};
    BitRate rate{0};
    bool rate_is_least = true, measured = false;
    Duration rtt{0};
    double loss = 0;
    Duration rtt_least{0};
    TimePoint rtt_least_seen{};

    void see_rtt(Duration one, TimePoint now);
  };
  Duration idle_rtt(const Path& path, Duration measured, TimePoint now) const;
  Path& path_to(const NodeId& peer);

  std::map<NodeId, Path> paths_;
};

}  // namespace dwcp::pba
