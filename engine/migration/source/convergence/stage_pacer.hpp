// Paces a staged migration after its first pass: a round is drained, and then the stream rests. Pure.
#pragma once

#include "engine/migration/staging.hpp"

namespace dwcp::migration {

class StagePacer {
 public:
  static constexpr Duration rest_max = std::chrono::seconds(2);

  struct Look {
    TimePoint time;
    bool is_resting = false;
    bool has_sent_all = false;  // the hypervisor knows of no dirty page
    Bytes read{0}, made{0};     // guest memory, and what it became on the wire; both since the start
    Bytes under_way{0};
    BitRate link{0};  // 0: unknown
    Duration downtime_max{0};
  };

  // True if the rest is over.
  bool look(const Look& now);

  // catching_up, ready or not_ready.
  StagingState state() const { return state_; }
  // The guest memory of the last drain, and its time on the link.
  Bytes remainder() const { return remainder_; }
  Duration drain_time() const { return drain_time_; }
  Duration rest() const { return rest_; }

 private:
  Duration cost(const Look& now) const;
  void end_drain(const Look& now);

  StagingState state_ = StagingState::catching_up;
  std::optional<Look> began_;            // the drain
  std::optional<TimePoint> rest_until_;  // none: it drains
  Duration rest_ = std::chrono::milliseconds(250), drain_time_{0}, slow_time_{0};
  Bytes remainder_{0};
  unsigned slow_drains_ = 0;  // in a row
};

}  // namespace dwcp::migration
