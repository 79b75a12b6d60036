// Truncated exponential backoff: the pauses between attempts.
#pragma once

#include <algorithm>

#include "engine/base/random.hpp"

namespace dwcp {

class Backoff {
 public:
  // 0 < shortest <= longest.
  Backoff(Duration shortest, Duration longest) : shortest_(shortest), longest_(longest), pause_(shortest) {}

  Duration pause() const { return pause_; }
  void grow() { pause_ = std::min(longest_, 2 * pause_); }
  void reset() { pause_ = shortest_; }
  // Between half and the whole of the pause, so that peers do not retry in step. The pause then grows.
  Duration next(Random& random) {
    const Duration jittered = random.between(pause_ / 2, pause_);
    grow();
    return jittered;
  }

 private:
  Duration shortest_, longest_, pause_;
};

}  // namespace dwcp
