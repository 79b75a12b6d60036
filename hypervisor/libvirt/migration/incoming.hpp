// A guest on its way in: libvirt's migration as the destination's agent serves it.
#pragma once

#include "engine/lookup/port.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/paths.hpp"
#include "hypervisor/libvirt/difference/local_blocks.hpp"
#include "hypervisor/libvirt/guest/held_guests.hpp"
#include "hypervisor/libvirt/host/process_handle.hpp"
#include "hypervisor/libvirt/relay/rpc_tunnel.hpp"
#include "hypervisor/libvirt/replication/mark_carrier.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

// Lives in the hypervisor until the guest runs here or was discarded, longer than the engine's IncomingGuest.
class Landing : public std::enable_shared_from_this<Landing> {
 public:
  // `qemu`: as whom it will run. The sockets are in `approval`, from `paths`.
  Landing(platform::Platform& platform, Calls& calls, VmId vm, const migration::MoveOptions& options, Paths paths,
          std::filesystem::path daemon, const QemuProcess& qemu, Approval approval);
  ~Landing();

  // Those that the source is to copy. It may have been told otherwise, or not have listened.
  void expect_disks(std::vector<Disk> disks) { disks_expected_ = std::move(disks); }
  void reuse(std::shared_ptr<difference::LocalBlocks> blocks) { local_blocks_ = std::move(blocks); }
  void set_readable_disks(std::shared_ptr<lookup::Disks> disks) { readable_disks_ = std::move(disks); }
  const std::shared_ptr<lookup::Disks>& readable_disks() const { return readable_disks_; }
  // `held` outlives the landing. `was_off`: a guest that arrives paused is to be shut off.
  void keep_state(const HeldGuests& held, bool was_off) {
    held_ = &held;
    was_off_ = was_off;
  }
  // `carrier` outlives the landing; null: none.
  void accept_marks(MarkCarrier* carrier) { carrier_ = carrier; }
  // QEMU is to listen there, instead of being connected to the agent.
  void listen_at(const platform::Endpoint& at);
  void start(platform::Scope& scope, migration::Pipes& pipes);

  // ---- as migration::IncomingGuest
  Task<void> write_stream(ByteSpan bytes);
  Task<void> watch();
  // Pre-copy: the guest is loaded, defined and paused. Post-copy: it is ready to be started, with what came of it. Of a
  // broken post-copy that goes on: its last page has come.
  Task<void> finish();
  bool is_starting() const { return tunnel_ && tunnel_->is_preparing() && process_of(vm_).has_value(); }
  bool finished() const { return finished_; }
  // QEMU counts on the same: of several connections it writes no zeros where it has received nothing before
  // (migration/multifd-zero-page.c), and an incoming one loads no ROM into memory (rom_reset).
  bool begins_blank(const std::string& block) const { return memory_is_new_ && is_main_memory(block); }

  // It belongs to this host. Empty when its processors run; else why they cannot, and never did.
  Task<std::string> let_run();
  // What was begun is given up. The daemon discards what it still holds of the guest, unless that is loaded.
  void drop();
  // Returns when nothing is under way in the daemon, or `patience` is over.
  Task<void> quiet(Duration patience);

 private:
  bool post_copy() const { return movement_ == migration::Movement::post_copy; }
  Task<void> accept_pipes(migration::Pipes& pipes);
  Task<void> serve(std::shared_ptr<migration::Pipe> pipe);
  Task<void> tunnel_made();
  Task<void> kill_if_stuck(std::shared_ptr<Landing> self);
  Task<void> watch_source();
  Task<void> carry_return_path();
  Task<void> connect_stream();
  Task<void> serve_disk(std::shared_ptr<migration::Pipe> pipe);
  Task<std::shared_ptr<Socket>> connect_to_qemu(std::filesystem::path path);
  std::filesystem::path raw_file_of(const std::string& served_as);
  Task<std::string> start_paused();
  Task<std::string> start_in_post_copy();

  platform::Platform& platform_;
  Calls& calls_;
  VmId vm_;
  const migration::Movement movement_;
  const bool recovers_;
  Paths paths_;
  std::filesystem::path daemon_;
  Approval approval_;
  platform::Scope* scope_ = nullptr;
  migration::Pipes* pipes_ = nullptr;  // valid while finish() runs
  platform::Event changed_;
  const bool memory_is_new_;
  std::shared_ptr<RpcTunnel> tunnel_;
  std::shared_ptr<migration::Pipe> return_path_;
  std::shared_ptr<Socket> stream_;
  std::optional<ProcessHandle> qemu_;  // the one that has accepted a connection
  bool stream_closed_ = false;  // by QEMU, which has read all of it, or died
  bool finished_ = false, dropped_ = false, main_connected_ = false;
  std::string failure_;
  MarkCarrier* carrier_ = nullptr;
  bool marks_announced_ = false, tracks_writes_ = false;
  const HeldGuests* held_ = nullptr;
  bool was_off_ = false;
  std::vector<Disk> disks_expected_;
  std::shared_ptr<difference::LocalBlocks> local_blocks_;  // null: there are none
  std::shared_ptr<lookup::Disks> readable_disks_;          // likewise
  std::size_t disks_served_ = 0;
};

class Incoming final : public migration::IncomingGuest {
 public:
  Incoming(std::shared_ptr<Landing> landing, std::string agreed, bool shares_no_disk)
      : landing_(std::move(landing)), agreed_(std::move(agreed)), shares_no_disk_(shares_no_disk) {}
  ~Incoming() override {
    if (!landing_->finished()) landing_->drop();
  }
  Task<void> write(ByteSpan stream) override { return landing_->write_stream(stream); }
  Task<void> watch() override { return landing_->watch(); }
  Task<void> finish() override { return landing_->finish(); }
  bool is_starting() const override { return landing_->is_starting(); }
  std::string agreed() const override { return agreed_; }
  bool shares_no_disk() const override { return shares_no_disk_; }
  std::shared_ptr<lookup::Disks> readable_disks() override { return landing_->readable_disks(); }
  bool begins_blank(const std::string& block) const override { return landing_->begins_blank(block); }

 private:
  std::shared_ptr<Landing> landing_;
  std::string agreed_;
  const bool shares_no_disk_;
};

}  // namespace dwcp::libvirt
