// What the parts of the agent share. Internal to this folder.
#pragma once

#include <map>
#include <set>

#include "engine/lookup/index_service.hpp"
#include "engine/lookup/indexer.hpp"
#include "engine/migration/agent.hpp"
#include "engine/migration/destination/stream_receiver.hpp"
#include "engine/migration/handover/hooks.hpp"
#include "engine/migration/handover/ledger.hpp"
#include "engine/migration/kept_windows.hpp"
#include "engine/migration/path/line_turns.hpp"
#include "engine/migration/path/link_shares.hpp"
#include "engine/migration/pipes/pipe_board.hpp"
#include "engine/migration/source/convergence/switchover_cost.hpp"
#include "engine/migration/turns.hpp"
#include "engine/migration/wire/messages.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::migration {

// How a hand-over that was decided, or given up, ended at the destination.
//   destination_dead  confirmed by the cluster; whether the guest ran there before is not known
enum class Settlement { destination_runs, destination_cannot, destination_dead, aborted };

// Ends the reason of a CannotRun when the journal lacks the hand-over. It is part of the protocol.
constexpr std::string_view hand_over_unknown = "; its journal has no record of it";

// Ends the reason of a Refuse when the destination has too many incoming migrations. It is part of the protocol.
constexpr std::string_view too_many_incoming = " incoming migrations at once";

// Ends the reason of a dry run's Refuse if a hook might remove the obstacle. It is part of the protocol.
constexpr std::string_view prepare_hook_skipped = "; its prepare hook may change that, and does not run in a dry run";

// What a destination has of one session.
struct Arrival {
  Arrival(platform::Platform& platform, std::shared_ptr<amst::Session> s)
      : session(std::move(s)), pipes(platform, session, false) {}
  std::shared_ptr<amst::Session> session;
  PipeBoard pipes;
  std::shared_ptr<StreamReceiver> receiver;  // while the guest's memory comes
  bool all_here = false;                     // only this host's hypervisor is awaited
  bool called_off = false;                   // by the source, maybe before there is anything to cancel
  const IncomingGuest* guest = nullptr;      // while it is loaded
  Bytes memory{0};
  Hooks::Handle hooks;
  std::vector<std::string> warnings;  // for the source's report
};

// What a peer's answer to the source's word (`committed`, `aborted`) makes of the hand-over; nothing when it is no
// answer to that: one that speaks of something else, by mistake or on purpose, decides nothing.
std::optional<Settlement> settled_by(const Message& answer, const Entry& entry);
// A failure of the hypervisor, by whoever looks after it: what was asked is asked again.
bool may_be_mended(const Error& error);

// From the moment at which a guest's pages follow it by post-copy, until it runs at its destination, it can run nowhere
// else: so long each side waits for a path that breaks right then.
constexpr Duration in_between_patience = std::chrono::hours(1);

struct Agent::State : std::enable_shared_from_this<Agent::State> {
  State(platform::Platform& p, Hypervisor& h, AgentConfig c)
      : platform(p),
        hypervisor(h),
        config(std::move(c)),
        switchover(h.switchover_typical()),
        setup_takes(h.setup_typical()),
        kept(config.encoding.kept_windows, config.encoding.keep_window),
        paths(config.mode),
        shares(config.links),
        line_changed(p, p.control()),
        deciding(p, p.control()),
        incoming_changed(p, p.control()),
        task_failed(p, p.control()),
        scope(p, p.control(), [this](std::exception_ptr thrown) { on_task_failure(thrown); }) {}

  Task<void> accept_sessions();
  void on_task_failure(std::exception_ptr thrown);

  // ---- recovery.cpp
  // Settles what a former life of this agent left behind; what others have to answer for goes on in `scope`.
  Task<void> recover();
  Task<void> recover_guest(Entry entry);
  // Tells the destination the source's word (`committed` or `aborted`) until it answers, however long that takes.
  Task<Settlement> settle(Entry entry);
  // Acts upon the answer: discards our guest, or lets it run again. Durable when it returns; says what became of it.
  Task<Outcome> conclude(Entry entry, Settlement settlement);
  // The same of a guest that may have run at a destination that is dead.
  Task<Outcome> outlive(Entry entry);
  Task<void> settle_and_conclude(Entry entry);
  // What a hand-over that the cluster was asked about has become: `committed`; `aborted`, and the guest runs here; or
  // `done`, since another host has it.
  Task<Entry> hear_verdict(Entry entry);
  // Of one that a host which was off may have lost to another: lets it run when the cluster says that it is ours.
  Task<void> run_if_ours(Entry entry);

  // ---- verdicts.cpp: the cluster. Each waits for a majority, however long that takes.
  Move move_of(const Entry& entry) const;
  // `wanted` is looked at before each try. Nothing: the guest is neither host's any more.
  Task<std::optional<Verdict>> verdict_on(Entry entry, std::function<Verdict()> wanted);
  // The guest runs here, and the cluster has only heard that it was to move.
  Task<void> call_off(Entry entry);
  // False: another host has the guest, which is told.
  Task<bool> is_granted(Entry entry, std::function<Task<void>()> ask);
  // Of a guest that was handed over; false: another host has it by now.
  Task<bool> take_back(Entry entry);
  // This host has the guest; false: as the cluster knows it another one does.
  Task<bool> claim(Entry entry);
  void claim_later(Entry entry);
  // Confirmed by the cluster that decides the hand-over.
  bool partner_is_dead(const Entry& entry) const {
    return entry.by_cluster && config.arbiter && config.arbiter->is_dead(entry.partner);
  }
  void tell_of_owner(const Entry& entry, const Error& conflict);
  void learn_of_cluster(Duration took);
  Task<void> on_asking(Asking asking, NodeId from);
  // A destination that promised to keep a guest settles by itself what its source does not. `session`: with the source;
  // null: it has ended.
  void look_after_orphan(VmId vm, Epoch epoch, NodeId from, std::shared_ptr<amst::Session> session);
  Task<bool> is_settled_by_cluster(Entry entry);
  Task<void> settle_orphan(Entry entry, std::shared_ptr<amst::Session> session);

  // ---- guests.cpp: the hypervisor, asked for the guest of an entry and not for another one of its name
  // Absent where another guest has the name.
  Task<GuestInfo> look_at(const Entry& entry);
  // Throws as Hypervisor::resume().
  Task<void> resume(const Entry& entry);
  // One that is not here any more, as after a loss of power, is lost: there is nothing to wait for. False then.
  Task<bool> resume_what_is_left(const Entry& entry);
  Task<void> discard(const Entry& entry);
  Task<void> switch_off(const Entry& entry);
  // What is done with a guest; named, never made within a co_await expression (as messages).
  using Act = std::function<Task<void>()>;
  // Does it again until it succeeds: a hypervisor that does not do as it is told may be mended, and meanwhile the agent
  // has other guests to look after. `what` is for the record.
  Task<void> until_done(VmId vm, std::string what, Act act);
  // Returns when it succeeded, or else has become a task of `scope`.
  Task<void> at_once_or_later(VmId vm, std::string what, Act act);

  // ---- post_copy_rest.cpp
  // The guest runs at the destination, and the migration that brought it broke before its last page came: goes on with
  // it, as often as that takes.
  Task<void> bring_rest(Entry entry);

  // ---- incoming.cpp
  // `first`: the session's first message; empty: it is still to be received.
  Task<void> serve(std::shared_ptr<amst::Session> session, ByteVector first);
  // ---- others.cpp: serves it, or hands it to whoever else it is for.
  Task<void> sort(std::shared_ptr<amst::Session> session);
  // ---- precheck.cpp
  Task<void> answer_check(std::shared_ptr<amst::Session> session, Check check);
  Task<std::string> index_status(Check check);
  // Refuses, by throwing, what cannot be taken.
  void check_speech(const Message& first) const;
  void check_access(const NodeId& from) const;
  Task<void> admit(const Offer& offer, const NodeId& from);
  Task<void> take_in(std::shared_ptr<Arrival> arrival, Offer offer);
  Task<void> load(std::shared_ptr<Arrival> arrival, Offer offer, Entry& entry);
  // What came of a guest that is not to stay is discarded, and then its entry closed.
  Task<void> clear_away(Entry entry);
  // What a post-copy migration that broke still owes a guest that runs here.
  Task<void> take_rest(std::shared_ptr<Arrival> arrival, Offer offer);
  // Lets a guest run that was handed over to this host (`owned`), and records what came of it: `serving`; or `refused`,
  // with the reason in what is returned: it never ran here, and never will.
  Task<Failure> let_run(Entry entry);
  // Reports a PhaseChange, by default as of now.
  void enter_phase(const Entry& entry, std::string_view phase, std::string failure = {},
                   std::optional<TimePoint> at = {}) const;
  // The source's word, from node `from`.
  Task<Message> on_commit(Commit commit, NodeId from);
  Task<Message> on_abort(Abort abort, NodeId from);

  // What the configuration says of the memory of one migration, or less where this host is short of it
  // (memory_budget.hpp). Records that.
  Bytes budget(const VmId& vm, std::string_view of, Bytes wanted);

  // Empty unless a delta cache was reduced to less than the guest could use.
  std::string cache_warning(Bytes granted, Bytes wanted, Bytes guest_memory) const;

  // For the next migration to or from `peer`, as long as the configuration says; not where memory is short.
  void keep_window(const NodeId& peer, const WindowName& name, hde::KeptWindow window);
  Task<void> forget_windows_later();

  amst::Self self() const { return {amst::Identity(config.node, config.cluster), config.credentials, config.tls}; }

  platform::Platform& platform;
  Hypervisor& hypervisor;
  AgentConfig config;
  SwitchoverCost switchover;  // of guests that left this host
  Duration setup_takes;       // likewise: SwitchoverTakes::setup
  KeptWindows kept;
  mode::Paths paths;  // told by path_watch.hpp
  LinkShares shares;
  LineTurns line;
  std::map<VmId, std::shared_ptr<amst::Session>> on_line;  // of those whose turn it is
  platform::Event line_changed;                            // somebody has left it
  void leave_line(const VmId& vm) {
    line.leave(vm);
    on_line.erase(vm);
    line_changed.notify_all();
  }
  std::unique_ptr<Ledger> ledger;
  Turns deciding;  // one decision of a destination at a time for each guest
  std::function<void(const Progress&)> on_progress;
  std::function<void(const PhaseChange&)> on_phase;
  amst::TakeHttp take_http;
  std::function<void(std::shared_ptr<amst::Session>, ByteVector first)> take_session;
  bool ready = false;

  std::map<VmId, std::function<bool()>> outgoing;  // how to cancel each
  std::map<VmId, std::function<void(const Tuning&)>> tuners;
  std::set<VmId> resting;               // of those, the staged ones after their first pass
  std::map<VmId, TimePoint> switching;  // staged guests whose turn it is to switch over, and since when
  std::multiset<VmId> deferred;         // guests for which at_once_or_later() is still retrying
  struct Coming {
    VmId vm;
    Epoch epoch;
    NodeId from;
    friend auto operator<=>(const Coming&, const Coming&) = default;
  };
  std::map<Coming, std::function<void()>> incoming;           // how to cancel each, until it is prepared or gone
  std::set<Coming> staged;                                    // of those; they do not count against incoming_max
  std::set<Coming> awaiting_order;                            // of `incoming`; maintenance mode ends them
  std::map<VmId, std::set<NodeId>> indexed;                   // Agent::indexed_on()
  std::map<std::pair<VmId, Epoch>, TimePoint> cluster_asked;  // that has not answered yet: since when
  Duration cluster_takes{0};                                  // to decide, as measured; 0: it was not asked yet
  platform::Event incoming_changed;
  std::uint64_t arrivals = 0;
  std::optional<amst::Acceptor> acceptor;
  std::exception_ptr fatal;  // of a task, that ends the agent
  platform::Event task_failed;
  std::unique_ptr<lookup::Indexer> indexer;  // null: this host keeps no index
  lookup::IndexService indexes{platform, scope};
  Hooks hooks{*this, platform};
  platform::Scope scope;  // everything that the agent started; last member: ends first
};

// The next message of the session. Throws Error(protocol_error) for what does not parse.
Task<Message> receive(amst::Session& session);
// `message` is a variable, never made within the co_await expression: g++ 12 destroys such an aggregate twice.
Task<void> send(amst::Session& session, Message message);

// One migration as its source (retries.cpp).
Task<Report> move_out(std::shared_ptr<Agent::State> agent, Request request);

}  // namespace dwcp::migration
