// The parts of one side of a session, without the whole that makes them look and judge: a test does that itself, and
// plays the peer and the network by lines whose every figure it sets.
#pragma once

#include <gtest/gtest.h>

#include "engine/amst/stand_ins.hpp"
#include "engine/amst/stream_count.hpp"
#include "engine/amst/tail_watch.hpp"
#include "tests/unit/engine/amst/hand_platform.hpp"

namespace dwcp {
template <class Tag>
void PrintTo(const Quantity<Tag>& quantity, std::ostream* out) {
  *out << quantity.value;
}
}  // namespace dwcp

namespace dwcp::amst::test {

using namespace std::chrono_literals;

constexpr std::size_t without_end = std::numeric_limits<std::size_t>::max();
inline const Failure by_the_test{Errc::cancelled, "by the test"};

// The peer's end of a path: 10.0.PATH.2:4700.
Endpoint far_end(unsigned path);

class Line final : public Transport {
 public:
  struct Frame {
    wire::FrameHeader header;
    ByteVector body;
  };

  Line(HandPlatform& platform, wire::FrameRules rules);

  void bring(ByteSpan bytes);
  void bring_chunk(std::uint64_t sequence, Bytes size);
  void end_input(ErrorCode error = asio::error::eof);
  void make_room(std::size_t bytes = without_end);
  // The whole frames that were written since the last call.
  std::vector<Frame> take_frames();
  // The same in words: "1 2 probe".
  std::string take();

  PathSample sample;
  Endpoint from, to;
  Carrier by = Carrier::tcp;
  std::size_t room = without_end;  // bytes that it takes before a writer has to wait
  std::exception_ptr write_failure;
  bool refuses_congestion = false;
  bool reader_lingers = false;  // when it is closed, until end_input()
  std::function<void()> on_write;

  std::size_t written = 0;
  unsigned shutdowns = 0, congestion_asked = 0;
  bool closed = false;

  Executor executor() const override { return lane_; }
  Task<std::size_t> read_some(platform::ReadBuffers into) override;
  Task<std::size_t> write_some(platform::WriteBuffers buffers) override;
  void shutdown_send() override { ++shutdowns; }
  void close() override;
  PathSample path() const override { return sample; }
  void set_congestion(CongestionControl wanted) override;
  Endpoint local() const override { return from; }
  Endpoint remote() const override { return to; }
  Carrier carrier() const override { return by; }

 private:
  Executor lane_;
  wire::FrameRules rules_;
  platform::Event changed_;
  ByteVector in_, out_;
  std::size_t read_ = 0;
  ErrorCode input_end_;
};

struct Side {
  // The path is silent only when a test takes it away.
  SessionConfig config{.silence_limit = 24h};
  unsigned paths = 1;  // that it dials; 0: it accepts
  Bytes peer_window = MiB(64);
  std::uint64_t features = wire::feature_chunk_checksums | wire::feature_probes;
};

class Parts final : public SessionLife {
 public:
  Parts(HandPlatform& on, const Side& side);

  void end(Failure reason, Farewell) override;
  void update_state(std::string_view cause) override { last_cause = cause; }
  void tell_peer() override { ++tellings; }

  void set_state(State state) { state_ = state; }
  void have_been_suspended() { ++suspensions_; }
  void begin_to_close() { closing_ = true; }
  void cancel() { scope_.cancel(); }
  std::string trouble() const { return last_trouble_.detail; }

  std::string last_cause;
  unsigned tellings = 0;

  Sending sending{*this};
  Receiving receiving{*this};
  Paths paths{*this};
  DataStreams streams{*this, sending, receiving, paths};
  ControlChannel control{*this, sending, receiving, streams};
  Pace pace{*this, sending, control, streams};
  TailWatch tail_watch{*this, sending.queue(), control, streams};
  PathTrials trials{*this, sending, streams};
  StreamCount count{*this, sending, paths, control, pace, trials, streams};
  StandIns stand_ins{*this, sending.queue(), control, pace, paths, streams};
};

// Each of its functions lets everything run that follows at the same time, unless it says otherwise.
class Rig {
 public:
  explicit Rig(const Side& side = {});
  ~Rig();
  Parts* operator->() { return parts_.get(); }

  void run() { platform.run(); }
  void pass(Duration time) { platform.pass(time); }
  // "waits", then "done" or what it threw. Nothing runs yet.
  using Fate = std::shared_ptr<std::string>;
  Fate start(Task<void> task);

  // ---- streams, by the ids of their connections
  Line& join(std::uint64_t id, unsigned index, unsigned path = 0, Carrier by = Carrier::tcp);
  Line& line(std::uint64_t id) { return *lines_.at(id); }
  const DataStream& stream(std::uint64_t id);
  bool is_settled(std::uint64_t id) { return !parts_->streams.find(ConnectionId(id)); }
  bool is_let_go(std::uint64_t id) const { return lines_.at(id).use_count() == 1; }  // its line
  void lose(std::uint64_t id);
  void peer_ends(std::uint64_t id);
  void set_doubtful(std::uint64_t id, bool doubtful = true);
  // As though it had written so much more.
  void carry(std::uint64_t id, Bytes amount);
  bool look();
  Failure set_congestion(std::uint64_t id, CongestionControl wanted);

  // ---- chunks
  Fate start_sending(Bytes size, ChunkOptions options = {});  // nothing runs yet
  Fate send(Bytes size, Priority priority = Priority::background);
  void send_together(unsigned chunks, Bytes size, Priority priority = Priority::background);
  // From now on lines take nothing, and chunks wait for them.
  void keep_busy();
  void peer_has(Range range);
  void peer_releases(Range range);
  // As though so much more had been sent and released.
  void acknowledge(Bytes payload);
  // Pace has seen this rate; it takes four seconds, from the beginning.
  void have_carried(BitRate rate);

  // ---- the control connection
  void cut();
  void mend();
  void outage(Duration time);
  void measure_round_trip(Duration time);
  bool answers = false;              // heartbeats, at once
  std::vector<Duration> heartbeats;  // when they were written, since the beginning

  // ---- what is seen; each but stats() since it was last asked
  // Records whose names begin like that, a line each, without "amst." and the peer.
  std::string told(std::string_view beginning = "");
  bool may_dial() { return run(), std::exchange(may_dial_, false); }
  bool changed() { return run(), std::exchange(changed_, false); }
  Stats stats();

  HandPlatform platform;
  PathSample usual;  // of lines that join

 private:
  void read_control();

  const TimePoint began_ = platform.now();
  std::shared_ptr<Parts> parts_;
  std::map<std::uint64_t, std::shared_ptr<Line>> lines_;
  std::shared_ptr<Line> control_;
  std::size_t room_ = without_end;  // of lines that join
  bool may_dial_ = false, changed_ = false;
};

}  // namespace dwcp::amst::test
