// Who is where while a plan is made, and who may be where besides. A guest that moves is at both hosts.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <unordered_map>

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
  // The fleet outlives it.
  explicit Occupancy(const Fleet& fleet);

  // What keeps the guest from being at `host`, too. Of rules by which guests are together nothing is said: whoever
  // moves all of them looks at these.
  Obstacle obstacle(Index guest, Index host) const;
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
  // Precondition: some rule has that level.
  Index domain(Level level, Index host) const { return domain_[static_cast<std::size_t>(level)][host]; }
  Bytes free(Index host) const { return Bytes(static_cast<std::uint64_t>(std::max<std::int64_t>(0, free_[host]))); }
  unsigned vcpus(Index host) const { return vcpus_[host]; }
  std::span<const std::pair<Index, Index>> rules_of(Index guest) const;  // each with the guest before it
  // Of memory or of processors, whichever is scarcer, with the guest there. Processors may be promised several times
  // over, memory may not.
  double fullness_with(Index guest, Index host) const;
  double fullness(Index host) const { return fullness_of(host, 0, 0); }
  // Less than a tenth of its memory would be left, or its processors be promised more than four times.
  bool is_crowded_with(Index guest, Index host) const;
  double fullness_without(Index guest) const;  // of its host

 private:
  static constexpr Index nowhere = ~Index{0};
  double fullness_of(Index host, std::int64_t memory, std::int64_t vcpus) const;  // with so much more
  bool is_in(Index guest, Level level, Index domain) const;
  void count(Index guest, Index host);
  void leave(Index guest, Index left, Index kept);

  const Fleet& fleet_;
  std::array<std::vector<Index>, levels> domain_;
  std::vector<std::int64_t> free_;
  std::vector<unsigned> vcpus_;
  std::vector<std::pair<Index, Index>> guests_rules_;           // sorted
  std::vector<std::unordered_map<Index, unsigned>> occupants_;  // by rule of the kind apart, and domain
  std::vector<Index> at_, next_;
};

}  // namespace dwcp::itp
