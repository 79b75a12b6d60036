// Who is where while a plan is made, and who may be where besides. A guest that moves is at both hosts.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <unordered_map>
#include <utility>

#include "engine/itp/fleet.hpp"

namespace dwcp::itp {

// Why a guest cannot be on a host.
struct Obstacle {
  enum class Kind : std::uint8_t { none, objection, unknown_room, memory, processors, rule };
  Kind kind = Kind::none;
  Index rule = 0;
  explicit operator bool() const { return kind != Kind::none; }
};

class Occupancy {
 public:
  // The fleet outlives it, and does not change.
  explicit Occupancy(const Fleet& fleet);

  // What keeps the guest from being at `host`, too. Of rules by which guests are together nothing is said: whoever
  // moves all of them looks at these.
  Obstacle obstacle(Index guest, Index host) const { return Obstacles(*this, guest).at(host); }
  // The same of host after host, while nobody moves.
  class Obstacles {
   public:
    Obstacles(const Occupancy& now, Index guest);
    Obstacle at(Index host) {
      const Size& there = now_.fixed_->sizes[host];
      if (there.for_all != Obstacle::Kind::none) return {there.for_all};
      if (now_.free_[host] < memory_) return {Obstacle::Kind::memory};
      if (there.processors < vcpus_) return {Obstacle::Kind::processors};
      const Index where = now_.domain(rules_see_, host);
      if (std::exchange(asked_of_, where) != where) by_rules_ = ask_rules(host);
      return by_rules_;
    }
    Obstacle ask_rules(Index host) const;

   private:
    const Occupancy& now_;
    const Index guest_;
    const std::int64_t memory_;
    const unsigned vcpus_;
    const std::span<const std::pair<Index, Index>> rules_;
    // Neighbours in a list of hosts mostly share rack and site, and then what the rules say of them.
    Level rules_see_ = Level::site;
    Index asked_of_ = nowhere;
    Obstacle by_rules_;
  };
  void enter(Index guest, Index host);
  void withdraw(Index guest);  // takes that back
  // Its only place is the one that it entered last.
  void arrive(Index guest);
  void move(Index guest, Index host) {
    enter(guest, host);
    arrive(guest);
  }

  Index at(Index guest) const { return at_[guest]; }
  // Where it will be when it has arrived.
  Index target(Index guest) const { return next_[guest] == nowhere ? at_[guest] : next_[guest]; }
  Index domain(Level level, Index host) const {
    return level == Level::host ? host : (level == Level::rack ? fixed_->racks : fixed_->sites)[host];
  }
  bool knows_lines() const { return fixed_->knows_lines; }  // of some port or uplink, what it carries
  Bytes free(Index host) const { return Bytes(static_cast<std::uint64_t>(std::max<std::int64_t>(0, free_[host]))); }
  unsigned vcpus(Index host) const { return vcpus_[host]; }
  std::span<const std::pair<Index, Index>> rules_of(Index guest) const;  // each with the guest before it
  // Of memory or of processors, whichever is scarcer, with the guest there. Processors may be promised several times
  // over, memory may not.
  double fullness_with(Index guest, Index host) const {
    const FleetGuest& one = fleet_.guests[guest];
    return fullness_of(host, static_cast<std::int64_t>(one.memory.value), one.vcpus);
  }
  // Less than a tenth of its memory would be left, or its processors be promised more than four times.
  bool is_crowded_with(Index guest, Index host) const;

 private:
  static constexpr Index nowhere = ~Index{0};
  // What no move changes, and all copies share. Close together: a guest's place is sought among all hosts.
  struct Size {
    double memory;
    unsigned processors;
    Obstacle::Kind for_all;
  };
  struct Fixed {
    std::vector<Size> sizes;
    std::vector<Index> racks, sites;
    bool knows_lines = false;
    std::vector<std::pair<Index, Index>> guests_rules;  // sorted
  };
  void read_hosts(Fixed& fixed);
  // With so much more.
  double fullness_of(Index host, std::int64_t memory, std::int64_t vcpus) const {
    const Size& there = fixed_->sizes[host];
    return std::max((there.memory - static_cast<double>(free_[host] - memory)) / there.memory,
                    static_cast<double>(vcpus_[host] + vcpus) / there.processors);
  }
  bool is_in(Index guest, Level level, Index domain) const;
  void count(Index guest, Index host);
  void leave(Index guest, Index left, Index kept);

  const Fleet& fleet_;
  std::shared_ptr<const Fixed> fixed_;
  std::vector<std::int64_t> free_;
  std::vector<unsigned> vcpus_;
  std::vector<std::unordered_map<Index, unsigned>> occupants_;  // by rule of the kind apart, and domain
  std::vector<Index> at_, next_;
};

}  // namespace dwcp::itp
