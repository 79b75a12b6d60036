// Base classes for decorators of the Platform port. They forward everything that a subclass does not override.
#pragma once

#include "engine/platform/filler.hpp"

namespace dwcp::platform {

class PlatformDecorator : public Platform, public FillerSupport {
 public:
  // `inner` outlives the decorator.
  explicit PlatformDecorator(Platform& inner) : inner_(inner) {}

  Task<Stream> connect(Endpoint to, StreamOptions options, Executor on) override {
    return inner_.connect(std::move(to), options, std::move(on));
  }
  std::unique_ptr<Listener> listen(Endpoint at, StreamOptions options) override { return inner_.listen(at, options); }
  Datagram datagram(Endpoint at) override { return inner_.datagram(at); }
  bool has_rdma() const override { return inner_.has_rdma(); }
  std::shared_ptr<QueuePair> queue_pair(const asio::ip::address& at, const QueuePairOptions& options,
                                        Executor on) override {
    return inner_.queue_pair(at, options, std::move(on));
  }
  Bytes stream_window_max() const override { return inner_.stream_window_max(); }
  bool uses_filler() const override { return platform::uses_filler(inner_); }

  Executor control() override { return inner_.control(); }
  unsigned lanes() const override { return inner_.lanes(); }
  Executor lane(unsigned index) override { return inner_.lane(index); }
  TimePoint now() const override { return inner_.now(); }
  WallTime wall_time() const override { return inner_.wall_time(); }
  Timer timer(Executor on) override { return inner_.timer(std::move(on)); }
  Storage& storage() override { return inner_.storage(); }
  Compute& compute() override { return inner_.compute(); }
  Bytes memory_available() override { return inner_.memory_available(); }
  StageTimes processor_times() override { return inner_.processor_times(); }
  Random random(std::string_view purpose) override { return inner_.random(purpose); }
  void entropy(MutableByteSpan into) override { inner_.entropy(into); }
  bool maybe(std::string_view point) override { return inner_.maybe(point); }
  Liar* liar() override { return inner_.liar(); }
  void record(std::string_view name, Fields fields) override { inner_.record(name, std::move(fields)); }

 private:
  Platform& inner_;
};

class StreamDecorator : public StreamBackend {
 public:
  explicit StreamDecorator(Stream inner) : inner_(std::move(inner)) {}

  Executor executor() const override { return inner_.get_executor(); }
  void read_some(ReadBuffers into, Handler handler) override { inner_.async_read_some(into, std::move(handler)); }
  void write_some(WriteBuffers from, Handler handler) override { inner_.async_write_some(from, std::move(handler)); }
  void set_receive_low_water(std::size_t bytes) override { inner_.set_receive_low_water(bytes); }
  void shutdown_send() override { inner_.shutdown_send(); }
  void close() override { inner_.close(); }
  void set_congestion(CongestionControl wanted) override { inner_.set_congestion(wanted); }
  Endpoint local() const override { return inner_.local(); }
  Endpoint remote() const override { return inner_.remote(); }
  PathSample path_sample() const override { return inner_.path_sample(); }

 private:
  Stream inner_;
};

}  // namespace dwcp::platform
