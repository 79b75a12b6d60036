// Notices in a guest's stream that a round has been read whole since the last rest. Pure.
#pragma once

#include <optional>

#include "engine/base/units.hpp"

namespace dwcp::migration {

class Drain {
 public:
  explicit Drain(TimePoint now) : began_(now) {}

  TimePoint began() const { return began_; }
  // After each read. `round_ends`: how often the page order has turned back, or a section was empty.
  bool is_complete(unsigned round_ends, TimePoint now) {
    if (!ends_before_ || now - began_ < buffered_time) ends_before_ = round_ends;
    return round_ends >= *ends_before_ + ends_needed;
  }

 private:
  // The first reads return what the hypervisor wrote into its socket before the rest.
  static constexpr Duration buffered_time = std::chrono::milliseconds(5);
  // A round begins where the last one ended, and so turns back before its end.
  static constexpr unsigned ends_needed = 2;

  TimePoint began_;
  std::optional<unsigned> ends_before_;
};

}  // namespace dwcp::migration
