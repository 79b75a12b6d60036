// The destination's daemon as the source's libvirt sees it: calls come through a pipe of the migration's session, and
// only those of a migration are let through, which ask for what was approved.
//
// Finish, the call that ends a migration here, is where a hand-over is decided, and the source's libvirt discards its
// guest when that call succeeded. So the answer is held back until release_answer(); and in post-copy, where the call
// also starts the guest, the call itself until let_finish().
//
// Keepalives of the daemon are answered here, so that a lost path does not count as a dead client.
#pragma once

#include "engine/platform/event.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/relay/approval.hpp"
#include "hypervisor/libvirt/relay/relay.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"

namespace dwcp::libvirt {

// What becomes of Finish.
enum class FinishCall {
  pauses,  // passes at once, and is told to leave the guest paused
  waits,   // passes when the hand-over is decided: it starts the guest
  passes,  // with its answer: nothing is left to be decided
};

class RpcTunnel : public std::enable_shared_from_this<RpcTunnel> {
 public:
  RpcTunnel(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<Socket> daemon,
            FinishCall finish, Approval approval);

  // Carries calls and replies until the daemon's connection closes.
  Task<void> run();
  // Throws Error(hypervisor_failed) when the connection ends under a source that still counts on it. Returns when that
  // has called Finish, or has left: it knows why.
  Task<void> watch();
  // The source's part is done, and it called Finish. Throws Error(hypervisor_failed) when the source's libvirt gave up,
  // or the connection ended before.
  Task<void> finish_called();
  // The daemon did what Finish asks for. Throws Error(hypervisor_failed) with its words when it could not.
  Task<void> finish_done();
  // The source's libvirt will wait for ever, and never call Finish: who waits for that, or watches, is told why.
  void in_vain(std::string why);
  // Of FinishCall::waits. Once.
  Task<void> let_finish();
  // What the daemon answered to Finish, or will, is told to the source's libvirt.
  Task<void> release_answer();

  // Nothing: not yet.
  const std::optional<RpcAnswer>& answer() const { return answer_; }
  // The source asked in Finish that the guest stays paused.
  bool stays_paused() const { return stays_paused_; }
  bool ended() const { return ended_; }
  // Until then the guest cannot have run here.
  bool has_seen_finish() const { return finish_serial_.has_value(); }
  // The connection to the daemon ends, as soon as no call is under way there: the daemon does not forget those.
  void give_up();
  // Returns when that is so, or `patience` is over.
  Task<void> quiet(Duration patience);
  // The daemon is working on a call that precedes Finish.
  bool is_preparing() const { return under_way_ > 0 && !ended_ && !finish_serial_ && !given_up_; }

 private:
  Task<void> carry_calls();
  RpcVerdict judge(ByteVector& call);
  Task<void> carry_replies();
  Task<void> take_answer(ByteVector frame);
  Task<void> pass_answer(ByteVector frame);
  // Why it ended, with what the daemon refused before.
  std::string why(const std::string& ended) const;
  Task<void> to_daemon(ByteVector frame);
  Task<void> to_client(ByteVector frame);
  // Not while what the source's libvirt asked for may still count.
  void close_when_idle();
  void close();

  platform::Platform& platform_;
  std::shared_ptr<migration::Pipe> pipe_;
  std::shared_ptr<Socket> daemon_;
  FinishCall finish_;
  Approval approval_;
  platform::Mutex writing_;  // to the daemon
  platform::Event changed_;
  std::size_t under_way_ = 0;                   // calls that the daemon has not answered
  std::optional<ByteVector> held_call_;         // Finish
  std::optional<std::uint32_t> finish_serial_;  // it was called
  std::optional<RpcAnswer> answer_;             // of Finish
  std::optional<ByteVector> held_answer_;
  bool answer_free_;
  bool stays_paused_ = false;
  bool given_up_ = false, pipe_broken_ = false, ended_ = false;
  std::string why_ended_, refused_, in_vain_;
};

}  // namespace dwcp::libvirt
