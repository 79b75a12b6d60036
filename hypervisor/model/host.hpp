// The hypervisor of one modelled machine. It belongs to the world, not to the agent's process: guests live on when the
// agent is killed, and a restarted agent attaches again.
#pragma once

#include <functional>
#include <optional>

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/platform.hpp"
#include "hypervisor/model/blueprint.hpp"

namespace dwcp::model {

enum class ImageOperation { read, write, flush };
// With the guest's first contents; to half the size; one block in place; the next read only.
enum class Tampering { replace, cut, remove, change, misread };

// Connects one host's replication to a simulated disk and to a checker. Digests cover all disks of a guest.
class DiskWorld {
 public:
  virtual ~DiskWorld() = default;
  // Returns the operation's duration. `stored`: the space of all replicas. Throws Error(storage_full).
  virtual Duration begin(ImageOperation operation, Bytes size, Bytes stored) = 0;
  virtual bool watches(const VmId& vm) const = 0;
  // Writes are computed lazily, so `time` may be in the past. GuestHost::report() brings them up to date.
  virtual void written(const VmId& vm, TimePoint time, std::uint64_t digest) = 0;
  virtual void flushed(const VmId& vm, std::uint64_t digest) = 0;  // its replica
  virtual void promoted(const VmId& vm, std::uint64_t digest) = 0;
  virtual void drill_booted(const VmId& vm, std::uint64_t digest) = 0;
};

struct HostOptions {
  Bytes memory = GiB(64);                             // of all guests together
  Duration load_time = std::chrono::milliseconds(5);  // from a stream's end to the guest being loaded
  std::uint64_t seed = 1;                             // of the guests' writes here; differs between hosts
  // Disks that other hosts see too: those with the same one here. Null: this host sees its own only.
  std::shared_ptr<Storage> shared = {};
  unsigned processors = 16;
  // Whether the memory of guests that come in is held against what their sources had: GuestReport::wrong_pages. It
  // takes the processor a second for 2 to 4 GiB, in which a guest of a live world stands still.
  bool compare = true;
  Duration setup_time{0};  // until the first page of a guest leaves
  // If set, the host reports this capacity, and sizes guests as libvirt does: without firmware and video memory.
  std::optional<Bytes> reported_memory = {};
  std::shared_ptr<DiskWorld> disk_world = {};
  // libvirtd's max_workers, as `dwcp cluster prepare` sets it; 0: no limit. An outgoing migration occupies one worker
  // until the guest is resumed or discarded, and a call waits while none is free.
  unsigned workers = 128;
};

// A change to a guest that does not come from a migration.
enum class GuestCommand { start, suspend, resume, edit };

// How the hypervisor answers its agent. What it is told to do is done at once all the same, or never.
struct Answers {
  Duration late{0};    // each answer by up to so much
  bool never = false;  // until restart_daemon()
  // What is said to whoever would start a guest of a lost host, which is not started then; empty: it is.
  std::string no_start = {};
  bool locked = false;  // another host still has the disks of such a guest
};

struct DiskReport {
  std::string name;
  std::size_t wrong_blocks = 0;  // that do not hold what the guest wrote last: lost, or written by another
  bool had_two_writers = false;  // at once, at any time
};

// What a checker may ask about a guest.
struct GuestReport {
  migration::GuestState state = migration::GuestState::absent;
  std::uint64_t runs = 0;               // how often it was let run on this host
  std::uint64_t writes = 0;             // page writes that it made on this host so far
  std::vector<Frame> wrong_pages = {};  // that came in otherwise than the source said they were; ascending
  std::uint64_t missing_pages = 0;      // of post-copy: that are still at its source
  bool owed = false;                    // it left by post-copy, and not all of its pages have
  std::vector<DiskReport> disks = {};
  bool suspended = false;        // by an operator or an I/O error
  std::uint32_t definition = 0;  // the number of edits that its definition contains
};

// Guests go by their names in the catalogue here, and by Blueprint's names (GuestConfig::name) in the port.
class GuestHost {
 public:
  using Clock = std::function<TimePoint()>;
  // Called at each change of a guest's state, after it, with what it became.
  using Observer = std::function<void(const VmId&, migration::GuestState)>;
  // Called when a command takes effect, before the Observer. A pause on an I/O error counts as `suspend`.
  using CommandObserver = std::function<void(const VmId&, GuestCommand)>;

  // How long a call waits for a guest's job lock before it fails.
  static constexpr Duration job_wait_max = std::chrono::seconds(30);

  // `now` is the world's time: it never goes back, not even when an agent restarts. All calls are made on one executor.
  GuestHost(Catalogue catalogue, HostOptions options, Clock now);
  ~GuestHost();
  GuestHost(const GuestHost&) = delete;
  GuestHost& operator=(const GuestHost&) = delete;

  // Starts a guest of the catalogue here, anew: with what its disks hold, and none of the memory that it had. Throws
  // Error: not_found, already_exists, hypervisor_failed for want of memory.
  void boot(const VmId& vm);
  // Somebody ends a guest, whatever it is doing. Absence is no error.
  void destroy(const VmId& vm);
  // `virsh suspend` and `virsh resume`. Observers see a suspended guest as absent. Both return false unless the guest
  // is here and in the other state. An accepted command waits for a worker, and then for the guest's job lock, which
  // a migration holds: an outgoing one admits only `suspend`, an incoming one neither. It is dropped after
  // job_wait_max, or if the guest has left.
  bool suspend(const VmId& vm);
  bool resume(const VmId& vm);
  // `virsh edit`: increments GuestReport::definition. Needs a worker, but not the job lock. Returns false if the
  // guest is not here, and between the start of a switchover and its commit or rollback.
  bool edit(const VmId& vm);
  // QEMU pauses the guest until resume(). Returns false unless it is running here.
  bool pause_on_io_error(const VmId& vm);
  // The guest reboots within its QEMU, which rewrites a quarter of its memory. Returns false unless it is running here.
  bool reboot(const VmId& vm);
  // Kills the QEMU of a guest that is migrating to this host and has not run here. Returns false if there is none.
  bool kill_incoming(const VmId& vm);
  // Those of outgoing migrations, and of calls that wait for a job lock.
  unsigned busy_workers() const;
  bool is_shut_off(const VmId& vm) const;
  // Its QEMU dies. Absence is no error.
  void crash(const VmId& vm);
  // The host shuts its guests down, and reports that it is shutting down until power_off().
  void begin_shutdown();
  // `virsh migrate`: moves a running guest at once, without the agents. Throws Error(refused) if it is not running, is
  // migrating, or has a disk that the destination does not share; and as boot().
  void migrate_directly(const VmId& vm, GuestHost& destination);

  // The port for an agent that begins its life; `platform` is the agent's, and outlives it. What an earlier agent had
  // under way ends, as with agent_died().
  std::unique_ptr<migration::Hypervisor> attach(platform::Platform& platform);
  // The agent was killed: outgoing streams that were not read to their end are cancelled, incoming guests that were not
  // finished are gone, and one whose pages are still to come stands still. What is left of the agent's objects has no
  // effect any more.
  void agent_died();
  // The machine failed: all guests are gone. They stay defined here, with their disks.
  void power_off();
  // Writes to replicas that were not flushed are kept, lost or torn. power_off() includes this.
  void lose_unflushed();
  // Silently damages one block of each disk of the guest's replica, if there is one.
  void corrupt_replica(const VmId& vm);
  // As a person or a script would, to all images of the guest's replica. Returns false if there are none.
  bool tamper_with_replica(const VmId& vm, Tampering how);

  void set_answers(Answers answers);
  Answers answers() const;
  // The hypervisor's daemon begins anew. Calls that it has not answered fail, done or not; migrations that are under
  // way end, as with agent_died(), but for post-copy that has begun.
  void restart_daemon();

  void observe(Observer observer);
  void observe_commands(CommandObserver observer);
  std::vector<VmId> guests() const;  // running or paused
  migration::GuestState state(const VmId& vm) const;
  bool is_running(const VmId& vm) const { return state(vm) == migration::GuestState::running; }
  GuestReport report(const VmId& vm) const;
  // What the port would say of a guest that runs here, had it looked at its writes for the last `lasts`. Changes
  // nothing in the world. None: it does not run here.
  struct Glance {
    migration::GuestInfo info;
    migration::GuestWrites writes;
    std::vector<migration::HeldDisk> disks;
  };
  std::optional<Glance> glance(const VmId& vm, Duration lasts) const;
  // Likewise, of its memory. Empty: it does not run here.
  migration::MemorySample sample(const VmId& vm, Duration apart) const;

  // Pages that differ between a guest here and the same guest there; all of them when it is absent at either. A
  // running guest counts as of its last dirty-bitmap synchronisation: compare when it is paused, or as it is let run.
  std::vector<Frame> differences(const VmId& vm, const GuestHost& there) const;
  // One page as it is now. Throws Error(not_found).
  void read_page(const VmId& vm, Frame frame, PageBytes into) const;

 private:
  struct State;
  class Trouble;
  class Port;
  class ReplicationPort;
  class Outgoing;
  class Incoming;
  class Giver;
  class Taker;
  class Given;
  class Recovery;
  std::shared_ptr<State> state_;
};

}  // namespace dwcp::model
