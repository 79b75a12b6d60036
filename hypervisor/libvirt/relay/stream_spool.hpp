// Keeps a guest running while its streams stall. QEMU's auto-converge timer blocks the guest until a stalled stream has
// moved by a few pages (unblock.hpp), so the agent reads those into memory, and sends them when the path returns.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <vector>

#include "hypervisor/libvirt/host/stream_guard.hpp"
#include "hypervisor/libvirt/relay/sockets.hpp"

namespace dwcp::libvirt {

// The reading side of one stream. On the socket's executor, except size() and executor().
class StreamSpool {
 public:
  static constexpr Bytes step = KiB(512);  // a multifd packet

  StreamSpool(platform::Platform& platform, std::shared_ptr<Socket> socket);

  // As read_some() of the socket, spooled bytes first.
  Task<std::size_t> read_some(MutableByteSpan into);
  // Spools up to `step` without waiting, if nobody has read for `stall`.
  void absorb(Duration stall);
  // Has the stream drained if it closes from now on. Null: no longer.
  void set_guard(const StreamGuard* guard);
  Bytes size() const { return Bytes(size_); }
  Executor executor() const;

 private:
  std::size_t take_spooled(MutableByteSpan into);

  platform::Platform& platform_;
  const std::shared_ptr<Socket> socket_;
  std::unique_ptr<StreamLease> lease_;
  std::deque<ByteVector> pieces_;
  std::size_t taken_ = 0;  // of the first piece
  std::atomic<std::size_t> size_ = 0;
  std::optional<TimePoint> unread_since_;  // none: a read waits for QEMU
};

// The spools of one migration. On the control executor.
class StreamSpools {
 public:
  struct Limits {
    Bytes size;      // of all spools, to within a step of each
    Duration stall;  // a shorter one is the back-pressure of a slow path
  };
  static constexpr Limits usual{MiB(256), std::chrono::seconds(3)};

  explicit StreamSpools(platform::Platform& platform, Limits limits = usual) : platform_(platform), limits_(limits) {}

  // The stream's reader owns the result.
  std::shared_ptr<StreamSpool> add(std::shared_ptr<Socket> socket);
  // Call it repeatedly while QEMU does not answer. Does nothing once is_full().
  void absorb();
  // For the streams that exist.
  void set_guard(const std::shared_ptr<const StreamGuard>& guard);
  Bytes size() const;
  bool is_full() const { return size() >= limits_.size; }

 private:
  platform::Platform& platform_;
  const Limits limits_;
  bool is_guarded_ = false, reported_full_ = false;
  std::vector<std::weak_ptr<StreamSpool>> spools_;
};

}  // namespace dwcp::libvirt
