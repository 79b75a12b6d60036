// A host restored to when it was the only voter could elect itself beside the real quorum. This delays or prevents
// that.
#pragma once

#include <algorithm>
#include "engine/acp/raft/core.hpp"
#include "engine/acp/service/letters.hpp"
#include "engine/acp/service/quorum_mark.hpp"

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

  // Whether this host is the only voter in a log that is older than the mark.
  static bool predates(const QuorumMarkStore* store, const raft::Status& log, const Membership& membership) {
    const auto mark = store != nullptr ? store->get() : std::nullopt;
    return mark && mark->registry == membership.registry && log.members.voters.size() == 1 &&
           log.members.votes(log.self) &&
           std::pair(membership.life, log.last.value) < std::pair(mark->life, mark->index);
  }

  // Writes the mark each time the voters grow from one to several. A failed write is retried after a minute.
  void update_mark(QuorumMarkStore& store, const raft::Status& log, const Membership& membership, TimePoint now) {
    if (log.members.voters.size() <= 1) {
      mark_due_ = now;
      several_since_.reset();
      return;
    }
    several_since_ = std::min(log.last, several_since_.value_or(log.last));
    if (now < mark_due_ || std::min(log.commit, log.durable) < *several_since_) return;
    mark_due_ = now + std::chrono::minutes(1);
    store.set({membership.registry, membership.life, several_since_->value});
    mark_due_ = TimePoint::max();
  }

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
  TimePoint mark_due_{};
  std::optional<raft::Index> several_since_;
  std::optional<TimePoint> waits_until_;
};

}  // namespace dwcp::acp
