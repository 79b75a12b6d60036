// Hands encoded batches to the session, keeps its queue short, and measures the path by their acknowledgements.
#pragma once

#include "engine/migration/path/path_estimate.hpp"
#include "engine/migration/source/pipeline/send/send_order.hpp"
#include "engine/migration/source/pipeline/stage_context.hpp"

namespace dwcp::migration {

class SendStage {
 public:
  explicit SendStage(StageContext& context)
      : context_(context),
        queue_moved_(context.platform, context.platform.control()),
        order_(context.platform),
        path_(context.platform.now()) {}

  // The batch copies from earlier ones. If it overtook them, the session's window could fill up with batches that wait
  // for one that has no room.
  void keep_in_order(hde::BatchId batch) { order_.add(batch); }
  // Takes the batch's payload.
  Task<void> send(hde::Encoded& batch, amst::Priority priority);
  void acknowledge(hde::BatchId batch) { release(in_flight_.extract(batch).mapped()); }
  bool has_batches_in_flight() const { return !in_flight_.empty(); }
  // The same pacing and accounting for a chunk that the caller sends.
  Task<void> reserve(Bytes size);
  void release(Bytes size);

  void work_in_bulk();
  // The queue holds only what the path carries within `waiting`.
  void keep_queue_short(Duration waiting);
  bool is_in_bulk() const { return is_in_bulk_; }
  Bytes queue_limit() const { return queue_limit_; }

  // What is in flight now has waited at the destination, and its acknowledgements will come in a burst.
  void begin_measuring();
  // If a sample is due, takes it and returns the bytes that were acknowledged since the last one.
  std::optional<Bytes> sample_path();
  PathEstimate& path() { return path_; }
  BitRate link() const { return link_; }  // 0: unknown
  Bytes made() const { return made_; }
  Bytes acknowledged() const { return acknowledged_; }

 private:
  Task<void> take_room(Bytes size);

  StageContext& context_;
  platform::Event queue_moved_;  // StageContext::changed would wake the waiting batches for every read
  SendOrder order_;
  PathEstimate path_;
  std::map<hde::BatchId, Bytes> in_flight_;
  Bytes made_{0}, unacknowledged_{0}, acknowledged_{0}, unmeasured_{0};
  Bytes queue_limit_ = bulk_line_least;
  BitRate link_{0};
  bool is_in_bulk_ = true;
};

}  // namespace dwcp::migration
