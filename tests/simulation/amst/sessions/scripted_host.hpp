// A host with the simulator's clock and no network: the far end of each of its connections and queue pairs is the test.
// Nothing takes time on the way, so that a test can tell to the nanosecond when something is said.
#pragma once

#include <deque>
#include <limits>
#include <map>

#include "engine/amst/session.hpp"
#include "engine/platform/event.hpp"
#include "sim/world.hpp"

namespace dwcp::amst::test {

constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

// Adds to a list of what happened: "one; another".
void note(std::string& list, const std::string& what);

class Line final : public platform::StreamBackend {
 public:
  Line(Executor on, Endpoint here, Endpoint there) : executor_(std::move(on)), local_(here), remote_(there) {}
  // The host's end; it closes with its last copy.
  static platform::Stream stream_of(const std::shared_ptr<Line>& line);

  // ---- the test's end
  void say(ByteSpan bytes);
  // Behind what was said. Any other reason than eof breaks writes, too.
  void hang_up(ErrorCode reason = asio::error::eof);
  // From now on so many bytes are taken, and then the writer waits.
  void take_only(std::size_t bytes);

  ByteVector written;
  std::string ending;               // "end" of the host's direction, "closed"
  std::vector<std::size_t> writes;  // their sizes
  std::size_t reads = 0;            // that brought something
  std::size_t piece = unlimited;    // the most of one read or write
  std::size_t low_water = 0;        // the last that was asked for
  ErrorCode write_fails;
  PathSample sample;

  // ---- the host's end
  Executor executor() const override { return executor_; }
  void read_some(platform::ReadBuffers into, platform::Handler handler) override;
  void write_some(platform::WriteBuffers from, platform::Handler handler) override;
  void set_receive_low_water(std::size_t bytes) override { low_water = bytes; }
  void shutdown_send() override;
  void close() override;
  void set_congestion(CongestionControl wanted) override { sample.congestion = wanted; }
  Endpoint local() const override { return local_; }
  Endpoint remote() const override { return remote_; }
  PathSample path_sample() const override { return sample; }

 private:
  void go_on();

  const Executor executor_;
  const Endpoint local_, remote_;
  ByteVector said_;
  std::size_t read_to_ = 0, room_ = unlimited;
  ErrorCode over_;
  bool closed_ = false;
  platform::ReadBuffers into_;
  platform::WriteBuffers from_;
  platform::Handler reader_, writer_;
};

class Pair final : public platform::QueuePair {
 public:
  explicit Pair(const platform::QueuePairOptions& options) : exposed_(options.exposed.value), own_(options.own.value) {}

  MutableByteSpan exposed() override { return exposed_; }
  MutableByteSpan own() override { return own_; }
  ByteVector address() const override { return ByteVector(4, std::byte{'h'}); }
  void connect(ByteSpan to, Events wanted) override;
  void write(std::size_t from, std::size_t length, std::size_t to, std::uint32_t immediate) override;
  void close() override { note(posted, "closed"); }

  Events events;
  std::string peer;    // that it was connected to
  std::string posted;  // "probe; data 100 at 4096; credits 2; end; closed"
  ByteVector carried;  // by all writes

 private:
  ByteVector exposed_, own_;
};

// What waits at a listener.
struct Door {
  Door(platform::Platform& host, Endpoint where, CongestionControl wanted)
      : at(where), congestion(wanted), knocked(host, host.control()) {}
  const Endpoint at;
  const CongestionControl congestion;
  std::deque<std::shared_ptr<Line>> waiting;  // null: accepting fails, for want of descriptors
  platform::Event knocked;
  bool closed = false;
};

struct Dial {
  TimePoint at;
  Endpoint to;
  CongestionControl congestion;
  std::shared_ptr<Line> line = {};  // null: it was not connected
  Duration lasted{0};               // until one that got no answer was given up
};

class ScriptedHost final : public platform::Platform {
  sim::World world_;  // first: it outlives the timers and executors of all below
  platform::Platform& process_;

 public:
  ScriptedHost();
  // Virtual time, and all that is to happen at its end.
  void pass(Duration time);

  std::vector<std::shared_ptr<Door>> doors;
  std::deque<Dial> dials;
  std::map<asio::ip::address, ErrorCode> troubles;  // of dialing there; timed_out: no answer comes
  bool rdma = false, rdma_at_address = true;
  Failure rdma_refusal;
  std::vector<std::shared_ptr<Pair>> pairs;
  std::vector<unsigned> lanes_asked;
  std::vector<std::string> records;  // "name key=value ..."
  platform::Liar* speaker = nullptr;

  Executor control() override { return process_.control(); }
  unsigned lanes() const override { return 3; }
  Executor lane(unsigned index) override;
  TimePoint now() const override { return process_.now(); }
  platform::WallTime wall_time() const override { return process_.wall_time(); }
  platform::Timer timer(Executor on) override { return process_.timer(std::move(on)); }
  Task<platform::Stream> connect(Endpoint to, platform::StreamOptions options, Executor on) override;
  std::unique_ptr<platform::Listener> listen(Endpoint at, platform::StreamOptions options) override;
  platform::Datagram datagram(Endpoint at) override { return process_.datagram(at); }
  bool has_rdma() const override { return rdma; }
  std::shared_ptr<platform::QueuePair> queue_pair(const asio::ip::address&, const platform::QueuePairOptions& options,
                                                  Executor) override;
  platform::Storage& storage() override { return process_.storage(); }
  platform::Compute& compute() override { return process_.compute(); }
  Bytes memory_available() override { return process_.memory_available(); }
  Random random(std::string_view purpose) override { return process_.random(purpose); }
  void entropy(MutableByteSpan into) override { process_.entropy(into); }
  platform::Liar* liar() override { return speaker; }
  void record(std::string_view name, platform::Fields fields) override;
};

// Port 4700 of that address.
Endpoint place(const std::string& address);

}  // namespace dwcp::amst::test
