#include "engine/itp/every_way.hpp"

namespace dwcp::itp {
namespace {

constexpr std::size_t worlds_max = 1 << 16;
// Where hosts are nearly full, few of the conceivable placements can be reached, so the search often ends in time.
constexpr std::size_t tried_guests_max = 24, tried_hosts_max = 8;

class EveryWay {
 public:
  EveryWay(const Fleet& fleet, const std::vector<bool>& leaving)
      : fleet_(fleet),
        leaving_(leaving),
        placing_(fleet, Occupancy(fleet), std::vector<bool>(fleet.guests.size(), false)) {
    for (Index guest = 0; guest < fleet.guests.size(); ++guest)
      if (fleet.guests[guest].may_move) movers_.push_back(guest);
  }

  bool is_small() const {
    if (movers_.size() <= tried_guests_max && fleet_.hosts.size() <= tried_hosts_max) return true;
    std::size_t worlds = 1;
    for (std::size_t i = 0; i < movers_.size() && worlds <= worlds_max; ++i) worlds *= fleet_.hosts.size();
    return worlds <= worlds_max && fleet_.hosts.size() < 256;
  }

  // Breadth first: what is found first takes the fewest moves.
  std::vector<Hop> find() {
    reach(places(), 0);
    std::size_t best = 0, fewest = left(0);
    for (std::size_t i = 0; i < worlds_.size() && fewest > 0; ++i) {
      if (const std::size_t at_home = left(i); at_home < fewest) {
        best = i;
        fewest = at_home;
      }
      if (worlds_.size() < worlds_max) go_on_from(i);
    }
    return way_to(best);
  }

 private:
  struct World {
    std::string places;  // by mover
    std::size_t before;
  };

  std::string places() const {
    std::string all;
    for (const Index guest : movers_) all += static_cast<char>(placing_.now().target(guest));
    return all;
  }
  static Index place_in(const std::string& places, std::size_t mover) {
    return static_cast<unsigned char>(places[mover]);
  }

  void reach(std::string places, std::size_t before) {
    if (known_.try_emplace(places, worlds_.size()).second) worlds_.push_back({std::move(places), before});
  }

  std::size_t left(std::size_t world) const {
    std::size_t count = 0;
    for (std::size_t i = 0; i < movers_.size(); ++i)
      count += leaving_[movers_[i]] && place_in(worlds_[world].places, i) == fleet_.guests[movers_[i]].host;
    return count;
  }

  void go_on_from(std::size_t world) {
    const std::string from = worlds_[world].places;
    for (std::size_t i = 0; i < movers_.size(); ++i) placing_.put(movers_[i], place_in(from, i));
    for (const Index guest : movers_)
      placing_.each_place(guest, [&] {
        reach(places(), world);
        return false;
      });
  }

  std::vector<Hop> way_to(std::size_t world) const {
    std::vector<std::size_t> way;
    for (; world != 0; world = worlds_[world].before) way.push_back(world);
    std::vector<Hop> hops;
    for (std::size_t step = way.size(); step-- > 0;) {
      const World& now = worlds_[way[step]];
      for (std::size_t i = 0; i < movers_.size(); ++i)
        if (now.places[i] != worlds_[now.before].places[i])
          hops.push_back({movers_[i], place_in(now.places, i), way.size() - step});
    }
    return hops;
  }

  const Fleet& fleet_;
  const std::vector<bool>& leaving_;
  Placing placing_;
  std::vector<Index> movers_;
  std::vector<World> worlds_;
  std::unordered_map<std::string, std::size_t> known_;
};

}  // namespace

std::optional<std::vector<Hop>> try_every_way(const Fleet& fleet, const std::vector<bool>& leaving) {
  EveryWay ways(fleet, leaving);
  if (!ways.is_small()) return std::nullopt;
  return ways.find();
}

}  // namespace dwcp::itp
