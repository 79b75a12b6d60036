// A host restored to when it was the only voter could elect itself beside the real quorum. This delays or prevents
// that.
#pragma once

#include <algorithm>
#include "engine/acp/raft/core.hpp"
#include "engine/acp/service/letters.hpp"

namespace dwcp::acp {

class RestoreGuard {
 public:
  struct Peers {
    std::size_t known = 0, connected = 0;
    std::size_t required = 0;  // connections, before an election
    Duration round_trip{0};    // the longest
  };

  // This host has been elected, or has just created the registry.
  void disarm() { armed_ = false; }
  bool is_armed() const { return armed_; }

  // `news`: the latest that any peer has passed on.
  bool blocks_election(const raft::Status& log, const News& news, const Peers& peers, TimePoint now) {
    constexpr Duration news_wait = std::chrono::seconds(3);
    if (log.members.voters.size() != 1 || !log.members.votes(log.self)) return false;
    // A true sole voter has every committed entry.
    if (news.decided > log.last && std::ranges::count(news.hosts, Part::votes, &HostStatus::part) > 1) return true;
    if (peers.known < 2) return false;  // two hosts have one voter
    if (!waits_until_ || peers.connected < peers.required) waits_until_ = now + news_wait;
    // News follows the greeting within a round trip.
    if (peers.connected >= peers.known) waits_until_ = std::min(*waits_until_, now + 2 * peers.round_trip);
    return now < *waits_until_;
  }

 private:
  bool armed_ = true;
  std::optional<TimePoint> waits_until_;
};

}  // namespace dwcp::acp
