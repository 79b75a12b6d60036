// The Hypervisor port: what the migration session needs of the host's hypervisor. Served by hypervisor/libvirt (QEMU)
// and hypervisor/model (modelled guests); both speak QEMU's migration stream.
//
// A guest lives in the host, not in the agent's process: it outlives the agent. When an agent dies,
//   - an outgoing stream that was not read to its end is cancelled, and the guest runs on, as QEMU does;
//   - an outgoing stream that was read to its end leaves the guest paused: only the owner's journal may decide then;
//   - an incoming guest that was not finished is gone; one that was finished stays, paused.
// All calls are made on the control executor. Failures are thrown as Error(hypervisor_failed) with the hypervisor's
// words.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"
#include "engine/migration/memory_sample.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::lookup {
class Disks;
}

namespace dwcp::migration {

enum class GuestState { absent, running, paused };

struct GuestInfo {
  GuestState state = GuestState::absent;
  Bytes memory{0};
  unsigned vcpus = 0;
  // Tells guests of one name apart, also of one that is defined and off; empty: this hypervisor gives them none.
  std::string uuid = {};
  // It runs at the destination of a post-copy migration that broke before its last page had come there.
  bool owes_pages = false;
  std::optional<Duration> cpu_time = {};  // used since it started on this host; none: not reported
};

// What a host has for its guests. What is left out is not known.
struct HostResources {
  std::optional<Bytes> memory = {};            // in all
  std::optional<Bytes> memory_free = {};       // that guests which come may still take
  unsigned processors = 0;                     // 0: not known
  std::optional<double> processors_used = {};  // on average, since it was asked before
};

// The threads with which the hypervisor's daemon serves requests. Each outgoing migration occupies one for its whole
// duration, staging included. A daemon without a free worker answers nobody, and cannot pause a guest for a switchover.
struct WorkerPool {
  static constexpr unsigned kept_free = 6;  // for short requests of the agent, its peers and the operator
  unsigned size = 0;                        // 0: no limit
  bool is_assumed = false;                  // the daemon could not be asked, and `size` is its default

  // The most outgoing migrations at once; none: no limit.
  std::optional<unsigned> outgoing_max() const {
    if (size == 0) return std::nullopt;
    return size > 2 * kept_free ? size - kept_free : (size + 1) / 2;
  }
  // The most of those that are staged. The rest is for ordinary migrations and the switchovers of deferred ones.
  std::optional<unsigned> staged_max() const {
    const std::optional<unsigned> all = outgoing_max();
    if (!all) return std::nullopt;
    return *all > 2 * kept_unstaged ? *all - kept_unstaged : *all / 2;
  }
  static constexpr unsigned kept_unstaged = 4;
};

// A disk that may travel with its guest.
struct HeldDisk {
  std::string name;      // as the guest's description has it ("vda")
  Bytes holds{0};        // of contents
  bool is_local = true;  // as far as this host can tell, no other reaches it
};

// How a guest is moved.
//   pre_copy   its memory is copied while it runs at the source, in rounds, as page records that the engine encodes
//   post_copy  it runs at the destination first and fetches its pages from there; the hypervisors' own streams are
//              carried as they are, in pipes. A failure while pages are still at the source stops the guest.
//   carried    as pre_copy, by the hypervisors' own streams, which are carried as they are, in pipes
enum class Movement : std::uint8_t { pre_copy = 1, post_copy = 2, carried = 3 };

// What the user says of the guest's disks, beyond the rule: a disk that both hosts reach stays, a local one travels.
// Disks are named as the guest's description names them ("vda").
struct DiskChoice {
  std::vector<std::string> copy = {}, keep = {};
  bool overwrite =
      false;           // what lies at the destination in a travelling disk's place, and is no leftover of this guest
  bool eject = false;  // media that the destination lacks
  // A write to a disk that travels is complete when the destination has it, too: the copy then always catches up.
  bool sync_writes = false;
  friend bool operator==(const DiskChoice&, const DiskChoice&) = default;
};

struct MoveOptions {
  Movement movement = Movement::pre_copy;
  bool copy_disks = false;    // disks that the hosts do not share travel with the guest
  unsigned throttle_max = 0;  // percent of vCPU time that the guest may lose; 0: none
  DiskChoice disks = {};      // of the source only: what follows from it is in the description
  // For start_outgoing(): what the destination's hypervisor said when it took the guest (IncomingGuest::agreed()).
  std::string agreed = {};
  // Of post-copy: the guest runs at the destination already, and the migration that brought it broke before its last
  // page came. It goes on from there.
  bool recover = false;
  // Of carried: the hypervisor stops the guest by itself as soon as it reckons that the rest takes no longer.
  Duration downtime{0};
  // Of carried, at the source: the path is slower than processors compress. Hypervisors that both can do that to their
  // streams do; else it is left to the pipes.
  bool compress = false;
  // A guest that is shut off may move, too. describe() starts it paused, and resume() shuts it off again on either
  // host.
  bool offline = false;
  std::vector<std::string> map = {};  // names at the destination (name_map.hpp)
  BitRate link{0};                    // the path's rate; 0: unknown
  bool direct = false;                // the hypervisors may connect to each other, if both are configured to
  unsigned dscp = 0;                  // of those connections
  // Of pre_copy: the guest is never paused before allow_switchover(). start_outgoing() throws Error(version_mismatch)
  // if the hypervisors cannot promise that.
  bool staged = false;
};

// What the destination needs to know to judge whether it can take the guest.
struct GuestOffer {
  GuestInfo guest;
  MoveOptions options;
  std::string description;  // of the source's hypervisor for the destination's, opaque to the engine
  // Why the engine will not see the pages in this guest's stream; empty if no reason is known. Stays at the source.
  std::string encoding_obstacle = {};
  bool is_prepared_by_hook = false;                          // set by the destination's agent for its own hypervisor
  static constexpr std::size_t description_max = 48 * 1024;  // bytes
};

struct OutgoingStatus {
  unsigned rounds = 0;            // completed synchronisations of the dirty bitmap; the bulk pass is round 1
  Bytes remaining{0};             // dirty memory that is not yet in the stream
  BitRate dirty_rate{0};          // memory dirtied lately, as bits per second; 0 before the first measurement
  unsigned throttle_percent = 0;  // of vCPU time taken from the guest
  bool guest_stopped = false;     // the switchover has begun: the guest is paused and the stream goes to its end
  TimePoint stopped_at{};         // when; with guest_stopped only
  // Of disks that travel with the guest. They differ by what has not arrived, also of what it writes meanwhile.
  Bytes disk_total{0}, disk_copied{0};
  // The hypervisor compresses its streams (MoveOptions::compress), and has written so much less to the pipes by it.
  bool compresses = false;
  Bytes spared{0};
  Bytes sent{0};  // memory in the stream so far, zero pages included; 0: unknown
  // An operator has paused the guest, before or during the migration. resume() leaves it paused on either host.
  bool held = false;
  // Memory bypasses the pipes (MoveOptions::direct), and this much has been sent that way.
  bool direct = false;
  Bytes sent_directly{0};
  // The hypervisor has turned out to pause the guest by itself once little is left.
  bool switches_by_itself = false;
  // The guest has shut down, crashed or been destroyed on this host, so the migration cannot complete.
  bool guest_ended = false;
  // A side effect of MoveOptions::throttle_max may have hidden writes of the guest, so this copy must never run.
  bool may_miss_writes = false;
};

// One ordered byte stream between the two hypervisors of one migration. It is carried by the migration's session and,
// as that does, survives lost connections. It ends when the session does: then calls throw what the session ended with.
class Pipe {
 public:
  virtual ~Pipe() = default;
  virtual std::uint8_t purpose() const = 0;
  // 0: the peer ended its direction, and everything was read. One reader at a time.
  virtual Task<std::size_t> read_some(MutableByteSpan into) = 0;
  // The same without a copy, as much as there is: empty at the end.
  virtual Task<Slice> take() {
    const std::size_t size = KiB(256).value;
    const auto memory = std::make_shared_for_overwrite<std::byte[]>(size);
    const std::size_t count = co_await read_some(MutableByteSpan(memory.get(), size));
    co_return Slice(memory, ByteSpan(memory.get(), count));
  }
  // Returns when the bytes are queued: waits while too many are under way. One writer at a time.
  virtual Task<void> write(ByteSpan bytes) = 0;
  // The same without a copy: the memory is read until the bytes were sent.
  virtual Task<void> give(Slice bytes) { co_await write(bytes.bytes()); }
  // Nothing more will be written.
  virtual Task<void> end() = 0;
  // The size of writes that suits the path now.
  virtual Bytes piece_size() const { return KiB(256); }
};

struct PipeTraits {
  std::uint8_t purpose = 0;  // told to the peer; its meaning belongs to the hypervisors
  bool urgent = false;       // overtakes bulk data: commands, requests for single pages
  bool compress = false;     // worth trying: memory and disk contents
  bool disk = false;         // goes before memory where it has fallen behind; not told to the peer
  bool gathered = false;     // its writer collects Pipe::piece_size() bytes per write; not told to the peer
};

class Pipes {
 public:
  virtual ~Pipes() = default;
  virtual std::shared_ptr<Pipe> open(PipeTraits traits) = 0;
  // The next pipe that the peer opened.
  virtual Task<std::shared_ptr<Pipe>> accept() = 0;
  // Of the session that carries them.
  virtual bool is_encrypted() const { return true; }
  virtual bool is_connected() const { return true; }
};

// One guest on its way out. Destroying it before the end of the stream was read cancels: the guest runs on.
class OutgoingGuest {
 public:
  virtual ~OutgoingGuest() = default;
  // QEMU stream bytes; 0 at the end of the stream. Not reading is the back-pressure. Waits while there is nothing to
  // send.
  virtual Task<std::size_t> read_some(MutableByteSpan into) = 0;
  virtual OutgoingStatus status() const = 0;
  // The guest is stopped, and the stream brought to its end, as soon as at most `limit` is left dirty. 0: not yet.
  virtual Task<void> allow_switchover(Bytes limit) = 0;
  // Throws the hypervisor's error if the migration has failed. For phases in which no other call would report it.
  virtual Task<void> throw_if_failed() { co_return; }
  // 0..99: the share of vCPU time that the guest loses, so that it dirties more slowly. A hypervisor that throttles by
  // itself, within MoveOptions::throttle_max, does nothing here; status() says what is in force.
  virtual Task<void> throttle(unsigned percent) = 0;
  // Of post_copy: the guest stops and is to run at the destination as soon as that has its device state. Pages follow.
  virtual Task<void> switch_to_post_copy() = 0;
  // Of post_copy, after the destination runs the guest: returns when its last page has arrived there.
  virtual Task<void> emptied() = 0;
  // Whether every disk that it writes to travels, or it has none: then the copy that stays here is whole, whatever the
  // guest does at the destination.
  virtual bool shares_no_disk() const { return false; }
  // Changes MoveOptions::downtime.
  virtual void set_downtime(Duration /*time_for_pages*/) {}
  // Limits what bypasses the pipes; 0: no limit.
  virtual void limit_rate(BitRate /*rate*/) {}
  // Why a configured direct path is not used; empty if it is, or if none is configured.
  virtual std::string direct_obstacle() const { return {}; }
  // Whether its memory may hold copies of disk blocks.
  virtual bool caches_disks() const { return false; }
  // While set, status() may be a second old.
  virtual void poll_slowly(bool /*slowly*/) {}
};

// One guest on its way in. Destroying it before finish() returned discards it.
class IncomingGuest {
 public:
  virtual ~IncomingGuest() = default;
  virtual Task<void> write(ByteSpan stream) = 0;
  // The whole stream was written: returns when the guest is loaded. It stays paused.
  virtual Task<void> finish() = 0;
  // Runs beside the writing of the stream, and throws as soon as the guest cannot come any more: the source may wait
  // for this hypervisor before it sends anything to be written. Returns when it has nothing more to watch.
  virtual Task<void> watch() { co_return; }
  // What this hypervisor says to the source's before that begins, opaque to the engine; at most
  // GuestOffer::description_max bytes. Not heard by agents that speak version 3 of the conversation.
  virtual std::string agreed() const { return {}; }
  // Whether a block of the guest's memory, named as in the stream, holds nothing but zeros until something is written
  // to it. Zeros need not be written there.
  virtual bool begins_blank(const std::string& /*block*/) const { return false; }
  // As OutgoingGuest::shares_no_disk(): what came is whole, whatever the guest does at its source.
  virtual bool shares_no_disk() const { return false; }
  // Its disks that this host can read, at least one; null: none.
  virtual std::shared_ptr<lookup::Disks> readable_disks() { return nullptr; }
  // This host's hypervisor is still starting the guest's process, so the source cannot send yet.
  virtual bool is_starting() const { return false; }
};

// An offer for a dry run. It is valid while `lease` exists.
struct Preview {
  GuestOffer offer;
  std::shared_ptr<void> lease = {};
};

// A CPU that guests can use on one host, or on several.
struct CpuModel {
  std::string name;
  std::string definition;  // for a guest's configuration, with features
};

class Hypervisor {
 public:
  virtual ~Hypervisor() = default;
  // All guests of this host that run or are paused.
  virtual Task<std::vector<VmId>> list() = 0;
  virtual Task<GuestInfo> find(VmId vm) = 0;
  // Fails, before anything is sent, when the guest cannot be moved so (a device that cannot migrate, an old version).
  virtual Task<GuestOffer> describe(VmId vm, MoveOptions options) = 0;
  // `pipes` outlives the guest that is returned.
  virtual Task<std::unique_ptr<OutgoingGuest>> start_outgoing(VmId vm, MoveOptions options, Pipes& pipes) = 0;
  // Fails, before anything is sent, when this host cannot take such a guest (memory, a processor model, a missing disk,
  // an existing guest of that name), naming what is wrong. `pipes` outlives the guest that is returned.
  virtual Task<std::unique_ptr<IncomingGuest>> start_incoming(VmId vm, GuestOffer offer, Pipes& pipes) = 0;
  // Lets a paused guest run. Running already is no error; nor is being off, for a guest that this host knows and that
  // may have run since: one that starts with the host is started. Throws Error(not_found) when it is absent, or when it
  // turned out that it cannot run: then it never ran here since it came, and never will.
  virtual Task<void> resume(VmId vm) = 0;
  // Removes a paused guest from this host. Absence is no error; a running guest is. An outgoing guest whose stream was
  // read to its end is at rest until this or resume() is called.
  virtual Task<void> discard(VmId vm) = 0;
  // Ends a paused guest whose memory is worth nothing any more, because it ran elsewhere and was lost there. Where the
  // hypervisor can, it stays defined here, off, to be started anew from its disks. Absence is no error.
  virtual Task<void> switch_off(VmId vm) { return discard(std::move(vm)); }
  // What stopping a guest here, loading its devices at the destination and letting it run there typically takes of the
  // downtime, before any migration was seen.
  virtual Duration switchover_typical() const = 0;
  // Whether it moves guests by Movement::carried.
  virtual bool carries() const { return false; }
  // Guests that are defined here, and off.
  virtual Task<std::vector<VmId>> list_off() { co_return std::vector<VmId>(); }
  virtual Task<HostResources> resources() { co_return HostResources(); }
  // Looks for `lasts` at how much a running guest writes, without holding it up. None: this hypervisor cannot tell.
  virtual Task<std::optional<GuestWrites>> writes(VmId /*vm*/, Duration /*lasts*/) {
    co_return std::optional<GuestWrites>();
  }
  // Of a guest that runs or is paused.
  virtual Task<std::vector<HeldDisk>> disks(VmId /*vm*/) { co_return std::vector<HeldDisk>(); }
  // Reads some of a running guest's memory twice, about so far `apart`, without holding it up. Empty: it cannot.
  virtual Task<MemorySample> sample(VmId /*vm*/, Duration /*apart*/) { co_return MemorySample(); }
  // What the hypervisors of both hosts typically take before a guest's first page leaves and after it runs there,
  // before any migration was seen.
  virtual Duration setup_typical() const { return Duration(0); }
  // For dry runs: these throw what describe() and start_incoming() would throw, and change no guest.
  virtual Task<std::optional<Preview>> preview(VmId /*vm*/, MoveOptions /*options*/) { co_return std::nullopt; }
  virtual Task<void> check_incoming(VmId /*vm*/, GuestOffer /*offer*/) { co_return; }
  // After check_incoming(): those of IncomingGuest::readable_disks() that are shared. None is opened before it is read.
  virtual Task<std::shared_ptr<lookup::Disks>> shared_disks(VmId /*vm*/, GuestOffer /*offer*/) { co_return nullptr; }
  // The best migratable CPU that all `definitions` have in common; of none, this host's. None: not supported.
  virtual Task<std::optional<CpuModel>> cpu_baseline(std::vector<std::string> /*definitions*/) {
    co_return std::nullopt;
  }
  // As last read from the daemon; never waits. It changes when the daemon is reconfigured. Callers of start_outgoing()
  // keep within WorkerPool::outgoing_max().
  virtual WorkerPool workers() const { return {}; }
  // The guest's definition as its source has it, for hooks; empty: this hypervisor has none.
  virtual std::string definition_in(const GuestOffer& /*offer*/) const { return {}; }
};

}  // namespace dwcp::migration
