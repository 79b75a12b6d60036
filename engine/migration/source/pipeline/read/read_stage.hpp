// Reads the guest's stream into batches, as far ahead as the later stages allow. Not reading is the back-pressure that
// reaches the hypervisor.
#pragma once

#include "engine/amst/features.hpp"
#include "engine/migration/hypervisor.hpp"
#include "engine/migration/source/pipeline/plan/plan_stage.hpp"
#include "engine/migration/source/pipeline/read/drain.hpp"
#include "engine/migration/source/pipeline/read/extent_intake.hpp"
#include "engine/migration/source/pipeline/read/head_start.hpp"
#include "engine/migration/source/pipeline/read/stream_intake.hpp"
#include "engine/migration/source/pipeline/send/opaque_sender.hpp"

namespace dwcp::migration {

class ReadStage {
 public:
  struct Downstream {
    LookupQueue& lookups;
    PlanStage& plan;
    SendStage& send;
    OpaqueSender& opaque;
  };
  ReadStage(StageContext& context, ReadAhead& ahead, Downstream next)
      : context_(context),
        ahead_(ahead),
        next_(next),
        pool_(context.platform, context.platform.control(), StreamBuffer::size, context.config.memory) {}

  // Before run(), in fleet simulations.
  void use_extents(ExtentSource& source) { extents_.emplace(source, context_.config, context_.batch_max()); }
  bool uses_extents() const { return extents_.has_value(); }
  // Called before run(), and runs beside it.
  Task<void> send_head_start(RamReader read, Bytes memory) {
    return head_start_.run(std::move(read), memory, collector_.reserve_version());
  }
  // Both run side by side, until the stream ends.
  Task<void> run(OutgoingGuest& guest);
  Task<void> flush_stale_batches();
  void acknowledge(hde::BatchId batch);

  // As those of StreamSender.
  void pace_rounds(Duration interval) { round_interval_ = interval; }
  void hold_back(bool held);
  void read_on(bool then_rest);
  bool is_resting() const { return is_resting_; }
  void let_hot_pages_wait(Bytes room);
  Bytes dirty_within(Bytes limit);
  std::string encoding_obstacle() const;
  bool is_ahead_of_stream() const { return head_start_.needs_prefix(); }
  const std::string& head_start_obstacle() const { return head_start_.obstacle(); }
  bool needs_pass_through() const;

  // A short drain ends before it has filled the path.
  bool may_fill_path() const;
  unsigned rounds() const { return extents_ ? extents_->turns() : collector_.turns(); }
  HotSet hot() { return extents_ ? extents_->hot().waiting() : collector_.waiting(); }
  Bytes memory_read() const { return memory_read_ + head_start_.sent() + next_.opaque.memory_sent(); }
  Bytes zero_read() const { return zero_read_; }
  // What the pages that are read and not yet encoded will take on the wire.
  Bytes wire_to_come() const { return ahead_.to_come() + ahead_.wire_of(next_.lookups.to_send()); }

 private:
  Task<bool> read_bytes(OutgoingGuest& guest, bool is_first);
  Task<bool> read_extent(OutgoingGuest& guest);
  void pass_on_batches();
  Task<void> flush();
  bool may_read();
  Task<void> rest_if_drained();
  Task<void> pace_round(OutgoingGuest& guest);
  Task<void> wait_for_planner(OutgoingGuest& guest);
  Bytes dirty_that_fits();
  Bytes under_way() const { return next_.send.made() + wire_to_come() - next_.send.acknowledged(); }
  TimePoint now() const { return context_.platform.now(); }

  StageContext& context_;
  ReadAhead& ahead_;
  const Downstream next_;
  const Duration rtt_ = context_.session->path().rtt_min;
  platform::BufferPool pool_;
  StreamIntake intake_{
      qemu_stream::with_side_sections((context_.session->peer().features & amst::feature_side_sections) != 0)};
  PageCollector& collector_ = intake_.collector();
  std::optional<ExtentIntake> extents_;
  HeadStart head_start_{context_, next_.lookups, next_.plan};
  Bytes memory_read_{0}, zero_read_{0};
  Bytes fits_{0}, fits_beside_{0};  // dirty_within(), and what was under way then
  std::optional<Drain> drain_;      // of a staged migration
  Duration round_interval_{0};
  TimePoint round_began_{};
  unsigned rounds_seen_ = 0, rounds_paced_ = 0;
  bool is_held_back_ = false, is_resting_ = false, has_ended_ = false;
};

}  // namespace dwcp::migration
