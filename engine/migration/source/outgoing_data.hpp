// Starts the transfer, measures it, and sizes its queues: those of the encoder, or of the pass-through pipes.
#pragma once

#include "engine/migration/path/path_estimate.hpp"
#include "engine/migration/source/convergence/pass_counter.hpp"
#include "engine/migration/source/outgoing_choice.hpp"
#include "engine/migration/source/pipeline/stream_sender.hpp"

namespace dwcp::migration {

class DataPath {
 public:
  DataPath(Attempt& attempt, Strategy& strategy) : attempt_(attempt), strategy_(strategy) {}

  Task<void> start(hde::KeptWindow window);
  StreamSender* sender() const { return sender_.get(); }  // null unless memory is encoded
  TimePoint began() const { return transfer_began_; }
  bool pipes_are_busy() const;
  // The destination has had most of the disks so far, so the traffic says little about the path.
  bool skips_disks() const { return skips_disks_; }
  Bytes disks_behind() const;
  // Updates the estimates that measure() uses.
  void poll();
  Measurement measure() const;
  void watch_transfer(const Measurement& now);
  void size_pipeline(const Decision& decision, const Measurement& now, bool disks_first);
  void fill_report();
  bool needs_pass_through() const { return sender_ && sender_->needs_pass_through(); }

 private:
  void collect_warnings();
  // The pipes' queue limit on a path that is not known to be fast or slow. It covers scheduling delays.
  static constexpr Bytes pipe_line_usual = MiB(1);

  void look_at_pipes();
  void follow_comparison();
  amst::Stats transport_stats() const;
  void note_direct_path();
  SenderCounters pipe_counters() const;
  void size_pipe_line(const Decision& decision, const Measurement& now);

  Attempt& attempt_;
  Strategy& strategy_;
  std::unique_ptr<StreamSender> sender_;
  PassCounter passes_;
  TimePoint transfer_began_{};
  std::optional<PathEstimate> pipe_path_;
  Bytes sent_directly_{0}, pipes_carried_{0}, pipe_line_ = pipe_line_usual;
  BitRate pipe_link_{0};  // the rate for which the pipes choose their codec
  bool skips_disks_ = false, estimate_restarted_ = false;
};

}  // namespace dwcp::migration
