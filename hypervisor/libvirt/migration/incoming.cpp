#include "hypervisor/libvirt/migration/incoming.hpp"

#include <boost/asio/basic_stream_socket.hpp>

#include "engine/platform/deadline.hpp"
#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/host/selinux.hpp"
#include "hypervisor/libvirt/migration/indexing_pipe.hpp"
#include "hypervisor/libvirt/relay/lanes.hpp"
#include "hypervisor/libvirt/relay/nbd_handshake.hpp"
#include "hypervisor/libvirt/relay/sparse_pipe.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {
namespace {

// libvirt has the incoming QEMU listen before the source's begins to send, so a socket on which nobody listens is one
// of a QEMU that has died. Told late, it costs more than the time: a QEMU whose stream nobody reads blocks its monitor,
// and with it the source's libvirt.
constexpr Duration qemu_patience = std::chrono::seconds(1);
constexpr Duration daemon_patience = std::chrono::seconds(5);
constexpr Duration qemu_exit_timeout = std::chrono::seconds(2);
constexpr Duration state_again = std::chrono::milliseconds(10);

Task<void> fail_when_disconnected(platform::Platform& platform, const migration::Pipes& pipes) {
  while (pipes.is_connected()) co_await platform::sleep_for(platform, state_again);
  throw Error(Errc::hypervisor_failed, "the agents lost contact during a direct migration");
}

bool memory_is_new(const std::string& domain_xml) {
  const auto facts = read_domain(domain_xml);
  return facts && !facts->memory_in_files;
}

}  // namespace

Landing::Landing(platform::Platform& platform, Calls& calls, VmId vm, const migration::MoveOptions& options,
                 Paths paths, std::filesystem::path daemon, const QemuProcess& qemu, Approval approval)
    : platform_(platform),
      calls_(calls),
      vm_(std::move(vm)),
      movement_(options.movement),
      recovers_(options.recover),
      paths_(std::move(paths)),
      daemon_(std::move(daemon)),
      approval_(std::move(approval)),
      changed_(platform, platform.control()),
      memory_is_new_(memory_is_new(approval_.xml)) {
  approval_.stream_uri = "unix://" + paths_.stream().string();
  approval_.disks_uri = "unix://" + paths_.disks().string();
  paths_.make_for(qemu);
  label_for_qemu(paths_.folder);
}

Landing::~Landing() { paths_.remove(); }

void Landing::listen_at(const platform::Endpoint& at) {
  approval_.stream_uri = "tcp://" + to_string(at);
  approval_.listen_address = at.address.to_string();
}

void Landing::start(platform::Scope& scope, migration::Pipes& pipes) {
  scope_ = &scope;
  pipes_ = &pipes;
  scope.spawn(alone(platform_, "pipes", accept_pipes(pipes)));
}

Task<void> Landing::accept_pipes(migration::Pipes& pipes) {
  const auto self = shared_from_this();
  try {
    for (;;) scope_->spawn(alone(platform_, "pipe", serve(co_await pipes.accept())));
  } catch (const Error&) {
    // the session ended, and with it its pipes; who waits on one of them gets the reason there
  }
}

Task<void> Landing::serve(std::shared_ptr<migration::Pipe> pipe) {
  const auto self = shared_from_this();
  try {
    co_await take_announcement(*pipe);
    switch (static_cast<Purpose>(pipe->purpose())) {
      case Purpose::rpc: {
        if (tunnel_) throw Error(Errc::protocol_error, "the source's libvirt connects twice");
        auto socket = co_await connect_socket(platform_, daemon_, daemon_patience);
        const FinishCall finish = recovers_ ? FinishCall::passes : post_copy() ? FinishCall::waits : FinishCall::pauses;
        tunnel_ = std::make_shared<RpcTunnel>(platform_, pipe, std::move(socket), finish, approval_);
        changed_.notify_all();
        co_await tunnel_->run();
        break;
      }
      case Purpose::return_path:
        return_path_ = pipe;
        changed_.notify_all();
        break;
      case Purpose::marks:
        if (!carrier_ || std::exchange(marks_announced_, true))
          throw Error(Errc::protocol_error, "the source sends dirty bitmaps that this host does not expect");
        while (!tracks_writes_ && !dropped_) co_await changed_.wait();
        if (tracks_writes_) co_await carrier_->receive_marks(vm_, pipe);
        break;
      case Purpose::disk_difference:
        if (!local_blocks_)
          throw Error(Errc::protocol_error, "the source refers to blocks that this host does not have");
        pipe = difference::receiving_end(platform_, pipe, local_blocks_);
        [[fallthrough]];
      case Purpose::disk:
        co_await serve_disk(pipe);
        break;
      case Purpose::parallel:
        // QEMU takes its first connection for the main one.
        while (!main_connected_ && !dropped_) co_await changed_.wait();
        [[fallthrough]];
      case Purpose::stream: {
        auto socket = co_await connect_to_qemu(paths_.stream());
        main_connected_ = true;
        changed_.notify_all();
        co_await relay(platform_, move_to_lane(platform_, std::move(socket)), lane_view(platform_, pipe));
        break;
      }
      default:
        throw Error(Errc::protocol_error, "a pipe for the unknown purpose " + std::to_string(pipe->purpose()));
    }
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    platform_.record("libvirt.pipe_ended",
                     {{"vm", vm_.text}, {"purpose", static_cast<unsigned>(pipe->purpose())}, {"reason", error.what()}});
    if (!finished_ && failure_.empty()) failure_ = error.what();
  }
  changed_.notify_all();
}

Task<void> Landing::serve_disk(std::shared_ptr<migration::Pipe> pipe) {
  ++disks_served_;  // QEMU has a connection for each
  const auto file_of = [this](const std::string& served_as) { return raw_file_of(served_as); };
  pipe = lane_view(platform_, indexing(pipe, readable_disks_, approval_.xml));
  // It copies every byte, and only raw files need it.
  if (std::ranges::any_of(disks_expected_, [](const Disk& disk) { return disk.format == "raw"; }))
    pipe = std::make_shared<SparsePipe>(platform_, pipe, file_of);
  const ConnectToServer connect = [this, connections = 0]() mutable {
    if (++connections > 1) platform_.record("libvirt.disk_reconnected", {{"vm", vm_.text}});
    return connect_to_qemu(paths_.disks());
  };
  auto socket = co_await relay_nbd_handshake(*pipe, connect);
  co_await relay(platform_, move_to_lane(platform_, std::move(socket)), pipe);
}

// QEMU serves a disk under the name that it has at the source. (libvirt here does not answer what it knows of a guest
// that is on its way in.)
std::filesystem::path Landing::raw_file_of(const std::string& served_as) {
  const std::string target = disk_with_alias(approval_.xml, alias_of_export(served_as));
  for (const Disk& disk : disks_expected_)
    if (disk.target == target)  // a hole in an encrypted image does not read as zeros
      return disk.file && disk.format == "raw" && !is_encrypted(disk) ? disk.path : "";
  asio::post(platform_.control(), [&platform = platform_, vm = vm_, served_as] {  // this runs on a lane
    platform.record("libvirt.disk_not_sparse",
                    {{"vm", vm.text}, {"disk", served_as}, {"reason", "it is not one of the expected disks"}});
  });
  return {};
}

// Other guests' processes may be of the same user.
Task<std::shared_ptr<Socket>> Landing::connect_to_qemu(std::filesystem::path path) {
  try {
    auto socket = co_await connect_socket(platform_, path, qemu_patience);
    const std::optional<QemuProcess> qemu = process_of(vm_);
    check_peer(*socket, path, qemu);
    if (qemu && !qemu_) qemu_.emplace(qemu->id);
    co_return socket;
  } catch (const Error& error) {
    // The source's QEMU is connected to its agent, and notices nothing.
    if (tunnel_)
      tunnel_->in_vain("the QEMU for guest '" + vm_.text + "' does not accept connections: " + error.detail());
    throw;
  }
}

Task<void> Landing::connect_stream() {
  auto socket = co_await connect_to_qemu(paths_.stream());
  stream_ = move_to_lane(platform_, std::move(socket));
  scope_->spawn(alone(platform_, "return path", carry_return_path()));
}

// Also tells when QEMU has read everything: it then closes the connection.
Task<void> Landing::carry_return_path() {
  const auto self = shared_from_this();
  try {
    ByteVector buffer(KiB(4).value);
    const Executor lane = stream_->get_executor();
    while (const std::size_t count = co_await platform::on(lane, read_some(*stream_, buffer))) {
      while (!return_path_ && !dropped_) co_await changed_.wait();
      if (return_path_) co_await return_path_->write(ByteSpan(buffer).first(count));
    }
    if (return_path_) co_await return_path_->end();
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
  }
  stream_closed_ = true;
  changed_.notify_all();
}

Task<void> Landing::write_stream(ByteSpan bytes) {
  if (!stream_) co_await connect_stream();
  try {
    co_await platform::on(stream_->get_executor(), write_all(*stream_, bytes));
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    throw Error(Errc::hypervisor_failed,
                "QEMU stopped reading the stream of guest '" + vm_.text + "' (" + error.code().message() + ")");
  }
}

Task<void> Landing::tunnel_made() {
  while (!tunnel_) {
    if (!failure_.empty()) throw Error(Errc::hypervisor_failed, failure_);
    co_await changed_.wait();
  }
}

Task<void> Landing::watch() {
  co_await tunnel_made();
  co_await tunnel_->watch();
}

// On the direct path QEMU continues without its agent, and would pause a guest that nobody can hand over.
Task<void> Landing::watch_source() {
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(fail_when_disconnected(platform_, *pipes_));
    co_await tunnel_->finish_called();
    scope.cancel();
  };
  co_await platform::in_scope(platform_, std::move(body));
}

Task<void> Landing::finish() {
  if (movement_ == migration::Movement::pre_copy) {
    ErrorCode ignored;
    if (stream_) stream_->shutdown(Socket::shutdown_send, ignored);
    while (!stream_closed_) co_await changed_.wait();
  }
  co_await tunnel_made();
  if (!approval_.listen_address.empty()) co_await watch_source();
  if (post_copy() && !recovers_)
    co_await tunnel_->finish_called();
  else
    co_await tunnel_->finish_done();
  // The source's part is done only now: in post-copy its disks may have been on their way until then.
  if (disks_served_ < disks_expected_.size())
    throw Error(Errc::hypervisor_failed, "the source copied " + std::to_string(disks_served_) + " of the " +
                                             std::to_string(disks_expected_.size()) + " disks that guest '" + vm_.text +
                                             "' needs here");
  const auto look = [vm = vm_](virConnectPtr connection) { return info_of(connection, vm).state; };
  const migration::GuestState state = co_await calls_.insist(platform_, look);
  if (!recovers_ && state != migration::GuestState::paused)
    throw Error(Errc::hypervisor_failed, "QEMU could not load guest '" + vm_.text + "'");
  if (held_ && !recovers_ && tunnel_->stays_paused()) held_->set(vm_, was_off_ ? Hold::off : Hold::paused);
  if (marks_announced_) {
    co_await carrier_->expect_marks(vm_);
    tracks_writes_ = true;
    changed_.notify_all();
  }
  finished_ = true;
  if (!local_blocks_) co_return;
  local_blocks_->report();
  local_blocks_->close();
}

Task<std::string> Landing::let_run() { return post_copy() ? start_in_post_copy() : start_paused(); }

// The source's libvirt hears that its part succeeded when the guest runs: it then discards its own.
Task<std::string> Landing::start_paused() {
  const auto begin = [vm = vm_, held = held_](virConnectPtr connection) {
    return held ? held->restore(connection, vm) : libvirt::let_run(connection, vm);
  };
  const Start start = co_await calls_.insist(platform_, begin);
  if (start.outcome == Start::Outcome::cannot) co_return start.why;
  if (start.outcome == Start::Outcome::never) co_return "its QEMU exited before guest '" + vm_.text + "' ran";
  if (start.outcome == Start::Outcome::ended)
    platform_.record("libvirt.guest_ended", {{"vm", vm_.text}, {"reason", start.why}});
  paths_.remove();
  if (tunnel_) co_await tunnel_->release_answer();
  co_return std::string();
}

// libvirt answers when the last page has come. The guest runs long before: its state tells.
Task<std::string> Landing::start_in_post_copy() {
  co_await tunnel_->let_finish();
  const auto look = [vm = vm_](virConnectPtr connection) { return info_of(connection, vm).state; };
  for (;;) {
    const bool answered = tunnel_->answer() || tunnel_->ended();
    const migration::GuestState state = co_await calls_.insist(platform_, look);
    if (state == migration::GuestState::running) break;
    if (answered) {
      const auto& answer = tunnel_->answer();
      if (answer && !answer->failed && tunnel_->stays_paused()) break;
      co_return answer && answer->failed ? answer->message : "libvirt could not resume guest '" + vm_.text + "'";
    }
    co_await platform::sleep_for(platform_, state_again);
  }
  co_await tunnel_->release_answer();
  co_return std::string();
}

// Sockets to QEMU go at once, the daemon's connection when nothing is under way there: see quiet().
void Landing::drop() {
  const bool has_never_run = !recovers_ && tunnel_ && !tunnel_->has_seen_finish();
  if (!std::exchange(dropped_, true) && has_never_run && qemu_)
    scope_->spawn(alone(platform_, "QEMU's exit", kill_if_stuck(shared_from_this())));
  if (local_blocks_) local_blocks_->close();
  if (stream_) disconnect(platform_, *stream_);
  if (tunnel_) tunnel_->give_up();
  paths_.remove();
  changed_.notify_all();
}

// A QEMU that waits for the rest of its streams can ignore SIGTERM. libvirt then holds the guest's lock for 10 s, and
// its event loop and every list of guests wait for that lock.
Task<void> Landing::kill_if_stuck([[maybe_unused]] std::shared_ptr<Landing> self) {
  co_await platform::sleep_for(platform_, qemu_exit_timeout);
  if (qemu_->has_ended()) co_return;
  platform_.record(qemu_->kill() ? "libvirt.incoming_qemu_killed" : "libvirt.incoming_qemu_stuck", {{"vm", vm_.text}});
}

Task<void> Landing::quiet(Duration patience) {
  const TimePoint deadline = platform_.now() + patience;
  if (tunnel_) co_await tunnel_->quiet(patience);
  // A post-copy job outlives its connection, and its daemon.
  const auto ask = [vm = vm_](virConnectPtr connection) {
    const Domain domain = look_up(connection, vm);
    return domain && is_migrating_in(domain.get());
  };
  while (post_copy() && !dropped_ && platform_.now() < deadline) {
    const bool is_fetching = co_await calls_.insist(platform_, ask);
    if (!is_fetching) break;
    co_await platform::sleep_for(platform_, std::chrono::milliseconds(200));
  }
}

}  // namespace dwcp::libvirt
