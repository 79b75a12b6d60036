// Chunks on their way out: users hand them in, data streams take them, and the peer says what it has and has released.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "engine/amst/chunk_encoder.hpp"
#include "engine/amst/data_stream.hpp"
#include "engine/amst/send_queue.hpp"
#include "engine/amst/session_life.hpp"

namespace dwcp::amst {

class Sending {
 public:
  explicit Sending(SessionLife& life);

  // ---- for users, see Session
  Task<Sequence> send(ChunkOptions options, std::vector<Slice> payload);
  void on_acknowledged(Channel channel, std::function<void(std::uint64_t)> callback);
  void on_acknowledged(std::function<void(Sequence)> callback) { of_all_ = std::move(callback); }
  Task<void> drained();
  // It has ended, or is closing: whoever waits here looks again.
  void wake_users();

  // ---- for data streams
  // What the stream writes next. Precondition: queue().ready().
  ChunkEncoder take_batch(DataStream& stream);
  // What it was asked to write for TailWatch; may be nothing by now.
  ChunkEncoder take_help(DataStream& stream);
  // Returns when it is this stream's turn, or it is no longer usable.
  Task<void> wait_for_work(std::shared_ptr<DataStream> stream);
  // Each stream that took a chunk wakes the next, as long as there is work: none sleeps while chunks wait, and a single
  // chunk does not wake all.
  void wake_one();
  bool some_are_idle() const { return !idle_.empty(); }
  void forget_idle() { idle_.clear(); }
  // As SendQueue::requeue().
  void send_again(ConnectionId gone, Bytes transmitted);

  // ---- for the control channel
  struct Released {
    std::vector<Acknowledged> chunks;
    Bytes payload{0};
  };
  // What the peer says of chunks; protocol_error for some that were never sent.
  Result<Released> acknowledge(const std::vector<Range>& received, const std::vector<Range>& released);
  // Those who wait for it, and the user, hear of it.
  void announce(const Released& released);

  const SendQueue& queue() const { return queue_; }
  Bytes payload_acknowledged() const { return payload_acknowledged_; }
  void add_to(Stats& stats) const;

 private:
  void count(const Outgoing& chunk);

  SessionLife& life_;
  SendQueue queue_;
  std::vector<std::shared_ptr<DataStream>> idle_;  // waiting for work, longest first
  std::map<Channel, std::function<void(std::uint64_t)>> listeners_;
  std::function<void(Sequence)> of_all_;
  platform::Event room_, acknowledged_;
  Bytes payload_sent_{0}, payload_acknowledged_{0}, resent_{0};
  std::uint64_t chunks_sent_ = 0, chunks_resent_ = 0;
};

}  // namespace dwcp::amst
