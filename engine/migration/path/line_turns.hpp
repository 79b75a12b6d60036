// Whose turn it is on a slow line. Guests that share one are over no sooner than one after the other; but each stands
// still for longer, writes more meanwhile, and their streams drown each other's packets. Pure: a migration asks again
// until it may go.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/base/units.hpp"

namespace dwcp::migration {

class LineTurns {
 public:
  // On what carries more a switchover is quick enough beside others. Nobody waits for more than the first burst of who
  // went before him: ten segments on each of eight streams.
  static constexpr BitRate wide{50'000'000};
  static constexpr Bytes first_burst = KiB(112);
  // A line that nobody knows is judged by the first who goes: others wait so many round trips for his data to fill it,
  // and so long for him to begin.
  static constexpr int round_trips = 3;
  static constexpr Duration begins_within = std::chrono::milliseconds(200);
  // Who has more than so many times as much before him holds nobody up.
  static constexpr std::uint64_t much_larger = 4;
  // Nor does one who takes so many times as long as his size would, if that is more than hold_least.
  static constexpr int hold_most = 3;
  static constexpr Duration hold_least = std::chrono::seconds(10);
  // A line that carries less is filled by few streams, and more drown each other's last segments, for which the guest
  // stands still. Whoever has seen that while he waited takes so many, if a new session is little to all that he sends.
  static constexpr BitRate narrow{10'000'000};
  static constexpr unsigned few_streams = 2;
  static constexpr int worth_a_session = 30;  // round trips

  struct Wish {
    std::string to = {};  // the host
    Bytes size{0};        // memory and disks
    std::optional<TimePoint> due = {};
    unsigned priority = 0;
    bool background = false;  // holds up only its like
  };
  // How the line does for one who is on it.
  struct Look {
    Bytes carried{0};                          // of the guest
    Bytes arrived{0};                          // of all that was sent, as the transports know it
    Duration rtt{0}, rtt_least{0};             // 0: unknown
    std::uint64_t segments = 0, repeated = 0;  // sent so far; `segments` counts both
  };

  void ask(const VmId& vm, Wish wish, TimePoint now);
  // It is on the line from now on, and from `begin` on it sends.
  void go(const VmId& vm, TimePoint now);
  void begin(const VmId& vm, TimePoint now);
  void see(const VmId& vm, const Look& look, TimePoint now);
  // Its own bandwidth limit; 0: none. A migration that only this limit slows down holds up no other.
  void set_limit(const VmId& vm, BitRate limit);
  void leave(const VmId& vm) { members_.erase(vm); }

  // `known`: what the line to that host is known to carry; `rtt`: its least round trip. Precondition: it has asked.
  bool may_go(const VmId& vm, std::optional<BitRate> known, Duration rtt, TimePoint now) const;
  // Likewise. `rate`: what the line carries at least.
  bool takes_few_streams(const VmId& vm, BitRate rate, Duration rtt) const;
  // What arrives there of all who are on the line.
  BitRate rate_to(const std::string& host) const;

 private:
  // Rates that transports tell are of moments: together they can be more than the line carries.
  struct Arrivals {
    void see(const Look& look, TimePoint now);
    TimePoint began = {}, since = {};
    Bytes before{0};
    BitRate rate{0}, average{0};  // of late, and since it began; 0: not known yet
  };
  struct Member {
    Wish wish;
    TimePoint asked;
    unsigned number;  // in the order of asking
    std::optional<TimePoint> goes = {}, began = {};
    Look look = {};
    Arrivals arrivals = {};
    bool full = false;                            // the line was, since it began
    std::uint64_t looks = 0, looks_at_queue = 0;  // at others, while it waited
    BitRate best{0};                              // that arrived of them meanwhile
    BitRate limit{0};
  };
  static bool comes_before(const Member& a, const Member& b);
  // Whether `other`, who is on the line, has `member` wait.
  bool holds_up(const Member& other, const Member& member, std::optional<BitRate> known, Duration rtt,
                TimePoint now) const;
  bool is_held_up(const Member& member, std::optional<BitRate> known, Duration rtt, TimePoint now) const;

  std::map<VmId, Member> members_;
  unsigned asked_ = 0;
};

}  // namespace dwcp::migration
