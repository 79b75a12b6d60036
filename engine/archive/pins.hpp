// A pin keeps a point from being pruned while it is read.
#pragma once

#include <map>
#include <set>

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

constexpr Duration pin_renewal = std::chrono::hours(1);  // a reader replaces its pin this often

// Returns the pin's object name.
Task<std::string> write_pin(const Repository& repository, Sequence sequence);

class PinReader {
 public:
  // A pin expires only after this object has seen it for `grace`, so that a wrong wall clock cannot end it.
  explicit PinReader(const Repository& repository, Duration grace = 2 * pin_renewal)
      : repository_(repository), grace_(grace) {}

  // The pinned points.
  Task<std::set<Sequence>> read();
  // The pins that the last read() has ignored.
  const std::vector<std::string>& expired() const { return expired_; }

 private:
  const Repository& repository_;
  const Duration grace_;
  std::map<std::string, TimePoint> first_seen_;
  std::vector<std::string> expired_;
};

}  // namespace dwcp::archive
