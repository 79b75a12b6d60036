// The calls of libvirt's client during an outgoing migration, on their way to the two daemons.
#include <boost/asio/basic_stream_socket.hpp>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/hand_over_fence.hpp"
#include "hypervisor/libvirt/daemon/migration_job.hpp"
#include "hypervisor/libvirt/migration/outgoing.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "hypervisor/libvirt/relay/source_calls.hpp"
#include "hypervisor/libvirt/relay/source_relay.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration source_daemon_timeout = std::chrono::seconds(5);
constexpr Duration stuck_job_timeout = std::chrono::seconds(10);

}  // namespace

Task<void> Departure::accept_rpc() {
  const auto self = shared_from_this();
  rpc_client_ = co_await rpc_listener_.accept();
  rpc_listener_.close();  // one client, once
  co_await carry_rpc(rpc_client_);
}

// The client is never told that the destination's daemon is gone once the guest is at rest: libvirt would take that for
// a failure and let the guest run here, while the hand-over may be decided.
Task<void> Departure::carry_rpc(std::shared_ptr<Socket> client) {
  const auto self = shared_from_this();
  const auto pipe =
      pipes_->open({.purpose = static_cast<std::uint8_t>(Purpose::rpc), .urgent = true, .compress = false});
  std::string why = "the destination closed the connection";
  try {
    std::shared_ptr<migration::Pipe> marks;
    if (carrier_ && carrier_->has_marks(vm_))
      marks = pipes_->open({.purpose = static_cast<std::uint8_t>(Purpose::marks), .urgent = true, .compress = true});
    co_await announce(*pipe);
    if (marks) co_await announce(*marks);
    std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
      scope.spawn(forward_calls(client, pipe));
      ByteVector buffer(KiB(64).value);
      while (const std::size_t count = co_await pipe->read_some(buffer)) {
        // The answer to Finish comes when the downtime is over, and makes libvirt end this QEMU.
        if (marks && finish_called_) co_await carrier_->send_marks(vm_, std::exchange(marks, nullptr));
        if (finish_called_) co_await definition_.save_late_edit();
        co_await write_all(*client, ByteSpan(buffer).first(count));
      }
      destination_closed_rpc_ = true;
      scope.cancel();
    };
    co_await platform::in_scope(platform_, std::move(body));
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    why = error.what();
  }
  why_rpc_ended_ = why;
  changed_.notify_all();
  if (at_rest()) co_return;
  ErrorCode ignored;
  client->close(ignored);
}

Task<void> Departure::forward_calls(std::shared_ptr<Socket> client, std::shared_ptr<migration::Pipe> pipe) {
  RpcSplitter splitter;
  ByteVector buffer(KiB(64).value);
  while (const std::size_t count = co_await read_some(*client, buffer)) {
    splitter.feed(ByteSpan(buffer).first(count));
    while (auto frame = splitter.next().value()) {
      // The client waits for each reply before its next call, so no other reply is being written.
      if (const std::optional<ByteVector> reply = answer_for_destination(*frame)) {
        co_await write_all(*client, *reply);
        continue;
      }
      if (!options_.recover && judge_client_frame(*frame) == RpcVerdict::finish) co_await amend_finish(*frame);
      rpc_closed_ = rpc_closed_ || is_close(*frame);
      co_await pipe->write(*frame);
    }
  }
  co_await pipe->end();
}

// Finish gives the destination the guest's run state and definition. libvirt knows both only as they were at the start.
Task<void> Departure::amend_finish(ByteVector& finish) {
  while (is_suspending_) co_await changed_.wait();
  // A staged guest may have been resumed between its two jobs. The gate tells of every pause since.
  if (options_.staged && is_gated()) clear_paused_flag(finish);
  if (leaves_paused(finish) || (is_gated() && !stop_.is_asked())) set_held(true);
  if (status_.held) leave_paused(finish);
  stop_.seen_stopped(platform_.now());
  co_await check_definition();
  finish_called_ = true;
  // Post-copy cannot be rolled back. The destination then drops what it has not checked.
  if (!definition_.conflict().empty() && !in_post_copy()) {
    restart_reason_ = definition_.conflict();
    platform_.record("libvirt.finish_cancelled", {{"vm", vm_.text}, {"reason", definition_.conflict()}});
    co_return cancel_finish(finish);
  }
  if (const std::optional<std::string> edit = definition_.take_edit()) replace_definition(finish, *edit).value();
}

// A daemon that has just gone does not fail the hand-over: the definition was read when it last changed.
Task<void> Departure::check_definition() {
  co_await definition_.verify_devices();
  try {
    co_await definition_.check();
  } catch (const Error& error) {
    platform_.record("libvirt.definition_unread", {{"vm", vm_.text}, {"reason", error.what()}});
  }
}

// Ending the job of the Begin call would resume a guest that has been paused since. Closing the connection does not.
Task<void> Departure::check_before_perform() {
  co_await definition_.remember_devices();
  const auto ask = [vm = vm_](virConnectPtr connection) { return read_state(must_find(connection, vm).get()); };
  const DomainState state = co_await calls_.run(ask);
  was_resumed_earlier_ = state.was_resumed_by_libvirt();
  if (state.state == VIR_DOMAIN_PAUSED) restart_as_paused();
}

// A pause after that check shows only in the reason for which the guest now runs.
Task<void> Departure::restore_late_pause() {
  if (was_resumed_earlier_) co_return;
  const auto pause_again = [vm = vm_](virConnectPtr connection) {
    const Domain domain = must_find(connection, vm);
    if (!read_state(domain.get()).was_resumed_by_libvirt()) return false;
    require(suspend_domain(domain.get()), "pausing guest '" + vm.text + "' again");
    return true;
  };
  const bool is_paused = co_await calls_.run(pause_again);
  if (is_paused) restart_as_paused();
}

void Departure::restart_as_paused() {
  set_held(true);
  restart_reason_ = "the guest was paused while its staging began";
  throw Error(ErrorKind::changed, restart_reason_);
}

// libvirt never resumes the source of post-copy, and its QEMU must go on sending. But QEMU may have completed pre-copy
// before it saw the request for post-copy.
Task<pid_t> Departure::process_to_fence(FenceProbe fence) {
  if (fence.qemu == 0) report_unfenced(fence.obstacle);
  if (!in_post_copy()) co_return fence.qemu;
  const auto ask = [vm = vm_](virConnectPtr connection) { return info_of(connection, vm).owes_pages; };
  const bool owes_pages = co_await calls_.insist(platform_, ask);
  co_return owes_pages ? 0 : fence.qemu;
}

// If QEMU exits while libvirt's job is handling an event, the job can miss that and wait until the daemon restarts.
// It can no longer run the guest, so nothing depends on its end.
Task<bool> Departure::is_over_or_stuck() {
  const bool ended = co_await has_ended_by(platform_.now() + stuck_job_timeout);
  if (ended) co_return true;
  const auto ask = [vm = vm_](virConnectPtr connection) {
    const Domain domain = look_up(connection, vm);
    return domain && is_active(domain.get());
  };
  const bool may_run = co_await calls_.insist(platform_, ask);
  if (may_run) co_return false;
  if (!call_.ended())
    platform_.record("libvirt.job_stuck", {{"vm", vm_.text},
                                           {"reason",
                                            "the guest is shut off, but libvirt has not ended its migration job; "
                                            "if the guest cannot be started, restart libvirtd"}});
  co_return true;
}

void Departure::report_unfenced(const std::string& reason) {
  platform_.record("libvirt.fence_failed", {{"vm", vm_.text}, {"reason", reason}});
}

// The result of libvirt's call does not show an abort reliably: it waits for the destination's cleanup, and an error
// of the destination replaces it.
void Departure::note_perform_failure(const RpcAnswer& answer) {
  ended_before_return_path_ = has_return_path_;
  if (is_caused_by_stale_mirror(answer.message))
    restart_reason_ = answer.message + "; an interrupted disk copy has left it; try again, or power-cycle the guest";
  // QEMU cancels by shutting its channel down, and may then report that as a failure. It says the same when the
  // destination closes the return path.
  const bool is_shut_down = answer.message.ends_with("Channel error: Input/output error") ||
                            answer.message.ends_with("Unable to write to socket: Broken pipe");
  if (answer.aborted || (is_shut_down && has_return_path_))
    abort_reason_ = "the migration job was aborted on this host (" + answer.message + ")";
  changed_.notify_all();
}

Task<void> Departure::relay_source_rpc(std::filesystem::path daemon_path) {
  const auto self = shared_from_this();
  const auto client = co_await source_listener_->accept();
  source_listener_->close();
  const auto daemon = co_await connect_socket(platform_, std::move(daemon_path), source_daemon_timeout);
  // After connecting, so that a daemon that ends during the probe also fails the migration.
  const auto probe = [vm = vm_](virConnectPtr connection) { return probe_fence(connection, vm); };
  const FenceProbe fence = co_await calls_.run(probe);
  SourceRelay::Hooks hooks;
  if (options_.staged) hooks.before_own_job = [this] { return check_before_perform(); };
  hooks.after_begin_job = [this] { return restore_late_pause(); };
  hooks.process_to_fence = [this, fence] { return process_to_fence(fence); };
  hooks.on_fence_refused = [this](const std::string& reason) { report_unfenced(reason); };
  hooks.on_perform_failed = [this](const RpcAnswer& answer) { note_perform_failure(answer); };
  SourceRelay calls(platform_, client, daemon, std::move(hooks));
  co_await calls.run();
}

}  // namespace dwcp::libvirt
