// Predicts the downtime of a running migration from the last seconds of measurements. Pure.
//
//   downtime = fixed + queue + disks + pages
#pragma once

#include <deque>
#include <optional>

#include "engine/base/units.hpp"

namespace dwcp::migration {

// One look at a running migration.
struct Measurement {
  TimePoint time;
  unsigned rounds = 0;  // as OutgoingStatus
  Bytes remaining{0};   // dirty in the guest and not yet read from the stream, or waiting as hot pages
  BitRate dirty_rate{0};
  unsigned throttle_percent = 0;
  Bytes guest_bytes_read{0};      // from the stream, since its start
  Bytes wire_bytes_made{0};       // what the encoder made of them
  Bytes wire_bytes_acked{0};      // acknowledged by the destination
  BitRate link{0};                // what the path carries (SenderCounters)
  Duration rtt{0};                // smoothed, with what waits in the path's queues
  Duration rtt_min{0};            // without; 0: unknown
  std::uint64_t retransmits = 0;  // segments that the transport had to repeat, since the start
  Duration disks_take{0};         // for what has not arrived of disks that travel
  Bytes zero_bytes_read{0};       // of guest_bytes_read
  bool rate_may_drop = false;     // `link` is a share of a port that other migrations can join at any moment
  bool shares_host = false;       // other migrations leave this host, and the path is near: CPUs or the port limit it
};

struct DowntimeEstimate {
  // The parts of the downtime if the guest were paused now, in seconds.
  double fixed = 0;  // hypervisors, journals and round trips
  double queue = 0;  // data that has been read and waits for the path
  double disks = 0;  // the backlog of copied disks
  double pages = 0;  // memory that has not been read

  double rate = 0;             // of the path, in bytes per second; 0: unknown, and then so are the parts
  double wire_per_dirty = 1;   // bytes on the wire per byte that the guest writes
  double wire_per_unsent = 1;  // the same for the rest of this round, which may have zero pages
  BitRate goodput{0};
  Duration rtt{0};  // without queueing

  bool writes_little = false;   // the dirty rate is at most half the throughput
  bool saturates_path = false;  // the guest's writes have kept the path busy for a second
  bool queue_is_draining = false;
  bool path_is_stalled = false;  // it has lately delivered under a quarter of its rate
  double rate_lately = 0;        // bytes per second

  double total() const { return fixed + queue + disks + pages; }
  // The dirty memory that the path carries in `seconds`.
  double dirty_bytes_in(double seconds) const { return seconds * rate / wire_per_dirty; }
};

class DowntimeModel {
 public:
  // `host_cost`: the downtime that neither pages nor the path cause.
  explicit DowntimeModel(Duration host_cost) : host_cost_(host_cost) {}
  Duration host_cost() const { return host_cost_; }
  // Measurements must come in the order of their times.
  DowntimeEstimate observe(const Measurement& now);

 private:
  const Measurement& before(Duration age) const;
  void estimate_encoding(DowntimeEstimate& estimate) const;
  void estimate_queue(DowntimeEstimate& estimate) const;
  double chance_of_retransmit(double bytes) const;

  Duration host_cost_;
  std::deque<Measurement> window_;
};

}  // namespace dwcp::migration
