// The guest's stream from where it is read to until it is batches of pages and opaque pieces. Pure.
#pragma once

#include <memory>

#include "engine/migration/source/pipeline/read/page_collector.hpp"

namespace dwcp::migration {

// All that parses throws Error for a stream that cannot be read.
class StreamIntake {
 public:
  StreamIntake() : reader_(collector_) {}
  explicit StreamIntake(qemu_stream::ReaderOptions options) : reader_(collector_, std::move(options)) {}
  StreamIntake(const StreamIntake&) = delete;
  StreamIntake& operator=(const StreamIntake&) = delete;

  bool needs_buffer() const { return !buffer_ || buffer_->full(); }
  // Precondition: !has_gathered().
  void begin(platform::Buffer fresh);
  // Where to read to, for batches with so much content; 0: as large as they may be, which is `most`.
  MutableByteSpan room(Bytes batch, Bytes most);
  // So much of it was read. It is parsed soon, so that the end of a round is seen before much of the next one is read.
  void took(std::size_t count);

  bool has_gathered() const { return gathered_ > Bytes(0); }
  bool has_batch() const { return buffer_->full() || (batch_ > Bytes(0) && gathered_ >= batch_); }
  // Of all that was read.
  std::vector<Batch> take_batches();
  // The stream has ended.
  void finish();
  // The reader has rejected some bytes. An early end does not count.
  bool has_rejected() const { return has_rejected_; }

  PageCollector& collector() { return collector_; }
  const PageCollector& collector() const { return collector_; }

 private:
  void parse();

  PageCollector collector_;
  qemu_stream::Reader reader_;
  std::unique_ptr<StreamBuffer> buffer_;
  bool has_rejected_ = false;
  Bytes batch_{0};
  Bytes gathered_{0};  // of the stream, since batches were taken
};

}  // namespace dwcp::migration
