// The agent of one host: serves incoming migrations, runs outgoing ones, and after a restart finishes or rolls back
// what it finds in its journal. One VM has one owner, always (ownership.hpp).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/amst/session.hpp"
#include "engine/hde/page.hpp"
#include "engine/lookup/status.hpp"
#include "engine/migration/arbiter.hpp"
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/hook_config.hpp"
#include "engine/migration/hypervisor.hpp"
#include "engine/migration/link_config.hpp"
#include "engine/migration/policy.hpp"
#include "engine/mode/paths.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::migration {

class LinkShares;

// All paths to the agent of a node, as they are now; empty: whoever asks knows as much. Throws Error(not_found).
using FindPeer = std::function<Task<std::vector<platform::Endpoint>>(NodeId)>;

struct AgentConfig {
  NodeId node;
  std::string cluster = "default";
  // What this node proves itself with; null: nothing is proved, and everything is plain text.
  std::shared_ptr<security::CredentialStore> credentials = {};
  security::TlsOptions tls = {};
  std::vector<platform::Endpoint> listen = {};  // may be empty: an agent that only sends
  amst::SessionConfig session;
  EncodingConfig encoding;
  unsigned incoming_max = 8;  // migrations at once; more are refused
  FindPeer find_peer = {};    // asked whenever a connection to a node begins; none: all stay where they are
  std::optional<std::set<NodeId>> offers_from = {};  // who may offer guests; none: every host of the cluster
  mode::Wanted mode = {};                            // what paths are taken for, whatever is measured
  // Asked at each offer: why this host takes no guests at present; empty: it does.
  std::function<std::string()> closed = {};
  // Decides hand-overs to hosts that have one, too; outlives the agent. Null: the two journals do.
  Arbiter* arbiter = nullptr;
  std::map<std::string, LinkConfig> links = {};  // that migrations out of here share, by name
  HookConfig hooks = {};
};

// Who encodes the memory of a guest that moves by pre-copy.
//   engine    always, which suits slow paths
//   by_path   the engine on slow paths; on fast ones the hypervisors' own streams are carried
enum class Encoding { engine, by_path };

struct Request {
  VmId vm;
  std::vector<platform::Endpoint> destination;  // all paths to the one destination agent
  Policy policy;
  Movement movement = Movement::pre_copy;
  bool copy_disks = false;
  std::optional<NodeId> destination_node = {};  // who must be there; none: any node of the cluster
  DiskChoice disks = {};
  Encoding encoding = Encoding::engine;
  std::optional<mode::Mode> mode = {};   // what the path is taken for; none: as configured, or else as measured
  bool paused = false, offline = false;  // a guest in that state moves, too, and keeps the state
  std::vector<std::string> map = {};     // MoveOptions::map
};

// As results and status call it.
std::string_view name_of(Movement movement);

enum class Outcome { completed, rolled_back, undecided, guest_ended };
//   completed    the guest runs at the destination
//   rolled_back  the guest runs on at the source; `reason` says why
//   undecided    the hand-over was decided but not confirmed, and the agent ends: the journal decides after the restart
//   guest_ended  the guest was shut down or destroyed at the source meanwhile

struct Report {
  VmId vm;
  Outcome outcome = Outcome::rolled_back;
  std::string reason;  // empty when completed
  Duration total_time{0};
  Duration downtime{0};  // from the guest's stop to the destination's word that it runs, as the source saw it
  unsigned rounds = 0;
  unsigned throttle_percent_max = 0;
  bool forced_stop = false;  // the downtime limit was given up, by policy
  Bytes bytes_guest{0};      // memory read from the hypervisor, zero pages included
  Bytes bytes_wire{0};       // AMST payload and framing handed to the transport, resent ones included
  Bytes bytes_resent{0};
  // The transfer: from the first byte of the guest's stream to the guest's stop, and the encoded bytes of it that the
  // destination had acknowledged by then, each counted once. Goodput is the one divided by the other.
  Duration transfer_time{0};
  Bytes bytes_acknowledged{0};
  Bytes window_peak{0};            // the most that the session held queued or unacknowledged, as seen when looked at
  Duration downtime_predicted{0};  // when the switchover was allowed
  hde::ClassStats classes;
  std::string security;                    // of the session: amst::security_of(); empty: there was none
  Movement movement = Movement::pre_copy;  // the one that was taken
  std::optional<mode::Mode> mode = {};     // of the path, at the end; none: it was not known yet
  std::string path = {};                   // why: mode::Detector::reason()
  Duration deciding{0};                    // of the downtime: until the cluster had decided
  Bytes memory{0};                         // of the guest
  unsigned switchovers_abandoned = 0;      // if any, `downtime` is the longest pause of all attempts
  Duration downtime_limit{0};              // at the end, after tuning and escalation
  bool direct = false;                     // memory went from hypervisor to hypervisor
  std::string direct_obstacle = {};        // why a configured direct path was not used
  std::optional<StagingTotals> staged = {};
  Interruption interruption = Interruption::none;
  std::string downtime_note = {};  // why the switchover was allowed to exceed the downtime limit; empty: it was not
  std::vector<std::string> warnings = {};  // lost optimisations and failed hooks, each with its cause
};

enum class Phase { starting, copying, switching_over, fetching };
//   starting        the two sides agree, and get ready
//   copying         the guest runs at the source
//   switching_over  it stands still
//   fetching        post-copy: it runs at the destination, and fetches its pages

struct Progress {
  VmId vm;
  Phase phase = Phase::starting;
  unsigned round = 0;
  Bytes sent{0}, remaining{0};  // guest memory
  Bytes wire{0};                // encoded, acknowledged
  Bytes disk_total{0}, disk_copied{0};
  BitRate goodput{0}, dirty_rate{0};
  Duration downtime_predicted{0};
  Duration eta{0};  // 0: unknown
  unsigned throttle_percent = 0;
  BitRate link{0};  // what the path carries, as measured
  Duration rtt{0};  // the least of the streams', smoothed; 0: unknown
  std::vector<amst::StreamInfo> streams = {};
  Duration silent_for{0};  // since the destination could not be reached any more; 0: it can
  std::string note = {};   // what was decided last for the guest's sake, and why: throttling, a longer downtime
  std::optional<StagingStatus> staging = {};  // until the switchover request
};

// For traces: the previous phase of this host's side of a migration ends, and `phase` begins.
struct PhaseChange {
  VmId vm;
  Epoch epoch{0};               // 0: not chosen yet
  NodeId source = {};           // empty if this host is the source
  std::string_view phase = {};  // a literal; empty: none begins
  TimePoint at{};
  std::string failure = {};  // of the previous phase
};

// A hand-over that is not settled. `decided`: it may only end with the guest at the destination, or with the
// destination's word that it cannot run it; or by the verdict of the cluster, which was asked.
struct HandOver {
  VmId vm;
  Epoch epoch;
  bool outgoing = false;
  bool decided = false;
  std::vector<platform::Endpoint> peer;  // of an outgoing one
  Duration majority_awaited{0};          // so far; 0: no majority of the cluster is waited for
  NodeId staged_by = {};                 // the source of an incoming one that awaits its switchover order; else empty
};

// What a switchover takes beside pages and the path, as the last ones showed.
struct SwitchoverTakes {
  Duration hypervisors{0};
  Duration decision{0};  // the cluster's; 0: it was not asked yet, or nobody is
  Duration setup{0};     // of the hypervisors, before the guest's first page and after its downtime
};

// The result of a dry run. Both are empty if source and destination would accept the migration.
struct Precheck {
  std::string refusal = {};
  std::string skipped = {};  // why the destination did not run its checks
  lookup::IndexStatus index = {};
  std::vector<std::string> warnings = {};  // those of Report that are known beforehand
  bool passes_through = false;             // whatever the path is like
};

class Agent {
 public:
  // References outlive the agent.
  Agent(platform::Platform& platform, Hypervisor& hypervisor, AgentConfig config);
  ~Agent();
  Agent(const Agent&) = delete;
  Agent& operator=(const Agent&) = delete;

  // Recovers from the journal, then serves until cancelled. Emits the record "agent.ready" when it accepts migrations.
  Task<void> run();

  // Moves one VM. Never throws for what a network or a peer can do: the report says it. Throws Error(not_found) for an
  // unknown VM, Error(ownership_conflict) when it is being migrated already. Cancelling the task rolls back while that
  // is possible.
  Task<Report> migrate(Request request);

  // Asks a running migrate() to roll back; false when it is too late, or there is none.
  bool cancel(const VmId& vm);
  // Throws Error(ownership_conflict) before the transfer has been set up, and once the guest is paused.
  void tune(const VmId& vm, const Tuning& tuning);
  // Runs the checks of both hosts, and moves nothing.
  Task<Precheck> check(Request request);
  // The same, with a request for the destination's index of the guest's shared disks.
  Task<Precheck> check(Request request, lookup::IndexRequest index);
  void on_progress(std::function<void(const Progress&)> callback);
  void on_phase(std::function<void(const PhaseChange&)> callback);
  // Before run(): who takes connections from others that speak HTTP. Nobody: there are none.
  void on_http(amst::TakeHttp callback);
  // Before run(): who takes sessions that are no migration's. They are told by their first message, which comes along:
  // it begins with a byte of `others_from` or above. Nobody: such sessions are ended as a mistake.
  static constexpr std::byte others_from{64};
  void on_session(std::function<void(std::shared_ptr<amst::Session>, ByteVector first)> callback);

  // Guests on their way in, and not yet handed over.
  std::vector<VmId> incoming() const;
  // How many have come and run here, in this life of the agent.
  std::uint64_t arrivals() const;
  // Hand-overs that are not settled, from the journal: for their guests this host waits for the other's word, or owes
  // it one. Empty before run() has opened the journal.
  std::vector<HandOver> unsettled() const;
  // What is known of the paths to other nodes.
  const mode::Paths& paths() const;
  // Finds out what the path to `node` carries, for paths() to tell: sends what is forgotten there, for `lasts` at most.
  // Throws Error as a connection does.
  Task<void> try_path(NodeId node, std::vector<platform::Endpoint> at, Duration lasts);
  SwitchoverTakes switchover_takes() const;
  // How a guest would go to `node` as things are now, where `request` leaves that to the engine.
  Movement movement_to(const NodeId& node, const Request& request) const;
  // The hosts that had an index of the guest's disks at its last dry run to them.
  std::vector<std::string> indexed_on(const VmId& vm) const;
  // Indexes the disks of this host's guests until it is cancelled, if the path to a peer is slow enough for lookups.
  struct Peer {
    NodeId node;
    std::vector<platform::Endpoint> paths;
  };
  using ListPeers = std::function<std::vector<Peer>()>;
  Task<void> keep_disk_indexes(ListPeers peers);
  lookup::IndexStatus disk_index(const VmId& vm) const;
  const NodeId& node() const;
  // For other transfers that share links with migrations.
  LinkShares& link_shares();
  // Whether run() has recovered, and accepts migrations.
  bool ready() const;

  struct State;  // internal: agent_state.hpp

 private:
  std::shared_ptr<State> state_;
};

}  // namespace dwcp::migration
