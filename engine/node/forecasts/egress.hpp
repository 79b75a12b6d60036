// The throughput of all migrations that leave this host for nearby hosts. There the source's port or CPUs limit them
// together, whatever their destinations, so the rate of one path says little about the next migration's share. Pure.
#pragma once

#include <map>
#include <optional>

#include "engine/base/units.hpp"
#include "engine/pba/quantiles.hpp"

namespace dwcp::node {

class Egress {
 public:
  // `sent` is the total that this guest's migration has had acknowledged so far.
  void add(const VmId& vm, Bytes sent, TimePoint now);
  // The rate of each of so many concurrent migrations. None: too little is known, or that is too old.
  std::optional<pba::Quantiles<BitRate>> share(unsigned migrations, TimePoint now) const;

 private:
  struct Sender {
    Bytes sent{0};
    TimePoint seen{};
  };
  std::map<VmId, Sender> senders_;
  TimePoint last_{};
  // These sums decay with the busy time.
  double bytes_ = 0, busy_seconds_ = 0, sender_seconds_ = 0;
};

}  // namespace dwcp::node
