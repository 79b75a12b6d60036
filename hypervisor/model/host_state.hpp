// What a modelled host holds: the half of GuestHost that its ports share. It outlives agents, so nothing in it belongs
// to a platform.
#pragma once

#include <set>

#include "engine/migration/restarting.hpp"
#include "engine/replication/port.hpp"
#include "hypervisor/model/host.hpp"
#include "hypervisor/model/incoming.hpp"
#include "hypervisor/model/late_memory.hpp"
#include "hypervisor/model/outgoing.hpp"
#include "hypervisor/model/replica_image.hpp"

namespace dwcp::model {

// Private to GuestHost, so no user can initialise it by position. The members of every release keep their names and
// their relative order; add new ones at the end.
struct GuestHost::State {
  // Of a guest that leaves, or left, by post-copy.
  struct Giving {
    bool given = false;    // it stands still here, and may run at the destination
    bool emptied = false;  // which has its last page, too
    bool served = false;   // an agent sends what is missing
  };

  // The state to which a guest returns after a migration, instead of running.
  enum class Hold { none, paused, off };

  struct Resident {
    VmId listed;  // its name in the catalogue
    std::shared_ptr<Guest> guest;
    std::shared_ptr<OutgoingStream> outgoing;  // also after its end, until the guest is let run or discarded
    std::shared_ptr<Giving> giving;            // likewise
    std::shared_ptr<LateMemory> late;          // it came by post-copy
    const void* taker = nullptr;               // who takes what is missing; null: nobody
    bool stalled = false;                      // it ran, and needs pages that nobody brings
    bool came = false;                         // from another host
    bool quarantined = false;
    std::uint64_t runs = 0;
    std::vector<Frame> wrong_pages;  // ascending
    Hold hold = Hold::none;
    std::map<replication::Mark, std::map<std::string, Writes>> marks = {};  // its disks at each snapshot
  };

  // Of a guest on its way in.
  struct Arrival {
    VmId listed;
    std::shared_ptr<IncomingStream> stream;          // of pre-copy
    std::shared_ptr<LateMemory> late;                // of post-copy
    std::vector<std::shared_ptr<DiskImage>> images;  // of its disks
    std::set<std::size_t> travelling;                // of them
    bool disks_here = false;                         // those that travel
    bool uses_cache = false;
    Hold hold = Hold::none;
    bool is_indexed = false;              // in fleet simulations
    std::function<void()> on_abort = {};  // its QEMU was killed, or the daemon restarted
  };

  // One that was ended here, by somebody or for want of power.
  struct Off {
    VmId listed;
    bool was_let_run = false;  // since it came from another host, and it was not about to leave
    std::vector<std::shared_ptr<DiskImage>> images;
    migration::StopCause cause = migration::StopCause::unknown;
    bool was_held = false;  // it was off before its last migration, too
    // The snapshots since it stopped. An open one has a weak pointer to this.
    using Marks = std::map<replication::Mark, replication::Manifest>;
    std::shared_ptr<Marks> marks = std::make_shared<Marks>();
    std::uint32_t definition = 0;
  };

  struct Replica {
    std::shared_ptr<ReplicaImages> images = std::make_shared<ReplicaImages>();
    std::weak_ptr<const void> lock;  // held by open images or a drill
  };

  // What a call needs of the guest's job lock, in libvirt's terms.
  enum class Job { none, query, suspend, modify };
  // An operator's command that the daemon has not executed yet.
  struct Call {
    VmId name;
    Job job = Job::none;
    GuestCommand command = GuestCommand::edit;
    std::optional<TimePoint> deadline = {};  // set once it has a worker, and waits for the job lock
  };
  static constexpr std::size_t calls_max = 5000;  // libvirtd's max_clients

  Catalogue catalogue;
  bool has_names = false;  // some guest of it goes by another name here
  HostOptions options;
  Clock now;
  Observer observer;
  // By the names that the port knows.
  std::map<VmId, Resident> residents;
  std::map<VmId, std::shared_ptr<Arrival>> incoming;
  std::map<VmId, Off> defined;  // and off
  std::set<VmId> departed;      // by migrate_directly() since the boot; names in the catalogue
  bool shutting_down = false;
  Storage storage;  // that no other host sees
  std::uint64_t guests_made = 0;
  Answers answers;
  unsigned daemon_lives = 0;
  std::optional<Random> chances;            // of calls that are not answered; made when they are needed
  std::map<std::string, Replica> replicas;  // by UUID
  Storage left_behind;                      // by replicated guests that have migrated away
  std::vector<replication::PreservedDisks> preserved;
  std::vector<Call> calls;  // oldest first
  CommandObserver command_observer;

  // ---- the catalogue
  const std::shared_ptr<const Blueprint>& blueprint(const VmId& listed) const;
  VmId name_of(const VmId& listed) const;
  std::string uuid(const VmId& listed) const { return uuid_of(listed, *blueprint(listed)); }
  // The guest that goes by this name and UUID; without one, the only guest of that name.
  VmId listed(const VmId& name, const std::string& uuid) const;

  // ---- guests
  Resident& resident(const VmId& name);
  const Resident* find_listed(const VmId& listed) const;  // null: it is not here
  Bytes memory_used() const;
  // Throws unless a guest of that size and name can come here.
  void check_room(const VmId& listed) const;
  Resident& add(const VmId& listed, std::vector<std::shared_ptr<DiskImage>> images);
  void boot(const VmId& listed);
  bool is_defined(const VmId& listed) const;  // and off
  void tell(const VmId& listed);
  migration::GuestState state_of(const VmId& name) const;
  migration::GuestInfo look_up(const VmId& name) const;
  std::vector<migration::HeldDisk> disks_of(const Resident& resident) const;

  void run(Resident& resident);
  // No effect when `stream` is not under way (any more).
  void cancel_outgoing(const VmId& name, const std::shared_ptr<OutgoingStream>& stream);
  void discard(const VmId& name);
  // What is under way ends: outgoing streams that are not at their end, and what comes in.
  void end_migrations();
  // Nothing of it is left but its definition and its disks.
  void end(const VmId& name, migration::StopCause cause = migration::StopCause::fenced);

  // ---- the daemon's workers and job locks
  unsigned busy_workers() const;
  bool has_free_worker() const;
  // Whether the guest's migration, if any, lets such a call pass.
  bool admits(const VmId& name, Job job) const;
  // Queues a call, and serves it if possible. False: the queue is full.
  bool submit(Call call);
  // Executes or drops the queued calls that need not wait any longer. Called whenever a worker or a job lock is freed.
  void serve_calls();
  bool can_execute(const VmId& name, GuestCommand command) const;
  void execute(const VmId& name, GuestCommand command);

  // ---- disks
  // Where the guest's disk lies as this host sees it; null: nowhere.
  std::shared_ptr<DiskImage> find_image(const VmId& listed, const DiskConfig& disk) const;
  bool is_shared(const VmId& listed, const GuestDisk& disk) const;
  std::vector<std::shared_ptr<DiskImage>> images_to_boot(const VmId& listed);
  void remove_local_images(const VmId& listed);
  void drop_arrival(const VmId& name, const std::shared_ptr<Arrival>& arrival);
  void drop_arrivals();
  const DiskImage* replica_image(const std::string& guest_uuid, const std::string& disk) const;  // null: none
  Duration begin_image_operation(ImageOperation operation, Bytes size) const;

  // ---- post-copy
  bool gives(const VmId& name, const std::shared_ptr<Giving>& giving) const;
  void cancel_giving(const VmId& name, const std::shared_ptr<Giving>& giving);
  // `taker` takes no more of what is missing: unless another does by now, a guest that runs stands still.
  void late_stopped(const VmId& name, const std::shared_ptr<LateMemory>& late, const void* taker);
  void late_goes_on(const VmId& name, const void* taker);
  void late_page_was_wrong(const VmId& name, const std::shared_ptr<LateMemory>& late, Frame frame);
};

}  // namespace dwcp::model
