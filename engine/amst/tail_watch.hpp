// While somebody stands still for the last bytes. TCP learns of a lost segment from those that arrive behind it. Behind
// the last one there is none, and it waits for a timer: 200 ms and more, twice as long with each further loss. So,
// twice in each round trip,
// - a few bytes follow on each connection that holds something which has not arrived, and
// - an idle stream sends again what another one holds that has not moved for two round trips.
#pragma once

#include "engine/amst/control_channel.hpp"

namespace dwcp::amst {

class TailWatch {
 public:
  TailWatch(SessionLife& life, const SendQueue& queue, ControlChannel& control, DataStreams& streams)
      : life_(life), queue_(queue), control_(control), streams_(streams) {}

  void keep_for(Duration time);

 private:
  Task<void> run();
  void help_streams();
  Duration way_and_back() const { return streams_.path(control_.rtt()).rtt_smoothed; }

  SessionLife& life_;
  const SendQueue& queue_;
  ControlChannel& control_;
  DataStreams& streams_;
  TimePoint until_{};
  bool running_ = false;
};

}  // namespace dwcp::amst
