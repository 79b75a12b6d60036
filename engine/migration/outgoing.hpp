// One migration as its source. Internal to this folder.
//   outgoing.cpp        the course of it, from the intent to the hand-over or the rollback
//   outgoing_choice.cpp how the guest travels, where that is left to the engine
//   outgoing_share.cpp  what it takes of lines that several share
//   outgoing_verdict.cpp what a cluster is asked, where there is one
//   outgoing_watch.cpp  what is measured under way, and what is done about it
#pragma once

#include "engine/migration/agent_state.hpp"
#include "engine/migration/convergence.hpp"
#include "engine/migration/disk_lag.hpp"
#include "engine/migration/path_estimate.hpp"
#include "engine/migration/path_watch.hpp"
#include "engine/migration/standstill.hpp"
#include "engine/migration/stream_sender.hpp"
#include "engine/migration/watch_over.hpp"

namespace dwcp::migration {

class Outgoing : public std::enable_shared_from_this<Outgoing> {
 public:
  // `may_compress`: the hypervisors, streams that are carried.
  Outgoing(std::shared_ptr<Agent::State> agent, Request request, bool may_compress)
      : agent_(std::move(agent)),
        request_(std::move(request)),
        may_compress_(may_compress),
        movement_(request_.movement),
        changed_(agent_->platform, agent_->platform.control()) {
    report_.vm = entry_.vm = request_.vm;
    watched_->may_stand = request_.policy.switchover_timeout;
  }

  Task<Report> run();
  bool cancel();
  // Nobody waits for it any more.
  void leave() { watched_->over = true; }
  // After run(): it is worth another migration, which encodes.
  bool begins_anew() const;
  // Or one in which the hypervisors do not compress.
  bool compression_failed() const;

 private:
  MoveOptions options() const;
  // Throws when it was called off.
  void heed_user() const;
  Task<void> begin();
  bool may_choose() const;
  bool path_is_fast() const;
  // The rate that is known of the path is the line's, and no processor's.
  bool line_limits() const;
  // What the path carries, where that is little enough for carried streams to be compressed.
  std::optional<BitRate> rate_worth_compressing() const;
  Task<void> choose();
  void leave_slow_path(const Measurement& now);
  // With the destination, on what is moved and how, in the newest version that both speak.
  Task<void> agree(Offer terms);
  Task<void> reach();
  // Unless it takes longer than the user allows.
  Task<void> while_in_time(Task<void> step);
  // Until nobody is before it on a line that is slow.
  Task<void> take_turn();
  Task<void> look_at_line();
  void tell_of_turn(BitRate line);
  void fit_streams(Duration rtt);
  void encode_for_older_peer(Offer& terms);
  // Of a downtime: what no page causes.
  Duration fixed_cost() const;
  Task<void> connect();
  // Its answer; nothing when it does not speak the version of `terms`.
  Task<std::optional<Message>> offer(const Offer& terms, std::optional<KeptWindows::Kept>& kept);
  Task<void> move();
  Task<void> carry_stream();
  Task<void> listen();
  Task<void> steer();
  Task<void> until_next_look(const Decision& last);
  Task<void> act(const Decision& decision);
  Task<void> decide();
  Task<Epoch> highest_epoch(const std::string& uuid);
  Task<void> intend();
  Task<void> give_away();
  Task<void> ask_cluster();
  Verdict wanted() const;
  Task<void> hear_running(std::optional<Verdict>& verdict, platform::Scope& asking);
  Task<void> tell_of_waiting();
  Task<void> write_verdict();
  bool may_stop_guest();
  Task<void> hand_over();
  Task<void> roll_back(Failure why);
  Task<void> wait_until_prepared();
  Measurement measure() const;
  SenderCounters pipe_counters() const;
  void look_at_pipes();
  bool post_copy_on_timeout() const;
  Task<void> keep_time(const Decision& decision);
  void give_up_waiting(const Decision& decision);
  Duration downtime_if_stopped(const Decision& decision) const;
  void accept_downtime(Duration forecast);
  void tell(std::string reason);
  Task<void> fetch_rest();
  void watch_transfer(const Measurement& now);
  void claim_share();
  void take_share(const Measurement& now);
  void notice_stop();
  void notice_standstill();
  Bytes disks_behind() const;
  void watch_disks(const Decision& decision, const Measurement& now);
  void size_pipeline(const Decision& decision, const Measurement& now);
  void size_pipe_line(const Decision& decision, const Measurement& now);
  void tell_progress(const Decision& decision, const Measurement& now);
  Phase phase() const;
  void record_progress(const Decision& decision, const Measurement& now);
  void fill_report();

  std::shared_ptr<Agent::State> agent_;
  Request request_;
  const bool may_compress_;
  Movement movement_;  // that was asked for, or what suits the path
  Report report_;
  platform::Event changed_;
  Entry entry_;
  TimePoint started_{}, transfer_began_{};
  std::optional<TimePoint> stopped_;  // the guest stands still since
  Duration journal_cost_{0};          // of one durable record, measured
  Duration setup_{0};                 // what the hypervisors have taken outside of transfer and downtime

  std::shared_ptr<amst::Session> session_;
  std::optional<unsigned> streams_;  // of its sessions; none: as configured
  std::shared_ptr<PipeBoard> pipes_;
  EncodingConfig encoding_;               // within the memory that there was at the beginning
  hde::KeptWindow window_;                // that the sender begins with
  std::unique_ptr<StreamSender> sender_;  // of pre-copy
  // Of post-copy, where the hypervisors' own streams go through pipes: what these carry.
  std::optional<PathEstimate> pipe_path_;
  // What may wait in line, unless the path is known to be fast or slow: processors are late to answer at times.
  static constexpr Bytes pipe_line_usual = MiB(1);
  Bytes pipes_carried_{0}, pipe_line_ = pipe_line_usual;  // so far, at the last look; and what may wait in line
  BitRate pipe_link_{0};                                  // for which pipes compress
  std::unique_ptr<OutgoingGuest> guest_;
  Bytes memory_{0};     // of the guest
  std::string agreed_;  // what the destination's hypervisor said to its description
  const std::shared_ptr<Watched> watched_ = std::make_shared<Watched>();
  std::optional<Convergence> convergence_;
  std::optional<PathWatch> path_watch_;
  std::optional<Standstill> standstill_;   // of the destination
  std::optional<TimePoint> silent_since_;  // that is
  std::string note_;                       // what was told last
  bool all_sent_ = false;                  // the destination has been told that the stream is at its end
  bool prepared_ = false, cancelled_ = false, decided_ = false;
  bool intended_ = false;       // the cluster has heard that the guest is to move here, or may have
  bool given_away_ = false;     // or that this host has it no more
  bool waits_to_stop_ = false;  // the guest, for a majority of the cluster
  Bytes held_limit_{0};         // within which it would have been stopped
  bool verdict_written_ = false;
  Duration expected_deciding_{0};  // of the downtime that is forecast: the cluster's part
  Progress told_;                  // last
  bool timed_out_ = false;         // and what the policy says of that was done, or is being done
  bool switched_ = false;          // to post-copy
  bool fetching_ = false;          // the destination runs the guest, and fetches its pages
  bool late_ = false;              // it was told that it cannot be over in time
  bool too_slow_ = false;          // the path, for streams that are not encoded
  bool compressed_ = false;        // by the hypervisors
  bool probe_filled_line_ = false;
  bool disks_begun_ = false;
  DiskLag disk_lag_;
  bool told_of_disks_ = false;
  ErrorCode failure_;  // what ended it
};

}  // namespace dwcp::migration
