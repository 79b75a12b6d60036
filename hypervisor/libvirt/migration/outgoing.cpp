#include "hypervisor/libvirt/migration/outgoing.hpp"

#include <boost/asio/basic_stream_socket.hpp>

#include "engine/migration/disk_comparison.hpp"
#include "engine/platform/deadline.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/migration_job.hpp"
#include "hypervisor/libvirt/daemon/post_copy.hpp"
#include "hypervisor/libvirt/daemon/uris.hpp"
#include "hypervisor/libvirt/difference/pipes.hpp"
#include "hypervisor/libvirt/relay/gated_pipe.hpp"
#include "hypervisor/libvirt/relay/lanes.hpp"
#include "hypervisor/libvirt/relay/stream_order.hpp"
#include "hypervisor/libvirt/relay/unblock.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration look_every = std::chrono::milliseconds(100);
constexpr Duration timer_blocks_after = std::chrono::seconds(4);  // five after a sync, which a look sees late
constexpr Duration last_word_patience = std::chrono::seconds(3);
constexpr Duration stream_end_patience = std::chrono::seconds(10);

}  // namespace

Departure::Departure(platform::Platform& platform, Calls& calls, VmId vm, migration::MoveOptions options,
                     std::vector<std::string> disks, Paths paths, std::optional<QemuProcess> qemu,
                     const HeldGuests& held, const DirectChoice& direct, DefinitionWatch::Terms definition)
    : platform_(platform),
      calls_(calls),
      held_(held),
      vm_(std::move(vm)),
      options_(std::move(options)),
      disks_(std::move(disks)),
      paths_(std::move(paths)),
      rpc_listener_((paths_.make(), platform), paths_.rpc(), std::nullopt),
      stream_listener_(platform, paths_.stream(), qemu),
      changed_(platform, platform.control()),
      definition_(platform, calls, std::move(definition)),
      call_(platform.control(), [this] { changed_.notify_all(); }) {
  if (!disks_.empty()) disk_listener_.emplace(platform, paths_.disks(), qemu);
  direct_obstacle_ = direct.obstacle;
  if (direct.to)
    direct_.emplace(qemu.value().id, *direct.to, multifd_channels(options_.link), options_.dscp).record(paths_.folder);
  status_.direct = direct_.has_value();
  status_.held = held.of(vm_) != Hold::none;
  if (!options_.recover) {
    source_listener_.emplace(platform, paths_.source_rpc(), std::nullopt);
    held.set_pauser(vm_, options_.staged ? Pauser::nobody : Pauser::qemu);
    return;
  }
  // It runs at the destination, and has long stood still here.
  at_rest_ = true;
  stop_.seen_stopped(platform.now());
}

void Departure::start(platform::Scope& scope, migration::Pipes& pipes, const std::filesystem::path& daemon,
                      const std::vector<std::pair<std::string, std::string>>& parameters) {
  scope_ = &scope;
  pipes_ = &pipes;
  scope.spawn(alone(platform_, "libvirt", accept_rpc()));
  scope.spawn(alone(platform_, "stream", accept_streams()));
  if (disk_listener_) scope.spawn(alone(platform_, "disks", accept_disks()));
  scope.spawn(alone(platform_, "watch", watch()));
  scope.spawn(alone(platform_, "state", watch_state()));
  MigrationTerms terms = terms_of(options_, disks_, paths_);
  if (direct_) use_direct_path(terms, direct_->destination());
  terms.texts.insert(terms.texts.end(), parameters.begin(), parameters.end());
  if (source_listener_) scope.spawn(alone(platform_, "source's libvirt", relay_source_rpc(daemon)));
  const std::string here = source_listener_ ? uri_through(calls_.uri(), paths_.source_rpc().string()) : calls_.uri();
  call_.start(here, uri_through(calls_.uri(), paths_.rpc().string()), vm_, std::move(terms));
}

// No memory travels, and so no guest, while the destination lacks a write that QEMU takes for done.
Task<std::shared_ptr<Socket>> Departure::next_stream() {
  auto socket = co_await stream_listener_.accept();
  // Asio takes only assigned sockets out of its reactor when they close, which the guard's copy makes necessary.
  socket->assign(asio::local::stream_protocol(), socket->release());
  // QEMU undoes its own pause unless it completes, so with a gate, hold_completion() records it early enough.
  if (options_.staged && !called_off_ && !stop_.is_asked() && !(read_here() && awaits_gate()))
    held_.set_pauser(vm_, Pauser::qemu);
  if (!read_here()) socket = move_to_lane(platform_, socket);  // the encoder parses its stream on the control thread
  streams_.push_back(socket);
  for (const auto& disk : written_behind_) co_await platform::on(disk->executor(), disk->settle());
  co_return socket;
}

Task<void> Departure::accept_streams() {
  const auto self = shared_from_this();
  if (read_here()) co_return co_await accept_stream();
  const bool parallel = options_.movement == migration::Movement::carried;
  const auto order = parallel && !disks_.empty() ? std::make_shared<StreamOrder>(platform_) : nullptr;
  for (bool first = true;; first = false) {
    auto socket = co_await next_stream();
    // Post-copy's first has all pages in turn, and its second those asked for. Parallel ones have all pages, but for
    // the first, with the order that these must have.
    const bool in_bulk = first != parallel;
    const Purpose purpose = parallel && !first ? Purpose::parallel : Purpose::stream;
    if (purpose == Purpose::parallel && !called_off_) guard_channel(socket);
    auto pipe =
        pipes_->open({.purpose = static_cast<std::uint8_t>(purpose),
                      .urgent = !in_bulk && !order,
                      .compress = in_bulk && !options_.compress,
                      .gathered = purpose == Purpose::parallel && socket->get_executor() != platform_.control()});
    if (auto tells = std::dynamic_pointer_cast<migration::Compressing>(pipe)) stream_pipes_.push_back(std::move(tells));
    co_await announce(*pipe);
    if (purpose == Purpose::parallel && gate_) pipe = pacer_->pace(pipe);
    if (order) pipe = first ? order->following(pipe) : order->leading(socket, pipe);
    if (first && gate_) pipe = gated(pipe, gate_);
    scope_->spawn(alone(platform_, "stream", carry_stream(std::move(socket), pipe)));
  }
}

void Departure::guard_channel(const std::shared_ptr<Socket>& socket) {
  try {
    if (guard_) channels_.add(socket, *guard_);
  } catch (const Error& error) {
    platform_.record("libvirt.guard_failed", {{"vm", vm_.text}, {"reason", error.detail()}});
  }
}

// Its end is that of the migration: the guest stands still, or it was given up.
Task<void> Departure::carry_stream(std::shared_ptr<Socket> socket, std::shared_ptr<migration::Pipe> pipe) {
  const auto self = shared_from_this();
  std::exception_ptr failure;
  try {
    co_await relay(platform_, socket, lane_view(platform_, std::move(pipe)), &in_bulk_, spools_.add(socket));
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    failure = std::current_exception();
  }
  channels_.drain(socket);
  if (failure) {
    std::vector<std::shared_ptr<Socket>> streams{std::move(socket)};
    co_await unblock_qemu(platform_, std::move(streams), next_look());
    std::rethrow_exception(failure);
  }
  socket.reset();
  if (!call_.ended() && !called_off_) co_await look();
}

// Returns when QEMU has answered again, or cannot be blocked by its timer, which stops with the guest.
Task<void> Departure::next_look() {
  const TimePoint began = platform_.now();
  while (looked_ <= began && !call_.ended() && !stop_.when() && platform_.now() - began < stream_end_patience)
    co_await changed_.wait_until(platform_.now() + look_every);
}

Task<void> Departure::accept_stream() {
  const auto self = shared_from_this();
  auto socket = co_await next_stream();
  const auto pipe =
      pipes_->open({.purpose = static_cast<std::uint8_t>(Purpose::return_path), .urgent = true, .compress = false});
  co_await announce(*pipe);
  stream_ = spools_.add(socket);
  changed_.notify_all();
  const auto hold = [this] { return hold_completion(); };
  scope_->spawn(alone(platform_, "return path", carry_return_path(gate_ ? gated(pipe, gate_, hold) : pipe, socket)));
}

Task<void> Departure::carry_return_path(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<Socket> socket) {
  const auto self = shared_from_this();
  has_return_path_ = true;
  const auto ended = std::shared_ptr<void>(nullptr, [self](void*) { self->has_return_path_ = false; });
  co_await pipe_to_socket(std::move(pipe), std::move(socket));
}

// QEMU completes the migration of a staged guest that anybody pauses. After a rollback it would then refuse to migrate
// that guest until it has run again, so it hears of the completion only once the switchover is allowed.
Task<void> Departure::hold_completion() {
  const auto self = shared_from_this();
  if (options_.staged && !is_gated() && !stop_.is_asked() && !call_.ended()) held_.set_pauser(vm_, Pauser::qemu);
  while (options_.staged && is_gated() && !switchover_allowed_ && !call_.ended()) co_await changed_.wait();
}

Task<void> Departure::accept_disks() {
  const auto self = shared_from_this();
  const bool compares = disk_purpose_ == Purpose::disk_difference;
  // The first pass over the disks ends before memory is sent.
  const std::function<bool()> is_comparing = [weak = weak_from_this()] {
    const auto departure = weak.lock();
    return departure && departure->streams_.empty() && departure->status_.rounds == 0;
  };
  // Before QEMU connects: libvirt's setup would otherwise count as the path's rate.
  if (auto* comparison = migration::comparison_of(*pipes_); comparison && compares)
    comparison->announce_comparison(is_comparing);
  for (;;) {
    auto socket = co_await disk_listener_->accept();
    socket = move_to_lane(platform_, socket);
    disk_sockets_.push_back(socket);
    auto pipe = pipes_->open(
        {.purpose = static_cast<std::uint8_t>(disk_purpose_), .urgent = false, .compress = true, .disk = true});
    co_await announce(*pipe);
    if (compares) pipe = difference::sending_end(platform_, pipe, is_comparing);
    pipe = lane_view(platform_, pipe);
    const bool behind = streams_.empty() && !options_.disks.sync_writes;
    if (!behind) {
      scope_->spawn(alone(platform_, "disk", relay(platform_, socket, pipe)));
      continue;
    }
    written_behind_.push_back(std::make_shared<WriteBehindPipe>(platform_, pipe, socket->get_executor()));
    scope_->spawn(alone(platform_, "disk", write_behind(written_behind_.back())));
    scope_->spawn(alone(platform_, "disk", relay(platform_, socket, written_behind_.back())));
  }
}

Task<void> Departure::write_behind(std::shared_ptr<WriteBehindPipe> disk) {
  const auto self = shared_from_this();
  try {
    co_await platform::on(disk->executor(), disk->run());
  } catch (const boost::system::system_error&) {
    // QEMU would connect again, and copy the rest in vain.
    if (!disk->why_lost().empty()) close_disks();
    throw;
  }
}

void Departure::check_ended() {
  if (called_off_) throw Error(Errc::cancelled, "the migration of guest '" + vm_.text + "' was cancelled");
  if (!abort_reason_.empty()) throw Error(Errc::cancelled, abort_reason_);
  if (!restart_reason_.empty()) throw Error(ErrorKind::changed, restart_reason_);
  if (!definition_.conflict().empty() && !at_rest()) throw Error(ErrorKind::changed, definition_.conflict());
  if (!call_.ended() || call_.failure().empty()) return;
  if (call_.was_aborted()) throw Error(Errc::cancelled, call_.failure());
  // Of a write that failed after it was answered libvirt knows only that the connection broke.
  for (const auto& disk : written_behind_)
    if (const std::string why = disk->why_lost(); !why.empty())
      throw Error(Errc::hypervisor_failed, call_.failure() + " (" + why + ")");
  if (call_.failure().ends_with("paused due to previous migration"))
    throw Error(ErrorKind::precondition, call_.failure() + "; let it run for a moment (virsh resume, virsh suspend)");
  throw Error(Errc::hypervisor_failed, call_.failure());
}

Task<void> Departure::throw_if_refused() {
  const auto self = shared_from_this();
  if ((at_rest() && restart_reason_.empty()) || called_off_) co_return;
  // The destination may report the consequence of a failure here before libvirt reports the cause.
  const bool has_failed_here = ended_before_return_path_ && !stop_.when();
  if ((rpc_closed_ && !has_stats_) || has_failed_here) co_await has_ended_by(platform_.now() + last_word_patience);
  check_ended();
}

Task<std::size_t> Departure::read_stream(MutableByteSpan into) {
  while (!stream_) {
    check_ended();
    co_await changed_.wait();
  }
  const std::size_t count = co_await stream_->read_some(into);
  has_read_stream_ = has_read_stream_ || count > 0;
  if (count > 0) co_return count;
  if (!has_read_stream_) co_await has_ended_by(platform_.now() + stream_end_patience);  // QEMU has refused to start
  // QEMU closes the stream when it is complete, with the guest stopped; or when it gave up, and then libvirt says why.
  const TimePoint deadline = platform_.now() + stream_end_patience;
  for (;;) {
    check_ended();
    const bool stopped = co_await look();
    if (stopped) break;
    if (platform_.now() > deadline)
      throw Error(Errc::hypervisor_failed,
                  "QEMU closed the stream of guest '" + vm_.text + "', which is still running");
    co_await changed_.wait_until(platform_.now() + look_every);
  }
  stop_.seen_stopped(platform_.now());
  at_rest_ = true;
  co_return 0;
}

// A gated QEMU waits for a look that finds little left.
Duration Departure::look_interval() const {
  constexpr Duration slow = std::chrono::seconds(1), near_end = std::chrono::milliseconds(20);
  if (polls_slowly_) return slow;
  return is_gated() && round_ends_soon_ && !stop_.is_asked() ? near_end : look_every;
}

Task<void> Departure::watch() {
  const auto self = shared_from_this();
  for (bool is_last = false; !is_last && !called_off_;) {
    is_last = call_.ended();  // one more look tells whether the guest's end was the cause
    if (is_last && call_.failure().empty()) break;
    const bool has_changed = std::exchange(has_changed_, false);
    try {
      co_await look();
      if (!is_last && !status_.guest_ended && !stop_.is_asked() && !finish_called_) {
        if (has_stats_) co_await definition_.verify_devices();
        if (has_changed && !options_.recover) co_await definition_.check();
      }
    } catch (const Error& error) {
      platform_.record("libvirt.look_failed", {{"vm", vm_.text}, {"reason", error.what()}});
    }
    if (!has_changed_ && !call_.ended()) co_await changed_.wait_until(platform_.now() + look_interval());
  }
}

// QEMU answers no query during its last round, but libvirt knows that the guest is paused. If libvirt says that
// it runs, QEMU is waiting for a stalled stream.
Task<void> Departure::watch_state() {
  const auto self = shared_from_this();
  const auto ask = [vm = vm_](virConnectPtr connection) { return info_of(connection, vm).state; };
  while (!call_.ended() && !called_off_ && !stop_.when()) {
    co_await changed_.wait_until(platform_.now() + look_interval());
    if (options_.throttle_max > 0 && !in_bulk_ && !status_.held) spools_.set_guard(guard_);
    const TimePoint begun = platform_.now();
    if (!has_stats_ || status_.held || begun - looked_ < 3 * look_interval()) continue;
    const migration::GuestState state = co_await calls_.insist(platform_, ask);
    if (state == migration::GuestState::running) stop_.seen_running(begun);
    // Spooling for a QEMU that is merely slow would let it add rounds faster than they are sent.
    const bool timer_may_block = options_.throttle_max > 0 && syncs_ > 1 && begun - synced_ > timer_blocks_after;
    if (state == migration::GuestState::running && timer_may_block && looked_ < begun) spools_.absorb();
    if (state == migration::GuestState::paused && is_gated() && !stop_.is_asked() && !called_off_) set_held(true);
    if (is_gated() && is_suspending_) continue;  // QEMU is still flushing the disks, and suspend() reports the end
    if (state == migration::GuestState::paused && !status_.held && !awaits_gate()) stop_.seen_stopped(begun);
  }
  // QEMU's timer stops with the guest, and draining would delay its resume.
  if (stop_.when()) spools_.set_guard(nullptr);
}

// While QEMU is told to begin, the guest may be stopped at any moment, and then only the journal may decide.
Task<void> Departure::switch_to_post_copy() {
  if (stop_.is_asked()) co_return;  // next to nothing is left, and the migration completes without
  const auto begin = [vm = vm_](virConnectPtr connection) {
    require(start_post_copy(must_find(connection, vm).get()), "starting post-copy");
  };
  const auto has_begun = [vm = vm_](virConnectPtr connection) { return info_of(connection, vm).owes_pages; };
  const TimePoint before = platform_.now();
  at_rest_ = true;
  stop_.asked(before);
  std::exception_ptr failure;
  try {
    co_await calls_.run(begin);
  } catch (const Error&) {
    failure = std::current_exception();
  }
  if (failure && !co_await calls_.insist(platform_, has_begun)) {
    at_rest_ = false;
    stop_.refused();
    std::rethrow_exception(failure);
  }
  stop_.seen_stopped(before);
  changed_.notify_all();
}

Task<void> Departure::emptied() {
  while (!call_.ended() && why_rpc_ended_.empty()) co_await changed_.wait();
  // The call of a migration that is complete ends just after its connection to the destination.
  const bool ended = co_await has_ended_by(platform_.now() + last_word_patience);
  if (ended) co_return check_ended();
  // If only the destination's daemon is gone, the two QEMUs continue.
  const auto poll = [vm = vm_](virConnectPtr connection) { return remove_if_delivered(connection, vm); };
  while (destination_closed_rpc_) {
    const PostCopyState state = co_await calls_.insist(platform_, poll);
    if (state == PostCopyState::delivered) co_return close_sockets();
    if (state != PostCopyState::sending) break;
    co_await platform::sleep_for(platform_, look_every);
  }
  throw Error(Errc::session_lost, why_rpc_ended_);
}

// g++ 12 lays the frame of a coroutine out wrongly that awaits a bool in a condition and has no variable of its own.
Task<bool> Departure::has_ended_by(TimePoint deadline) {
  const auto self = shared_from_this();
  while (!call_.ended())
    if (!co_await changed_.wait_until(deadline) && !call_.ended()) co_return false;
  co_return true;
}

}  // namespace dwcp::libvirt
