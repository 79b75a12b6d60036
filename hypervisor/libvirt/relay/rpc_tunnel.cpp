#include "hypervisor/libvirt/relay/rpc_tunnel.hpp"

#include <boost/asio/basic_stream_socket.hpp>

namespace dwcp::libvirt {
namespace {

constexpr std::size_t rpc_buffer_size = 64 * 1024;

Result<std::optional<ByteVector>> must(Result<std::optional<ByteVector>> next) {
  if (!next) throw Error(next.error());
  return next;
}

}  // namespace

RpcTunnel::RpcTunnel(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe,
                     std::shared_ptr<Socket> daemon, FinishCall finish, Approval approval)
    : platform_(platform),
      pipe_(std::move(pipe)),
      daemon_(std::move(daemon)),
      finish_(finish),
      approval_(std::move(approval)),
      writing_(platform, platform.control()),
      changed_(platform, platform.control()),
      answer_free_(finish == FinishCall::passes) {}

Task<void> RpcTunnel::run() {
  const auto self = shared_from_this();
  bool refused = false;
  try {
    std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
      scope.spawn(carry_calls());
      co_await carry_replies();
      scope.cancel();
    };
    co_await platform::in_scope(platform_, std::move(body));
    why_ended_ = "the destination's libvirt daemon closed the connection";
  } catch (const boost::system::system_error& error) {
    why_ended_ = error.what();
    refused = error.code() == Errc::protocol_error || error.code() == Errc::refused;
  }
  ended_ = true;
  close();
  // In post-copy the answer to Finish takes as long as the pages do, so the source has no deadline for it.
  const bool source_waits = finish_ != FinishCall::pauses && finish_serial_ && !pipe_broken_;
  if (!refused && !source_waits) co_return;
  // The source's libvirt would wait for ever for the answer.
  if (refused) platform_.record("libvirt.call_refused", {{"vm", approval_.vm}, {"reason", why_ended_}});
  if (source_waits) pipe_broken_ = true;
  co_await pipe_->end();
}

// Throws what the call is refused for.
RpcVerdict RpcTunnel::judge(ByteVector& call) {
  const RpcVerdict verdict = judge_client_frame(call);
  const std::uint32_t procedure = header_of(call).procedure;
  platform_.record("libvirt.call", {{"procedure", procedure}, {"bytes", Bytes(call.size())}});
  if (verdict == RpcVerdict::refuse)
    throw Error(Errc::protocol_error, "the source calls libvirt procedure " + std::to_string(procedure) +
                                          ", which is not a part of any migration");
  if (!is_call(call)) return verdict;
  std::string dropped;
  if (const auto held = hold_to(approval_, call, dropped); held.has_error()) throw Error(held.error());
  if (!dropped.empty())
    platform_.record(
        "libvirt.definition_dropped",
        {{"vm", approval_.vm},
         {"reason", "removed from its definition for the next start, because this host cannot confirm it: " + dropped +
                        "; check the guest with virsh edit " + approval_.vm}});
  return verdict;
}

Task<void> RpcTunnel::carry_calls() {
  RpcSplitter splitter;
  ByteVector buffer(rpc_buffer_size);
  try {
    for (;;) {
      const std::size_t count = co_await pipe_->read_some(buffer);
      if (count == 0) break;
      splitter.feed(ByteSpan(buffer).first(count));
      while (auto frame = *must(splitter.next())) {
        const RpcVerdict verdict = judge(*frame);
        if (verdict == RpcVerdict::finish) {
          if (finish_serial_) throw Error(Errc::protocol_error, "the source's libvirt ends its migration twice");
          finish_serial_ = header_of(*frame).serial;
          stays_paused_ = leaves_paused(*frame);
          if (finish_ == FinishCall::pauses) leave_paused(*frame);
          if (finish_ == FinishCall::waits) {
            held_call_ = std::move(frame);
            changed_.notify_all();
            continue;
          }
        }
        if (verdict == RpcVerdict::finish_cancelled) given_up_ = true;
        co_await to_daemon(std::move(*frame));
        changed_.notify_all();
      }
    }
  } catch (const Error& error) {
    if (error.code() == Errc::protocol_error || error.code() == Errc::refused) throw;
    why_ended_ = error.what();
  }
  pipe_broken_ = true;
  close_when_idle();
}

Task<void> RpcTunnel::carry_replies() {
  RpcSplitter splitter;
  ByteVector buffer(rpc_buffer_size);
  for (;;) {
    const std::size_t count = co_await read_some(*daemon_, buffer);
    if (count == 0) co_return;
    splitter.feed(ByteSpan(buffer).first(count));
    while (auto frame = *must(splitter.next())) {
      if (is_keepalive_ping(*frame)) {
        co_await to_daemon(keepalive_pong());
        continue;
      }
      if (is_reply(*frame) && under_way_ > 0) --under_way_;
      if (finish_serial_ && is_reply(*frame) && header_of(*frame).serial == *finish_serial_)
        co_await take_answer(std::move(*frame));
      else
        co_await pass_answer(std::move(*frame));
      if (pipe_broken_) close_when_idle();
      changed_.notify_all();
    }
  }
}

Task<void> RpcTunnel::take_answer(ByteVector frame) {
  answer_ = answer_in(frame);
  if (answer_free_)
    co_await to_client(std::move(frame));
  else
    held_answer_ = std::move(frame);
}

// What the daemon refuses ends the migration, and its words are the ones that help.
Task<void> RpcTunnel::pass_answer(ByteVector frame) {
  if (is_reply(frame))
    if (const RpcAnswer answer = answer_in(frame); answer.failed) refused_ = answer.message;
  co_await to_client(std::move(frame));
}

std::string RpcTunnel::why(const std::string& ended) const {
  return refused_.empty() ? ended : ended + "; earlier libvirt error: " + refused_;
}

Task<void> RpcTunnel::to_daemon(ByteVector frame) {
  const auto guard = co_await writing_.lock();
  if (is_call(frame)) ++under_way_;
  co_await write_all(*daemon_, frame);
}

Task<void> RpcTunnel::to_client(ByteVector frame) {
  if (pipe_broken_) co_return;
  try {
    co_await pipe_->write(frame);
  } catch (const Error&) {
    pipe_broken_ = true;  // the session ended
  }
}

Task<void> RpcTunnel::watch() {
  while (!finish_serial_ && !given_up_ && !pipe_broken_) {
    if (ended_) throw Error(Errc::hypervisor_failed, why(why_ended_));
    if (!in_vain_.empty()) throw Error(Errc::hypervisor_failed, why(in_vain_));
    co_await changed_.wait();
  }
}

Task<void> RpcTunnel::finish_called() {
  while (!finish_serial_) {
    if (given_up_) throw Error(Errc::hypervisor_failed, why("the source's libvirt aborted the migration"));
    if (ended_ || pipe_broken_) throw Error(Errc::hypervisor_failed, why(why_ended_));
    if (!in_vain_.empty()) throw Error(Errc::hypervisor_failed, why(in_vain_));
    co_await changed_.wait();
  }
}

Task<void> RpcTunnel::finish_done() {
  co_await finish_called();
  while (!answer_) {
    if (ended_) throw Error(Errc::hypervisor_failed, why_ended_);
    co_await changed_.wait();
  }
  if (answer_->failed) throw Error(Errc::hypervisor_failed, answer_->message);
}

void RpcTunnel::in_vain(std::string why) {
  in_vain_ = std::move(why);
  changed_.notify_all();
}

Task<void> RpcTunnel::let_finish() {
  if (!held_call_) co_return;
  ByteVector frame = std::move(*held_call_);
  held_call_.reset();
  if (!ended_) co_await to_daemon(std::move(frame));
}

Task<void> RpcTunnel::release_answer() {
  answer_free_ = true;
  if (!held_answer_) co_return;
  ByteVector frame = std::move(*held_answer_);
  held_answer_.reset();
  co_await to_client(std::move(frame));
  if (pipe_broken_) close_when_idle();
}

Task<void> RpcTunnel::quiet(Duration patience) {
  const TimePoint deadline = platform_.now() + patience;
  while (under_way_ > 0 && !ended_)
    if (!co_await changed_.wait_until(deadline)) co_return;
}

void RpcTunnel::give_up() {
  held_call_.reset();
  held_answer_.reset();
  pipe_broken_ = true;
  close_when_idle();
}

void RpcTunnel::close_when_idle() {
  if (!held_call_ && under_way_ == 0) close();
}

void RpcTunnel::close() {
  ErrorCode ignored;
  daemon_->close(ignored);
  changed_.notify_all();
}

}  // namespace dwcp::libvirt
