// A disk's pipe at the source, whose writes are answered by WriteBehind until it is settled.
#pragma once

#include <atomic>

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/event.hpp"
#include "hypervisor/libvirt/relay/write_behind.hpp"

namespace dwcp::libvirt {

class WriteBehindPipe final : public migration::Pipe {
 public:
  WriteBehindPipe(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe)
      : WriteBehindPipe(platform, std::move(pipe), platform.control()) {}
  // All coroutines run on `executor`. why_lost() and write_failed() are safe on any.
  WriteBehindPipe(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe, const Executor& executor)
      : platform_(platform), executor_(executor), pipe_(std::move(pipe)), changed_(platform, executor) {}
  const Executor& executor() const { return executor_; }

  // Nothing travels but while this runs: until both directions have ended. What ends it earlier is thrown by all other
  // calls, too.
  Task<void> run();
  // No further write is answered here. Returns when the destination has confirmed those that were; throws if it never
  // will.
  Task<void> settle();
  // Why the destination lacks writes that QEMU takes for done; empty if it does not, or may still get them.
  std::string why_lost() const { return lost_ ? failure_->detail : ""; }
  // That is a write which the destination answered with an error, and no connection that ended.
  bool write_failed() const { return write_failed_; }

  std::uint8_t purpose() const override { return pipe_->purpose(); }
  Task<std::size_t> read_some(MutableByteSpan into) override;
  Task<Slice> take() override;
  Task<void> write(ByteSpan bytes) override;
  Task<void> end() override;

 private:
  Task<void> send_requests();
  Task<void> hear_replies();
  Task<ByteVector> replies(std::size_t most);
  Task<void> change();

  platform::Platform& platform_;
  const Executor executor_;
  const std::shared_ptr<migration::Pipe> pipe_;
  WriteBehind writes_;
  platform::Event changed_;
  bool client_ended_ = false, server_ended_ = false, replies_ended_ = false;
  std::optional<Failure> failure_;
  std::atomic<bool> lost_ = false, write_failed_ = false;  // set after failure_
};

}  // namespace dwcp::libvirt
