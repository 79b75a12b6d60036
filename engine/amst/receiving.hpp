// Chunks that came: data streams bring them, users take and release them, and the peer is told.
#pragma once

#include "engine/amst/chunk_reader.hpp"
#include "engine/amst/receive_ledger.hpp"
#include "engine/amst/session_life.hpp"

namespace dwcp::amst {

class Receiving {
 public:
  explicit Receiving(SessionLife& life);

  // ---- for users, see Session
  Task<Delivery> receive(std::optional<Channel> of = {});
  // How much room in the window that gives back; 0 where there was nothing to release.
  Bytes release(Sequence sequence);
  // It has ended: whoever waits here looks again.
  void wake_users();

  // ---- for data streams
  // Reads a stream's chunks into memory of the window; used on the stream's lane.
  ChunkReader reader(Transport& transport, ByteCounter& counter);
  // A whole chunk, on control(). Empty, or what is wrong with the stream that brought it.
  Failure arrived(ReceivedChunk chunk);

  // ---- for the control channel
  bool has_news() const { return ledger_.has_news(); }
  // As much of them as one frame takes; the ranges of what was released go behind those of what was received.
  void take_news(wire::Acknowledge& into);
  // A new connection: everything is news again.
  void tell_all() { ledger_.tell_all(); }

  // To be called now and then. Empty, or that chunks wait which nobody will ever ask for.
  Failure look();
  void add_to(Stats& stats) const;

 private:
  void wake_takers();

  SessionLife& life_;
  ReceiveLedger ledger_;
  ReceiveBudget budget_;
  ReceiveMemory memory_;
  std::map<std::optional<Channel>, platform::Event> arrived_;  // for each that receive() was asked for
  std::optional<TimePoint> unclaimed_since_;                   // has something waited for receive() without a channel
  Bytes payload_{0}, held_max_{0};
  std::uint64_t chunks_ = 0, duplicates_ = 0;
};

}  // namespace dwcp::amst
