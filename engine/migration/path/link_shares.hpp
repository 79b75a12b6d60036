// Who gets how much of the lines that migrations out of this host share. Pure: each migration says at every look how it
// stands, and hears the rate that it may take.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/units.hpp"
#include "engine/migration/link_config.hpp"
#include "engine/pba/shares.hpp"

namespace dwcp::migration {

class LinkShares {
 public:
  static constexpr Duration every = std::chrono::seconds(1);  // the shares are made anew

  explicit LinkShares(std::map<std::string, LinkConfig> links);

  struct Wish {
    std::string to = {};  // the host
    std::optional<TimePoint> due = {};
    unsigned priority = 0;
    bool background = false;  // gives way to all others
  };
  struct Standing {
    Bytes left{0};       // that is still to travel, encoded
    BitRate written{0};  // what the guest adds to it, likewise
    Bytes carried{0};    // since it began
    BitRate path{0};     // what the path to its host carries for all who use it; 0: not known
  };

  void join(const VmId& vm, Wish wish);
  void leave(const VmId& vm);
  // Its guest was stopped: until it leaves it takes any rate, and others give way.
  void stop(const VmId& vm);
  // What it may take from now on; 0: any rate. Precondition: it has joined.
  BitRate look(const VmId& vm, const Standing& now, TimePoint at);
  // Whether it can be over when it is due, with all that is due before it. True of one that is not due.
  bool in_time(const VmId& vm) const { return members_.at(vm).in_time; }

 private:
  struct Member {
    Wish wish;
    Standing now = {};
    Bytes carried_before{0};  // when the shares were made last
    double got = 0;           // bits per second, of late
    BitRate rate{0};
    bool in_time = true, stopped = false;
  };
  void measure(Duration passed);
  void divide(TimePoint at);
  std::vector<pba::SharedLink> lines(std::vector<pba::Transfer>& transfers) const;
  bool goes_before_background(const Member& member) const;
  bool is_named(const std::string& host) const;  // a line to it
  // Whom the shares of a path that is not named serve: its rate is not known well enough to hold him back.
  const Member* first_to(const std::string& host) const;
  BitRate limit(const Member& member, BitRate share, const std::vector<std::size_t>& links,
                const std::vector<pba::SharedLink>& shared) const;
  void fill(const std::vector<pba::SharedLink>& shared, const std::vector<pba::Transfer>& transfers);

  const std::map<std::string, LinkConfig> links_;
  std::map<VmId, Member> members_;
  std::map<std::string, double> paths_;  // to hosts that somebody moves to: bits per second that they seem to carry
  unsigned divisions_ = 0;
  std::optional<TimePoint> divided_;
  static constexpr double slack_most = 1000;
  double slack_ = 1;  // all may take so many times their shares
};

}  // namespace dwcp::migration
