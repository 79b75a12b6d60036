// One data stream: its connection, what was last seen of it, and how far its end has come.
#pragma once

#include <memory>
#include <optional>

#include "engine/amst/next_batch.hpp"
#include "engine/amst/stall_watch.hpp"
#include "engine/amst/traffic.hpp"
#include "engine/amst/transport.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::amst {

// A look at a transport, taken on its lane.
struct Look {
  PathSample path;
  Bytes written{0};

  Bytes in_transport() const { return path.unacknowledged + path.unsent; }
  Traffic traffic() const;
};

// What TailWatch asks a stream to write next.
struct TailHelp {
  bool probe = false;
  std::optional<ConnectionId> relieves;  // what is out on that one
};

struct DataStream {
  DataStream(platform::Platform& platform, ConnectionId connection, unsigned slot, std::shared_ptr<Transport> t,
             Duration timeout);
  const ConnectionId id;
  const unsigned index;
  const std::shared_ptr<Transport> transport;
  const TimePoint joined;
  ByteCounter written{0}, read{0};
  Bytes committed{0};         // frames taken from the queue for this stream
  std::uint64_t batches = 0;  // of them
  NextBatch ahead;
  Look look;
  StreamWatch watch;
  std::uint64_t sent_again_seen = 0;  // segments
  std::uint64_t read_seen = 0;        // bytes
  platform::Event wake;
  bool reported = false;  // its path
  TailHelp help;

  bool doubtful = false;                     // it does not move though the path is back
  bool superseded = false;                   // a newer stream of its index is open
  bool leaving = false;                      // the path is better off without it
  std::optional<TimePoint> finishing_since;  // one direction was ended in order

  bool open = true;
  bool input_over = false;    // the peer ended its direction; ours may still carry something
  bool closed = false;        // after `open`: the transport is closed and was looked at for the last time
  bool reader_ended = false;  // everything that was read has been handed over
  bool peer_ended = false;    // the peer has acknowledged everything that it read

  Look seen() const;  // to be called on the lane
  // It may take chunks.
  bool usable() const { return open && !doubtful && !superseded && !leaving && !finishing_since; }
};

Task<Look> look_on_lane(std::shared_ptr<DataStream> stream);
// What a stream is lost for, when reading or writing ended like that.
Failure data_failure(const std::exception& error);

}  // namespace dwcp::amst
