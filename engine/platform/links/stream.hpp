// A connection over a link: it reads what comes by the connection below, and writes by a Sender.
#pragma once

#include <boost/asio/cancellation_signal.hpp>

#include "engine/platform/links/host.hpp"
#include "engine/platform/links/sender.hpp"

namespace dwcp::platform::links {

class LinkedStream final : public StreamBackend {
 public:
  // Of a connection that `host` began, over this link.
  LinkedStream(std::shared_ptr<Host> host, Stream below, std::shared_ptr<Link> link);
  // Of one that it accepted. Who is at the other end is known once he has spoken; it may be somebody to whom no link
  // leads, and then all is written to the connection below.
  LinkedStream(std::shared_ptr<Host> host, Stream below);
  ~LinkedStream() override;

  Executor executor() const override { return executor_; }
  void read_some(ReadBuffers buffers, Handler handler) override;
  void write_some(WriteBuffers buffers, Handler handler) override;
  void set_receive_low_water(std::size_t bytes) override {
    if (!closed_) below_.set_receive_low_water(bytes);
  }
  void shutdown_send() override;
  void close() override;
  void set_congestion(CongestionControl wanted) override;
  Endpoint local() const override { return below_.local(); }
  Endpoint remote() const override { return below_.remote(); }
  PathSample path_sample() const override;

 private:
  // Shared with the read that is pending.
  struct Reading {
    asio::cancellation_signal cancel;
    bool heard = false;  // something came, or the end
  };
  struct ReadDone;
  Sender* sender() const;  // null: not known yet, or there is no link

  const std::shared_ptr<Host> host_;
  const Executor executor_;
  mutable Stream below_;
  const bool began_here_;
  const std::shared_ptr<Reading> reading_ = std::make_shared<Reading>();
  mutable bool searched_;
  mutable std::shared_ptr<Sender> sender_;
  bool closed_ = false;
};

}  // namespace dwcp::platform::links
