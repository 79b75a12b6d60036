// What the sender and the receiver have in common.
#pragma once

#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/difference/pipes.hpp"

namespace dwcp::libvirt::difference {

class PipeEnd {
 public:
  PipeEnd(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe)
      : platform_(platform), pipe_(std::move(pipe)), changed_(platform, platform.control()) {}
  virtual ~PipeEnd() = default;

  // Starts run(), which is cancelled when the result is destroyed.
  static std::shared_ptr<migration::Pipe> start(const std::shared_ptr<PipeEnd>& end);

 protected:
  virtual Task<void> run(platform::Scope& scope) = 0;
  // As those of migration::Pipe.
  virtual Task<Slice> take() = 0;
  virtual Task<void> give(Slice bytes) = 0;
  virtual Task<void> end() = 0;

  // Waits for `changed_`. Throws what has ended run().
  Task<void> change();
  // None at the end of the pipe.
  Task<std::optional<Frame>> read_frame();
  Task<std::vector<security::GmacTag>> tags_of(security::GmacKey key, Slice piece);

  platform::Platform& platform_;
  const std::shared_ptr<migration::Pipe> pipe_;
  platform::Event changed_;

 private:
  class Handle;
  static Task<void> supervise(std::shared_ptr<PipeEnd> self);

  FrameReader frames_;
  std::exception_ptr failure_;
};

}  // namespace dwcp::libvirt::difference
