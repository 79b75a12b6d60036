// What the parts of the service share. Internal to this folder.
//
//   keeping.cpp    the log on this host: the core, its disk, and what is applied
//   errands.cpp    what is to be decided or read, from here and from others, until it is answered
//   following.cpp  a host without a vote: whom it asks, and how it hears what is decided
//   leading.cpp    who is a member, and what all are told of it
//   service.cpp    the beginning, the end, and the users
#pragma once

#include <deque>
#include <unordered_map>

#include "engine/acp/service/lines.hpp"
#include "engine/acp/service/restore_guard.hpp"
#include "engine/acp/service/state.hpp"
#include "engine/acp/service/voters.hpp"

namespace dwcp::acp {

// What became of an errand. Not decided: nobody knows.
struct Outcome {
  bool decided = false;
  raft::Index index;
  std::optional<Answer> answer = {};  // of a command that was applied here
  Slice written = {};                 // ... elsewhere
};

struct ErrandHere {
  bool reads = false;
  bool last_hop = false;
  Slice entry;
  TimePoint until{};
  std::function<void(Outcome)> answer;
  NodeId with = {};  // who was asked; empty: nobody, or our own core
};

struct Service::Inside final : std::enable_shared_from_this<Inside>, Lines::User {
  static constexpr std::size_t errands_max = 65536;
  static constexpr unsigned heartbeat_ticks = 4;

  Inside(platform::Platform& p, ServiceConfig c);

  // ---- Lines::User
  Greeting greeting() const override;
  void greeted(const NodeId& host, const Greeting& greeting) override;
  void received(const NodeId& from, Letter letter) override;
  void lost(const NodeId& host) override;

  // ---- keeping.cpp
  Task<void> keep_log();  // opens the store, and again when it failed
  Task<void> open_log();
  void begin(raft::Stored stored, Slice encoded);
  // The core lets go of the disk: nothing of its former life is written when this returns. Precondition: `disk` is
  // locked.
  Task<void> let_go();
  void reopen();
  void disk_failed(const std::string& why);
  Task<void> drive();
  // Everything that can go on now does.
  void turn();
  void carry_out(raft::Output output);
  NodeId host_of(raft::MemberId member) const;  // empty: not known
  void say(raft::Message message);
  void hear(const NodeId& from, Word word);
  Task<void> write();
  void apply(const std::vector<raft::Entry>& entries);
  void replace_state(State next);
  void save_when_due();
  void save_state();
  Task<void> save(raft::Snapshot mark, Slice written);
  void stir();  // drive() is to go on

  // ---- errands.cpp
  std::uint64_t add(ErrandHere errand);
  Task<Outcome> ask(bool reads, Slice entry);
  void route();
  void place(std::vector<std::uint64_t> ids);
  void finish(std::uint64_t id, Outcome outcome);
  // Asked again: at once, or with the next tick.
  void again(std::uint64_t id);
  void again_of(const std::function<bool(const ErrandHere&)>& which);
  void take_back_placed();
  void read_answered(const raft::ReadAnswer& answer);
  void decided_up_to(raft::Index index);  // those who read may
  void expire();

  // ---- following.cpp
  void consider(const NodeId& host, const Greeting& greeting);
  void look_for_upstream();
  NodeId whom_to_ask();  // empty: nobody yet
  void follow(const NodeId& host);
  void take_whole(const NodeId& from, const Whole& whole);
  void take_decided(const NodeId& from, const Decided& decided);
  void enter_roster();
  Task<void> give_up_membership(Membership next);

  // ---- leading.cpp
  void look_after_members();
  std::vector<Candidate> candidates(const raft::Status& status);
  void tell_news();
  void take_news(const NodeId& from, News news);
  void choose_lines();
  Task<void> accept_invitation(Membership next);
  bool is_leader() const { return core && core->role() == raft::Role::leader; }

  // ---- service.cpp
  Task<void> keep_time();
  Task<void> begin_alone(Membership who, State first, raft::Mark mark);
  State first_state() const;
  bool is_led() const;
  bool may_be_restored();
  void mark_quorum();
  ServiceStatus status_here() const;
  std::string why_unknown(const std::string& what) const;

  platform::Platform& platform;
  const ServiceConfig config;
  const std::uint64_t process;  // this life of it
  platform::Scope* scope = nullptr;
  std::function<void(const std::string&)> tell = {};

  Lines lines;
  Store store;
  State state;
  Membership membership;  // `registry` 0: none is known; `self` 0: no member
  std::string trouble;    // of this host's disk
  std::string conflict;   // with another host's registry
  TimePoint disk_retry_at{};
  bool lines_begun = false;

  // ---- keeping
  std::optional<raft::Core> core;
  RestoreGuard restore_guard;
  bool election_blocked = false;
  std::uint64_t core_life = 0;  // of its writes
  raft::MemberId known_leader;
  raft::Term known_term;
  std::vector<Store::Write> to_write;
  std::map<raft::Index, Slice> arrived;    // states that came with snapshots
  std::pair<raft::Snapshot, Slice> ready;  // our own newest one, for members that are far behind
  bool writing = false, saving = false, reopening = false, due = false;
  platform::Event stirred, written, changed;
  platform::Mutex disk;  // whoever opens the store, or makes another of it

  // ---- errands
  std::uint64_t last_id = 0;
  std::unordered_map<std::uint64_t, ErrandHere> errands;
  std::vector<std::uint64_t> waiting, later;
  std::map<raft::Index, std::pair<raft::Term, std::uint64_t>> placed;  // in our own log
  std::multimap<raft::Index, std::uint64_t> reads;                     // until that is applied
  Duration commit{0};

  // ---- following
  std::set<NodeId> asked_to_join;
  NodeId upstream;         // empty: none
  bool has_whole = false;  // ... and its state is here
  TimePoint upstream_since{}, asks_until{};
  std::deque<raft::Entry> early;  // came before the state that they belong to
  std::set<NodeId> tried;
  std::set<NodeId> followers;
  bool left = false, leaving = false;
  std::uint64_t entering = 0;  // errand

  // ---- leading
  std::map<raft::MemberId, TimePoint> heard;
  TimePoint leading_since{};
  News news;
  TimePoint news_at{};
  std::optional<TimePoint> unlisted_since;
  std::optional<TimePoint> no_majority_since;
};

}  // namespace dwcp::acp
