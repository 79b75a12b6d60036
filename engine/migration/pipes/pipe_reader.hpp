// The receiving half of a pipe: puts its segments in order, and decompresses them ahead of the reader.
#pragma once

#include <map>
#include <optional>
#include "engine/migration/pipes/pipe_chunks.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::migration {

class PipeReader : public std::enable_shared_from_this<PipeReader> {
 public:
  // `scope` runs the decompression. It must exist until fail() is called.
  PipeReader(platform::Platform& platform, std::shared_ptr<amst::Session> session, platform::Scope& scope)
      : platform_(platform), session_(std::move(session)), scope_(scope), changed_(platform, platform.control()) {}

  // `piece` lies within `delivery`. Throws Error(protocol_error).
  void add(const PipePiece& piece, const amst::Delivery& delivery);
  // The contents of the next segment, which is then released to the session. Empty at the end.
  Task<Slice> next();
  void fail(const Failure& why);

 private:
  struct Segment {
    PipePiece piece;
    amst::Delivery delivery;
    bool started = false;
    std::optional<Result<Slice>> contents = {};
  };
  void read_ahead();
  static Task<void> decompress(std::shared_ptr<PipeReader> self, std::shared_ptr<Segment> segment);

  platform::Platform& platform_;
  const std::shared_ptr<amst::Session> session_;
  platform::Scope& scope_;
  platform::Event changed_;
  std::map<std::uint64_t, std::shared_ptr<Segment>> segments_;  // by offset
  std::uint64_t read_ = 0;                                      // the offset of the next segment
  std::optional<std::uint64_t> end_;
  std::optional<Failure> failed_;
};

}  // namespace dwcp::migration
