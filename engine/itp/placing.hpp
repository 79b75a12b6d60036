// Finds places for guests one after another, and makes room for those that have none. Inside of plan.hpp.
#pragma once

#include <functional>

#include "engine/itp/occupancy.hpp"
#include "engine/itp/traffic.hpp"

namespace dwcp::itp {

// One guest's way. Those with one number go at the same time, since a rule keeps them together.
struct Hop {
  Index guest, to;
  std::size_t number;
  bool is_sooner = false;  // than by an emptier host
  bool by_solver = false;
};

class Placing {
 public:
  // `begin`: where all are. `leaving`: who may not be at home afterwards, by guest. The fleet outlives it.
  Placing(const Fleet& fleet, Occupancy begin, std::vector<bool> leaving);

  // Moves the guest, and whoever has to go with it, from where it is to the best place. With a depth others go
  // elsewhere where that helps, and more others for these. False: nothing has changed.
  bool place(Index guest, unsigned depth);
  // Every way in which the guest's unit can be somewhere else, until `take` returns true. While it is called the unit
  // is under way.
  bool each_place(Index guest, const std::function<bool()>& take);

  // Until it is taken back nobody gets a place on the host, or in its rack or site.
  std::size_t reserve(Level level, Index host);
  void unreserve(std::size_t before) { reserved_.resize(before); }

  const std::vector<Index>& unit_of(Index guest) const;  // empty: it is on its own
  const Occupancy& now() const { return now_; }
  const std::vector<Hop>& hops() const { return hops_; }
  bool is_home(Index guest) const { return now_.at(guest) == fleet_.guests[guest].host; }
  // As it was when there were so many hops.
  void go_back(std::size_t hops);
  void put(Index guest, Index host);  // without a hop, wherever it is
  // A move that the solver chose, of guests that migrate together. Precondition: nothing is in the way.
  void hop(const std::vector<Index>& guests, Index host);

 private:
  // In order of preference. On the last, one site would have both the guest and its replica.
  enum class Distance : std::uint8_t { near_replica, near_index, near, far_replica, far_index, far, site_of_replica };
  struct Choice {
    Distance distance;
    bool crowded;  // no time that is saved is worth that
    double delay, fullness;
    Index host;
    friend auto operator<=>(const Choice&, const Choice&) = default;
  };
  Choice if_in_time(Index guest, Index host) const;
  Choice with_delay(Index guest, Choice choice) const;
  bool may_be_at(Index guest, Index host) const;
  bool is_far(Index guest, Index host) const;
  Distance distance(Index guest, Index host) const;
  bool suits_the_others(Index guest, Index host, std::size_t placed) const;
  std::vector<Choice> choices(Index guest) const;
  bool settle(std::size_t placed, const std::function<bool()>& take);
  bool place_alone(Index guest);
  bool make_room(Index guest, Index host, unsigned depth);
  std::vector<Index> in_the_way(Index guest, Index host, Obstacle obstacle) const;
  void arrive(bool is_sooner = false, bool by_solver = false);

  const Fleet& fleet_;
  const std::vector<bool> leaving_;
  Occupancy now_;
  Traffic traffic_;                                      // of all hops
  std::unordered_map<Index, std::vector<Index>> units_;  // of guests that have to be with others
  std::vector<Hop> hops_;
  std::vector<Index> from_;      // of each hop
  std::vector<Index> unit_;      // that is being settled
  Index leader_ = 0;             // who is to go, of it
  std::vector<Index> reserved_;  // hosts
  std::vector<Index> waiting_;   // guests for which room is being made
  std::size_t looks_ = 0, number_ = 0;
};

}  // namespace dwcp::itp
