// Which congestion control the streams of each path run. by_path decides when a stream connects, by the round trip.
// Then what the path does with it decides: the other one is tried on all of the path's streams where it looks better
// (congestion_trial.hpp), and streams that join later get what was found. Each side does so for what it sends.
#pragma once

#include <set>
#include <vector>

#include "engine/amst/congestion_trial.hpp"
#include "engine/amst/data_streams.hpp"

namespace dwcp::amst {

class PathTrials {
 public:
  PathTrials(const SessionLife& life, const Sending& sending, DataStreams& streams);

  // To be called several times a second; settle() does what look() found.
  void look();
  Task<void> settle();
  // For so long BBR gives way to CUBIC, from the next settle() on.
  void without_bbr_for(Duration time);
  bool trying() const;
  void add_to(Stats& stats) const;

 private:
  // By the addresses of the two ends; Limits::endpoints_max at most.
  struct Path {
    asio::ip::address local, remote;
    CongestionTrial trial;
    CongestionTrial::Look look;  // the last
  };

  Path* path_of(const DataStream& stream);
  std::optional<CongestionControl> wanted_of(const DataStream& stream);
  void count();
  void report(const Path& path, const CongestionTrial::Outcome& outcome);
  void refused(CongestionControl wanted, const Failure& failure);

  const SessionLife& life_;
  const Sending& sending_;
  DataStreams& streams_;
  std::vector<Path> paths_;
  TrafficGrowth growth_;
  std::set<CongestionControl> refused_;  // by this host
  TimePoint without_bbr_until_{};
  std::set<ConnectionId> had_bbr_;
  std::uint64_t ended_ = 0, kept_ = 0;
};

}  // namespace dwcp::amst
