// What the moves of a plan put on ports, uplinks and slow paths, and which move would end the plan later than its
// sources do. Inside of plan.hpp.
#pragma once

#include <map>
#include <string_view>
#include <tuple>

#include "engine/itp/fleet.hpp"

namespace dwcp::itp {

class Traffic {
 public:
  // The fleet outlives it. `leaving`: by guest.
  Traffic(const Fleet& fleet, const std::vector<bool>& leaving, bool knows_lines);

  // False: nobody has to leave, or nothing is known of lines.
  bool counts() const { return anyway_ > 0; }
  // Seconds by which the guest's way would keep a line busy for longer than the sources need anyway. 0: it would not.
  double delay(Index guest, Index from, Index to) const;
  void add(Index guest, Index from, Index to) { count(guest, from, to, 1); }
  void remove(Index guest, Index from, Index to) { count(guest, from, to, -1); }

 private:
  enum class Kind : std::uint8_t { into_host, out_of_rack, into_rack, path };
  using Line = std::tuple<Kind, std::string_view, std::string_view>;
  std::map<Index, BitRate> find_slow_paths(const std::map<Index, std::int64_t>& sent);
  template <class Visit>
  void each_line(Index from, Index to, Visit visit) const;
  void count(Index guest, Index from, Index to, int sign);

  const Fleet& fleet_;
  double anyway_ = 0;  // seconds
  std::map<std::pair<Index, Index>, BitRate> slow_;
  std::map<Line, std::int64_t> bytes_;
};

}  // namespace dwcp::itp
