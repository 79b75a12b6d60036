// How much guest memory the processors of this host, and of those that it moves guests to, get through. Pure.
#pragma once

#include <deque>

#include "engine/migration/agent.hpp"
#include "engine/pba/migration_forecast.hpp"

namespace dwcp::node {

class Processing {
 public:
  static constexpr std::size_t kept_max = 16;  // moves

  // A move that encoded its guest's memory is over; the path to its peer carries `path`, as far as is known.
  void learn(const migration::Report& report, BitRate path);
  // `likely` is 0 where paths were what limited, as far as was seen.
  pba::Range<BitRate> expected(unsigned cores = 0) const;

 private:
  struct Seen {
    BitRate rate{0};
    bool path_was_full = false;
  };
  std::deque<Seen> seen_;
};

}  // namespace dwcp::node
