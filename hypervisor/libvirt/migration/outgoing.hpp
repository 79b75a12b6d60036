// A guest on its way out: libvirt's migration, with its sockets in the agent's hands.
#pragma once

#include "engine/migration/pipes/compressing.hpp"
#include "engine/migration/ram_access.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/hand_over_fence.hpp"
#include "hypervisor/libvirt/daemon/migration_call.hpp"
#include "hypervisor/libvirt/daemon/paths.hpp"
#include "hypervisor/libvirt/guest/held_guests.hpp"
#include "hypervisor/libvirt/lookups/guest_memory.hpp"
#include "hypervisor/libvirt/migration/definition_watch.hpp"
#include "hypervisor/libvirt/migration/direct_offer.hpp"
#include "hypervisor/libvirt/migration/downtime_limit.hpp"
#include "hypervisor/libvirt/migration/rounds.hpp"
#include "hypervisor/libvirt/migration/stop.hpp"
#include "hypervisor/libvirt/migration/timer_syncs.hpp"
#include "hypervisor/libvirt/relay/direct_sockets.hpp"
#include "hypervisor/libvirt/relay/multifd_channels.hpp"
#include "hypervisor/libvirt/relay/relay.hpp"
#include "hypervisor/libvirt/relay/round_pacer.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "hypervisor/libvirt/relay/stream_spool.hpp"
#include "hypervisor/libvirt/relay/switchover_gate.hpp"
#include "hypervisor/libvirt/relay/write_behind_pipe.hpp"
#include "hypervisor/libvirt/replication/mark_carrier.hpp"

namespace dwcp::libvirt {

// Lives in the hypervisor until the guest was let run or discarded, longer than the engine's OutgoingGuest.
class Departure : public std::enable_shared_from_this<Departure> {
 public:
  // `disks`: the targets of those that travel ("vda"); `qemu`: who runs the guest, and may use its sockets.
  Departure(platform::Platform& platform, Calls& calls, VmId vm, migration::MoveOptions options,
            std::vector<std::string> disks, Paths paths, std::optional<QemuProcess> qemu, const HeldGuests& held,
            const DirectChoice& direct, DefinitionWatch::Terms definition);

  // `carrier` outlives the departure; null: none.
  void carry_marks(MarkCarrier* carrier) { carrier_ = carrier; }
  void guard_streams(std::shared_ptr<const StreamGuard> guard) { guard_ = std::move(guard); }
  void send_disk_differences() { disk_purpose_ = Purpose::disk_difference; }
  // Both QEMUs use `switchover-ack`. `of_device`: it means that a VFIO device is ready, and is awaited and passed on.
  void expect_acknowledgement(bool of_device) {
    if (options_.movement == migration::Movement::post_copy || direct_) return;
    gate_ = std::make_shared<SwitchoverGate>(!of_device);
    awaits_device_ = of_device;
  }
  void watch_timer_syncs() { timer_syncs_.emplace(options_.movement == migration::Movement::carried); }
  void set_memory(Bytes memory) { memory_ = memory; }
  Bytes memory() const { return memory_; }
  // Before start().
  Task<void> read_definition() { return definition_.check(); }
  // Begins the migration. `scope` carries what runs beside it. `daemon`: the socket of this host's.
  void start(platform::Scope& scope, migration::Pipes& pipes, const std::filesystem::path& daemon,
             const std::vector<std::pair<std::string, std::string>>& parameters);
  // libvirt has reported a change to the guest.
  void notice_change() {
    has_changed_ = true;
    changed_.notify_all();
  }

  // ---- as migration::OutgoingGuest
  Task<std::size_t> read_stream(MutableByteSpan into);
  migration::OutgoingStatus status() const;
  void allow_switchover(Bytes limit);
  Task<void> switch_to_post_copy();
  Task<void> emptied();
  void set_downtime(Duration time) { options_.downtime = time; }
  void limit_rate(BitRate rate) {
    if (direct_) direct_->configure(rate);
  }
  void poll_slowly(bool slowly) {
    if (std::exchange(polls_slowly_, slowly) && !slowly) changed_.notify_all();
  }
  const std::string& direct_obstacle() const { return direct_obstacle_; }
  // If libvirt has disconnected before it sent any memory, throws its error. The destination cannot know that error.
  Task<void> throw_if_refused();

  // The stream was read to its end, or post-copy began: only the owner's journal may decide what becomes of the guest.
  // One whose stream is carried as it is, and read by nobody here, is at rest as soon as it stands still.
  bool at_rest() const { return at_rest_ || (!read_here() && stop_.when().has_value()); }
  // Ends the migration; the guest is to run on here. Returns when libvirt's call has ended.
  Task<void> call_off();
  // The destination runs the guest. Returns when libvirt has ended the migration, so that the guest is gone here; false
  // when it did not come to an end by itself within `patience`.
  Task<bool> conclude(Duration patience);
  // Of post-copy that broke: gives the sockets up, so that QEMU and libvirt know it. Returns when libvirt's call has
  // ended. The guest's pages stay.
  Task<void> let_go();

 private:
  // QEMU's stream: by the engine.
  bool read_here() const { return options_.movement == migration::Movement::pre_copy; }
  bool in_post_copy() const { return options_.movement == migration::Movement::post_copy && at_rest_; }
  Task<void> accept_rpc();
  Task<void> relay_source_rpc(std::filesystem::path daemon);
  Task<void> check_before_perform();
  Task<void> restore_late_pause();
  [[noreturn]] void restart_as_paused();
  Task<pid_t> process_to_fence(FenceProbe fence);
  void report_unfenced(const std::string& reason);
  void note_perform_failure(const RpcAnswer& answer);
  Task<void> amend_finish(ByteVector& finish);
  Task<void> check_definition();
  Task<void> carry_rpc(std::shared_ptr<Socket> client);
  Task<std::shared_ptr<Socket>> next_stream();
  Task<void> accept_streams();
  void guard_channel(const std::shared_ptr<Socket>& socket);
  Task<void> accept_stream();
  Task<void> carry_return_path(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<Socket> socket);
  Task<void> hold_completion();
  Task<void> carry_stream(std::shared_ptr<Socket> socket, std::shared_ptr<migration::Pipe> pipe);
  Task<void> next_look();
  Task<void> accept_disks();
  Task<void> write_behind(std::shared_ptr<WriteBehindPipe> disk);
  Task<void> watch();
  Task<void> watch_state();
  Task<void> forward_calls(std::shared_ptr<Socket> client, std::shared_ptr<migration::Pipe> pipe);
  void set_held(bool held);
  Task<bool> look();  // whether the guest stands still
  Task<void> suspend();
  Task<bool> has_ended_by(TimePoint deadline);
  Task<bool> is_over_or_stuck();
  Task<void> clear_stale_mirrors();
  void close_disks();
  void close_sockets();
  void check_ended();
  bool stops_by_itself() const;
  bool is_gated() const { return gate_ && gate_->holds(); }
  // Until the destination's first answer it is unknown whether QEMU can pause the guest, and so whose pause it is.
  bool awaits_gate() const {
    return gate_ && !awaits_device_ && !gate_->is_acknowledged() && !gate_->lacks_acknowledgement() &&
           !stop_.is_asked();
  }
  Duration look_interval() const;

  platform::Platform& platform_;
  Calls& calls_;
  const HeldGuests& held_;
  VmId vm_;
  Bytes memory_{0};
  migration::MoveOptions options_;
  std::vector<std::string> disks_;
  MarkCarrier* carrier_ = nullptr;
  bool finish_called_ = false;
  Purpose disk_purpose_ = Purpose::disk;
  Paths paths_;
  platform::Scope* scope_ = nullptr;
  migration::Pipes* pipes_ = nullptr;

  SocketListener rpc_listener_, stream_listener_;
  std::optional<SocketListener> disk_listener_, source_listener_;
  std::optional<DirectSockets> direct_;
  std::string direct_obstacle_;
  std::shared_ptr<Socket> rpc_client_;
  std::string why_rpc_ended_;                                     // empty: the destination's daemon is reached
  std::vector<std::weak_ptr<Socket>> streams_, disk_sockets_;     // that QEMU opened
  std::vector<std::shared_ptr<WriteBehindPipe>> written_behind_;  // the disks opened before the first stream
  std::vector<std::shared_ptr<const migration::Compressing>> stream_pipes_;
  std::shared_ptr<const StreamGuard> guard_;
  MultifdChannels channels_;
  StreamSpools spools_{platform_};
  std::shared_ptr<StreamSpool> stream_;  // of pre-copy
  platform::Event changed_;

  migration::OutgoingStatus status_;  // but for when the guest stopped
  Stop stop_;
  DefinitionWatch definition_;
  std::string restart_reason_;  // this attempt cannot complete, but another can; empty: none
  bool has_changed_ = false, is_suspending_ = false;
  bool was_resumed_earlier_ = false;  // by libvirt, before this migration
  Rounds rounds_;
  unsigned syncs_ = 0;  // of the dirty bitmap
  TimePoint synced_{};  // when the look began that saw the last one
  std::optional<TimerSyncs> timer_syncs_;
  std::shared_ptr<SwitchoverGate> gate_;
  const std::shared_ptr<RoundPacer> pacer_ = std::make_shared<RoundPacer>(platform_);
  bool awaits_device_ = false, polls_slowly_ = false, round_ends_soon_ = false;
  DowntimeLimit downtime_limit_;
  bool has_stats_ = false;
  InBulk in_bulk_ = true;
  TimePoint looked_{};  // when look() last returned
  bool at_rest_ = false, called_off_ = false, rpc_closed_ = false, destination_closed_rpc_ = false;
  bool has_return_path_ = false, has_read_stream_ = false, switchover_allowed_ = false;
  bool ended_before_return_path_ = false;
  std::string abort_reason_;  // empty: nobody has aborted libvirt's job

  MigrationCall call_;
};

// The engine's handle: dropping it before the stream's end calls the migration off.
class Outgoing final : public migration::OutgoingGuest, public migration::RamAccess {
 public:
  // `ram_of`: the guest, if its RAM may be sent ahead of its stream.
  Outgoing(std::shared_ptr<Departure> departure, platform::Scope& scope, bool shares_no_disk, bool has_disks,
           std::optional<VmId> ram_of)
      : departure_(std::move(departure)),
        scope_(scope),
        shares_no_disk_(shares_no_disk),
        has_disks_(has_disks),
        ram_of_(std::move(ram_of)) {}
  ~Outgoing() override;
  Task<std::size_t> read_some(MutableByteSpan into) override { return departure_->read_stream(into); }
  migration::OutgoingStatus status() const override { return departure_->status(); }
  Task<void> allow_switchover(Bytes limit) override {
    departure_->allow_switchover(limit);
    co_await departure_->throw_if_refused();
  }
  Task<void> throw_if_failed() override { return departure_->throw_if_refused(); }
  // QEMU throttles by itself (auto-converge), when the guest's migration was started with a throttle_max.
  Task<void> throttle(unsigned) override { co_return; }
  Task<void> switch_to_post_copy() override { return departure_->switch_to_post_copy(); }
  Task<void> emptied() override { return departure_->emptied(); }
  void set_downtime(Duration time) override { departure_->set_downtime(time); }
  void limit_rate(BitRate rate) override { departure_->limit_rate(rate); }
  std::string direct_obstacle() const override { return departure_->direct_obstacle(); }
  bool shares_no_disk() const override { return shares_no_disk_; }
  bool caches_disks() const override { return has_disks_; }
  void poll_slowly(bool slowly) override { departure_->poll_slowly(slowly); }
  migration::RamReader ram_reader(Bytes memory) override { return ram_of_ ? reader_of_ram(*ram_of_, memory) : nullptr; }

 private:
  std::shared_ptr<Departure> departure_;
  platform::Scope& scope_;
  const bool shares_no_disk_, has_disks_;
  const std::optional<VmId> ram_of_;
};

}  // namespace dwcp::libvirt
