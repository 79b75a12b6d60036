// Streams that do not move after an outage. Others stand in for them, and they keep their chunks as long as the session
// can go on without those. To send a stream's chunks again costs the path their length, once; to wait for them where
// nothing else can be sent costs the path all that it could carry, for up to as long as the outage lasted. So a stream
// is given up
// - where somebody waits for what it holds: urgent chunks, the last ones before a pause of the sender, and those
//   without which the receiver does nothing with what else has arrived;
// - one at a look, the one with the least, where they leave the others too little of the window: the next may move
//   before its turn comes.
// A stream that only crawls is given up too, where it holds the last chunks before a pause and others are idle.
#pragma once

#include "engine/amst/pace.hpp"

namespace dwcp::amst {

class StandIns {
 public:
  StandIns(const SessionLife& life, const SendQueue& queue, const ControlChannel& control, const Pace& pace,
           Paths& paths, DataStreams& streams);

  // To be called several times a second.
  void look();

 private:
  // What such streams hold, each and together.
  struct Held {
    std::vector<std::pair<SendQueue::Out, ConnectionId>> by;
    Bytes sum{0};
    bool some_usable = false;  // streams
  };

  void see_whether_it_moves(const DataStream& stream);
  void weigh();
  Held weigh_each(const std::map<ConnectionId, SendQueue::Out>& out);
  bool may_stand_in(unsigned index) const;
  bool holds_up(const DataStream& stream) const;
  void time_streams();
  bool crawls(const DataStream& stream) const;
  bool sender_pauses() const;
  bool worth_sending_again(ConnectionId id, const SendQueue::Out& held) const;
  void give_up(ConnectionId id, std::string_view why);

  const SessionLife& life_;
  const SendQueue& queue_;
  const ControlChannel& control_;
  const Pace& pace_;
  Paths& paths_;
  DataStreams& streams_;
  // Of streams that have had something outstanding at each look since.
  struct Timed {
    TimePoint since;
    Bytes acknowledged;
    BitRate rate{0};                          // before that; 0: not known, or it stood still
    Bytes committed{0}, committed_before{0};  // to it, at this look and at the last one
  };
  std::map<ConnectionId, Timed> timed_;
};

}  // namespace dwcp::amst
