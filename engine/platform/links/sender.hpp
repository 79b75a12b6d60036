// One connection's way out over a link: what was written waits for the link, travels, and is handed to the connection
// below when it arrives. What is under way when the connection is closed still arrives, as with TCP.
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <vector>

#include "engine/platform/links/link.hpp"
#include "engine/platform/links/meter.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::platform::links {

// It delivers on the connection's executor, and may be called from another. It lives until all has arrived, whoever
// holds it.
class Sender : public std::enable_shared_from_this<Sender> {
 public:
  // That wait for the link: as much as the kernel takes (engine/platform/native/tcp_tuning.hpp).
  static constexpr Bytes unsent_max = MiB(1);
  // On their way and not acknowledged: a window that does for 1 Gbit/s and 130 ms.
  static constexpr Bytes under_way_max = MiB(16);
  // After close(), for a peer that takes nothing any more.
  static constexpr Duration patience = std::chrono::seconds(30);

  Sender(Platform& platform, Stream below, std::shared_ptr<Link> link);

  void write(const WriteBuffers& buffers, Handler handler);
  void end();    // the peer reads end of file after all that was written
  void close();  // the same, and then the connection below is closed
  // Is only told of: nothing is congested here. The connection below keeps its own, which suits this machine.
  void set_congestion(CongestionControl wanted);
  PathSample path();

 private:
  // So many bytes that they take the link about a millisecond.
  struct Piece {
    ByteVector bytes;
    TimePoint ready{};    // when its last byte was written
    TimePoint arrives{};  // at the peer
    bool last = false;    // nothing follows it
    Meter::Departure departure;
  };

  std::size_t take(TimePoint now);
  void try_write(TimePoint now);
  void complete_write(const ErrorCode& error, std::size_t count = 0);
  void queue_end();
  void advance();
  void send(TimePoint now);
  void deliver(TimePoint now);
  void delivered(const ErrorCode& error, std::size_t count);
  void wake_for_what_comes();
  void fail(const ErrorCode& error);
  void let_go();

  std::mutex lock_;  // guards all members
  Platform& platform_;
  Stream below_;
  const std::shared_ptr<Link> link_;
  const std::size_t piece_size_;
  Meter meter_;
  Timer timer_;
  TimePoint wakes_at_ = TimePoint::max(), gives_up_at_ = TimePoint::max();

  CongestionControl congestion_ = CongestionControl::platform_default;

  // A write that waits is owned by a wait on `write_owner_`, which never expires. A killed process drops its timers,
  // and so destroys the writer's coroutine, which in turn holds this object.
  Timer write_owner_;
  std::weak_ptr<Handler> write_;
  WriteBuffers write_buffers_;
  ErrorCode error_;  // final: every later write ends with it
  bool ended_ = false, closed_ = false, delivering_ = false;

  std::deque<Piece> waiting_, travelling_;
  Bytes unsent_{0};
  TimePoint left_{}, arrived_{};  // the last piece that left, and arrives last
  std::size_t front_delivered_ = 0;
  std::vector<ByteVector> spare_;
};

}  // namespace dwcp::platform::links
