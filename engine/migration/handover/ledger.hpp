// Who owns which VM, as this host knows it: the durable half of the hand-over.
//
// The hand-over is a two-phase commit with the source as coordinator (Gray, "Notes on Data Base Operating Systems",
// 1978):
//   source:       intent, committed, done             or aborted and rejected; taken_back when the destination cannot
//                 run it
//   destination:  intent, prepared, owned, serving    or aborted; refused is the answer to a commit it cannot keep
// Every step is durable before it is acted on or spoken of. `committed` is the one decision: before it the source may
// always let its guest run, after it only with the destination's durable word that it never will.
//
// Where a cluster decides (arbiter.hpp) the source records `asking` before `committed`, and the destination `asked`
// after `prepared`: from then on each goes by the cluster's verdict alone.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/endpoint.hpp"
#include "engine/platform/journal.hpp"
#include "engine/platform/mutex.hpp"

namespace dwcp::migration {

enum class Role : std::uint8_t { source = 1, destination = 2 };

// The hand-over's state machine. Steps in brackets are settled; `asking` and `asked` occur only if a cluster decides.
//
// Source:
//   intent ----> asking ----> committed --+--> [done]        the source gave up its copy
//     |            |                      +--> [taken_back]  the destination refused the guest, or is dead
//     v            | cluster aborts
//   aborted <------+
//     +--> [rejected]                                        the destination confirmed the abort, or is dead
//
// Destination:
//   intent ----> prepared ----> asked --Commit--> [owned] --guest resumed--> [serving]
//     |            |              |                  |
//     +------------+--------------+                  | the guest is gone, or belongs to another host
//     | Abort, or a failed copy   |                  v
//     v                           +-------------> [refused]
//   [aborted]                    Commit, but no complete guest
//
// The source has three shortcuts: intent -> rejected if it never reached the destination; asking -> done if the cluster
// assigns the guest to neither host; committed -> aborted if recovery finds the guest running here (Ledger::withdraw).
enum class Step : std::uint8_t {
  intent = 1,
  prepared = 2,    // destination
  committed = 3,   // source
  owned = 4,       // destination
  aborted = 5,     // both
  refused = 6,     // destination: it will never run the guest under this epoch
  taken_back = 7,  // source, after the destination's refusal
  done = 8,        // source: the destination runs the guest, ours is discarded
  rejected = 9,    // source: the abort was confirmed by the destination, nothing is left to do
  serving = 10,    // destination: the guest was let run, after `owned`
  asking = 11,     // source: the cluster is asked to hand the guest over
  asked = 12,      // destination: it has heard of that
};

struct Entry {
  VmId vm;
  Epoch epoch;
  Role role = Role::source;
  Step step = Step::intent;
  std::vector<platform::Endpoint> peer;  // the destination's paths; empty in a destination's entries
  // The other node, as its session named it (and its certificate proved): only its word counts. Empty: not known yet.
  NodeId partner = {};
  std::string uuid = {};    // of the guest; empty: its hypervisor gives none, or an older agent wrote this
  bool by_cluster = false;  // both hosts ask one
  bool whole = false;       // the copy here is complete, and shares no disk with the other
  friend bool operator==(const Entry&, const Entry&) = default;
};

ByteVector encode(const Entry&);
Result<Entry> decode_entry(ByteSpan);

// Whether both speak of one guest. A name is a label that other guests may have, too: it counts where a UUID is
// missing.
bool same_guest(const Entry&, const VmId& vm, const std::string& uuid);

class Ledger {
 public:
  static constexpr std::size_t records_before_compaction = 1024;

  static Task<std::unique_ptr<Ledger>> open(platform::Platform& platform);

  // Durable when it returns. Calls may overlap; they are written one after the other. A hand-over begins only where all
  // of it can be written down: throws Error(storage_full) for its first entry, and not for later ones. Of `committed`
  // and `aborted` the first that is written counts: throws Error(ownership_conflict) for the other one.
  Task<void> record(Entry entry);
  // The source is not to hand the guest over, whatever was written: it runs here, or the cluster says so.
  Task<void> withdraw(Entry entry);
  // `on_change` is called after each durable entry.
  void observe(std::function<void()> on_change) { on_change_ = std::move(on_change); }

  // The newest entry of each guest, in any role.
  std::vector<Entry> latest() const;
  // The hand-over of a guest that left this host under that epoch.
  std::optional<Entry> find_outgoing(const VmId& vm, Epoch epoch) const;
  // That of one which `from` offered.
  std::optional<Entry> find_incoming(const VmId& vm, Epoch epoch, const NodeId& from) const;
  // Hand-overs that are not settled: a word is owed to the other host, or awaited, from it or from the cluster.
  std::vector<Entry> unsettled() const;
  // The highest epoch up to `most` that this host has seen for the guest of that UUID, or without one for any of that
  // name; 0: none.
  static constexpr Epoch any_epoch{~std::uint64_t{0}};
  Epoch highest_epoch(const VmId& vm, const std::string& uuid = {}, Epoch most = any_epoch) const;

 private:
  Ledger(platform::Platform& platform, platform::Journal journal);
  Task<void> write(Entry entry);
  void apply(const Entry& entry);
  std::vector<ByteVector> snapshot() const;
  // What all that is not settled may still have to say.
  Bytes room_for_the_rest() const;
  Task<void> compact();

  struct Key {
    explicit Key(const Entry& entry);
    Key(VmId v, Epoch e, Role r, NodeId p) : vm(std::move(v)), epoch(e), role(r), partner(std::move(p)) {}
    VmId vm;
    Epoch epoch;
    Role role;
    NodeId partner;  // of a guest that came: two nodes may each have offered one of that name
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  platform::Platform& platform_;
  platform::Journal journal_;
  platform::Mutex writing_;
  // Unsettled ones; the newest settled one of each guest that left; and of each guest and node that it came from, whose
  // source may not have heard yet that it runs here.
  std::map<Key, Entry> entries_;
  std::size_t records_ = 0;
  std::function<void()> on_change_;
};

bool is_settled(const Entry&);

// What a destination does with the source's Commit, from its ledger and the guest's state alone.
//   run       it holds the guest prepared: record `owned`, let it run, say Running
//   running   this guest was let run before, whatever became of it since: say Running
//   refuse    it is not here, and never will be under this epoch: say CannotRun, and the source takes it back
//   unknown   no entry tells, and a guest of that name is here: nothing that is said would be proved
enum class CommitAnswer { run, running, refuse, unknown };
CommitAnswer answer_commit(const std::optional<Entry>& known, GuestState guest);

}  // namespace dwcp::migration
