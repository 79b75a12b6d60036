// The data streams of a session: how they join, read, write and end.
//
// Ends. Either side may see the end of a stream first. Each side closes it, tells in `stream_gone`, after acknowledging
// all that it read from it, that it reads no more; only when the peer has said so are the chunks that were out on it
// sent again. So nothing is sent twice that has arrived.
//
// Two streams of one index. The dialing side brings up a stand-in for a doubtful stream (stand_ins.hpp), which keeps
// the chunks that are out on it. The newest stream of an index is used, an older one only finishes: when nothing of the
// dialing side is out on it, that side ends its direction, the accepting side answers by the end of its own when
// nothing of it is out either, and then the stream ends as any other.
//
//   data_streams.cpp        joining, reading, and the orderly loss of one
//   data_streams_write.cpp  what control() and a stream's lane do to keep it busy
//   data_streams_look.cpp   what is seen of them
#pragma once

#include <map>
#include <memory>
#include <ranges>
#include <set>
#include <vector>

#include "engine/amst/pacer.hpp"
#include "engine/amst/paths.hpp"
#include "engine/amst/receiving.hpp"
#include "engine/amst/sending.hpp"

namespace dwcp::amst {

class DataStreams {
 public:
  DataStreams(SessionLife& life, Sending& sending, Receiving& receiving, Paths& paths);

  // ---- connections
  void adopt(ConnectionId id, unsigned index, std::shared_ptr<Transport> transport);
  void lose(ConnectionId id, const Failure& reason);
  void lose_all(const Failure& reason);
  // Whoever waits for work or for room looks again whether the session has ended.
  void wake_all();

  // ---- the control channel's: what the peer says, and what it is to be told
  void peer_ended(ConnectionId id);
  // The peer reads these, and no others that were there before the control connection on which it says so. (Later ones
  // may have joined before this is heard; ids are given in order.)
  void peer_reads(const std::vector<std::uint32_t>& connections, ConnectionId told_on);
  std::vector<std::uint32_t> still_read() const;
  // Those that we read no more, and the peer has not been told of.
  bool some_are_gone() const { return !gone_to_tell_.empty(); }
  std::vector<std::uint64_t> take_gone() { return std::exchange(gone_to_tell_, {}); }

  // ---- what is thought of them
  void set_doubtful(ConnectionId id, bool doubtful);
  void set_leaving(ConnectionId id, bool leaving);
  // A probe follows what the stream has written.
  void probe(ConnectionId id);
  // Another one sends what is out on it, too: the peer takes what comes first.
  void relieve(ConnectionId id, ConnectionId by);
  // One rate for all of them; 0: none.
  void set_rate(BitRate rate) { pacer_.set_rate(rate, life_.now()); }
  BitRate rate() const { return pacer_.rate(); }
  bool waits_for_rate() { return pacer_.delay(life_.now()) > Duration(0); }
  // Ends those in order that others have taken the place of, as far as nothing is out on them.
  void finish_spare();
  // On the stream's lane. Empty, or why the host refuses.
  Task<Failure> set_congestion(ConnectionId id, CongestionControl wanted);

  // ---- what is seen of them
  // Looks at each, on its lane. True: something has come from the peer since the last look.
  Task<bool> look();
  // Those that are not settled yet, in the order of their ids; most are open.
  auto all() const {
    return std::views::values(streams_) |
           std::views::transform([](const Stream& stream) -> const DataStream& { return *stream; });
  }
  const DataStream* find(ConnectionId id) const { return held(id).get(); }
  std::size_t open_count() const;
  // Segments that the transports sent again, about.
  Bytes sent_again() const { return sent_again_; }
  // As Session::path(); `rtt` where no stream knows one.
  PathSample path(Duration rtt) const;
  Bytes chunk_size() const;
  void add_to(Stats& stats) const;

 private:
  using Stream = std::shared_ptr<DataStream>;
  struct OnLane;

  Stream held(ConnectionId id) const;
  void make_room(unsigned index);
  void supersede_older(unsigned index);

  static Task<void> read(std::shared_ptr<DataStreams> self, Stream stream);
  void arrived(const Stream& stream, ReceivedChunk chunk);
  void reader_ended(const Stream& stream, const Failure& reason);
  bool input_ended_in_order(const DataStream& stream, const Failure& reason) const;
  void tell_gone(const Stream& stream);
  void lose(const Stream& stream, const Failure& reason);
  void closed(const Stream& stream, const Look& last);
  void peer_ended(const Stream& stream);
  void settle(const Stream& stream);

  Task<void> write(Stream stream);
  Task<void> write_batch(const Stream& stream, ChunkEncoder& batch);
  Task<void> write_unpaced(const Stream& stream, ChunkEncoder& batch);
  static Task<OnLane> write_on_lane(std::shared_ptr<DataStreams> self, Stream stream, ChunkEncoder* batch,
                                    std::uint64_t number);
  void give_ahead(const Stream& stream, std::uint64_t under_way, const Look& look);

  void report_path(const DataStream& stream);

  SessionLife& life_;
  Sending& sending_;
  Receiving& receiving_;
  Paths& paths_;
  Pacer pacer_;
  std::map<std::uint64_t, Stream> streams_;  // by connection id; also those that are not settled yet
  std::map<unsigned, StreamInfo> slots_;     // history by index
  std::vector<std::uint64_t> gone_to_tell_;
  // Streams that the peer has given up and that we do not have: no more, or not yet, its welcome being slower than
  // that.
  static constexpr std::size_t gone_early_max = 256;
  std::set<std::uint64_t> gone_early_;
  std::uint64_t lost_ = 0;
  Bytes sent_again_{0};
};

}  // namespace dwcp::amst
