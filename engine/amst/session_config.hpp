// What a session is configured with.
#pragma once

#include "engine/base/error.hpp"
#include "engine/base/units.hpp"
#include "engine/platform/congestion_control.hpp"

namespace dwcp::amst {

using platform::CongestionControl;

struct SessionConfig {
  unsigned streams = 8;  // data streams that the dialing side keeps, at most, 1..64; a control connection comes on top
  // Where it is below `streams`, so many are kept on each path as are measured to carry the most. 0, or more paths than
  // streams: always `streams`.
  unsigned streams_min = 0;
  // by_path: then also by what the path does with it (congestion_trial.hpp).
  CongestionControl congestion = CongestionControl::platform_default;
  // Data streams go by RDMA where both hosts can and this is true on both sides; by TCP where that fails, until
  // `rdma_retry` later (twice as much after each failure in a row, at most 32 times).
  bool rdma = true;
  Duration rdma_retry = std::chrono::seconds(30);
  Bytes chunk_max = MiB(4);        // the largest payload of one chunk, 1 B..64 MiB
  Bytes send_window = MiB(64);     // queued + unacknowledged payload; >= 2 chunk_max
  Bytes receive_window = MiB(64);  // delivered or arriving, not yet released: told to the peer, whose sender keeps
                                   // within the smaller of both, so nobody can deadlock on memory; >= 2 chunk_max
  bool courtesy = true;            // leaves room for others on the path (courtesy.hpp)
  BitRate rate_limit{0};           // of all streams together, chunks with their frames; 0: none

  Duration heartbeat = std::chrono::milliseconds(500);       // between signs of life on the control connection
  Duration silence_limit = std::chrono::seconds(2);          // no sign of life: suspended, new connections probe
  Duration stream_timeout = std::chrono::seconds(10);        // no progress of one stream while the path is up
  Duration recovery_grace = std::chrono::milliseconds(500);  // when the path is back: until old streams that do not
                                                             // move get stand-ins
  Duration resume_timeout = std::chrono::minutes(5);         // suspended for longer: lost. The smaller of both sides
  Duration connect_timeout = std::chrono::seconds(15);       // of connect(), all attempts together
  Duration handshake_timeout = std::chrono::seconds(5);      // of one attempt to connect, join and be welcomed
  Duration close_timeout = std::chrono::seconds(30);         // of close()
  Duration redial_min = std::chrono::milliseconds(100);      // back-off between attempts, doubled with jitter
  Duration redial_max = std::chrono::seconds(1);

  unsigned dscp = 0;                                        // of the TCP connections that this side dials, 0..63
  unsigned rdma_traffic_class = 0, rdma_service_level = 0;  // 0..255 and 0..15

  friend bool operator==(const SessionConfig&, const SessionConfig&) = default;
};

// Empty when the configuration can work; otherwise bad_configuration naming the field, its value and its range.
Failure check(const SessionConfig&);

}  // namespace dwcp::amst
