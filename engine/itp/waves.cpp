#include "engine/itp/waves.hpp"

#include <set>

namespace dwcp::itp {
namespace {

class Waves {
 public:
  // `in_order`: nobody overtakes another. What one after another can do, can be done so.
  Waves(const Occupancy& begin, const std::vector<Hop>& hops, bool in_order)
      : hops_(hops), in_order_(in_order), now_(begin), wave_(hops.size(), 0) {}

  std::optional<std::vector<unsigned>> make() {
    std::size_t left = hops_.size();
    for (unsigned wave = 1; left > 0; ++wave) {
      const std::size_t begun = begin_wave(wave);
      if (begun == 0) return std::nullopt;
      left -= begun;
    }
    return std::move(wave_);
  }

 private:
  std::size_t begin_wave(unsigned wave) {
    std::size_t begun = 0;
    std::set<Index> busy;  // who is under way, or has an earlier hop ahead
    for (std::size_t i = 0, end = 0; i < hops_.size(); i = end) {
      for (end = i + 1; end < hops_.size() && hops_[end].number == hops_[i].number;) ++end;
      if (wave_[i] != 0) continue;
      bool is_free = true;
      for (std::size_t k = i; k < end; ++k) is_free = busy.insert(hops_[k].guest).second && is_free;
      if (is_free && enter(i, end)) {
        std::fill(wave_.begin() + static_cast<std::ptrdiff_t>(i), wave_.begin() + static_cast<std::ptrdiff_t>(end),
                  wave);
        begun += end - i;
      } else if (in_order_) {
        break;
      }
    }
    for (std::size_t i = 0; i < hops_.size(); ++i)
      if (wave_[i] == wave) now_.arrive(hops_[i].guest);
    return begun;
  }

  bool enter(std::size_t begin, std::size_t end) {
    for (std::size_t i = begin; i < end; ++i) {
      if (!now_.obstacle(hops_[i].guest, hops_[i].to)) {
        now_.enter(hops_[i].guest, hops_[i].to);
        continue;
      }
      while (i > begin) now_.withdraw(hops_[--i].guest);
      return false;
    }
    return true;
  }

  const std::vector<Hop>& hops_;
  const bool in_order_;
  Occupancy now_;
  std::vector<unsigned> wave_;
};

}  // namespace

std::optional<std::vector<unsigned>> waves_of(const Occupancy& begin, const std::vector<Hop>& hops) {
  if (auto waves = Waves(begin, hops, false).make()) return waves;
  return Waves(begin, hops, true).make();
}

std::vector<Hop> straight(const Fleet& fleet, const std::vector<Hop>& hops, const Placing& units) {
  std::unordered_map<Index, const Hop*> last;
  for (const Hop& hop : hops) last[hop.guest] = &hop;
  std::vector<Hop> ways;
  std::set<Index> told;
  for (const Hop& hop : hops) {
    std::vector<Index> unit = units.unit_of(hop.guest);
    if (unit.empty()) unit = {hop.guest};
    for (const Index guest : unit)
      if (const auto to = last.find(guest);
          told.insert(guest).second && to != last.end() && to->second->to != fleet.guests[guest].host)
        ways.push_back(
            {guest, to->second->to, unit.front() + std::size_t{1}, to->second->is_sooner, to->second->by_solver});
  }
  return ways;
}

}  // namespace dwcp::itp
