// One member's part in a replicated log (Raft: Ongaro, Ousterhout 2014; thesis 2014), as a step function: messages,
// time and finished writes go in; messages, writes and decided entries come out. No I/O, no clock, no threads.
//
// The caller calls, takes, and does what it took:
//
//   core.receive(message);
//   Output output = core.take();
//   send(output.messages);                                          // loss, repetition and any order are taken
//   if (output.write) store(*output.write, [&] { core.written(id); take again; });
//   if (output.restore) { install(*output.restore); core.applied(its last index); }
//   apply(output.apply); core.applied(last index);
//
// Nothing is said to others that depends on a write which is not durable yet: such messages come out of take() after
// written().
#pragma once

#include <deque>
#include <memory>

#include "engine/acp/raft/message.hpp"
#include "engine/base/random.hpp"

namespace dwcp::acp::raft {

struct Config {
  MemberId self = {};
  // In ticks. A follower that hears no leader for `election_ticks` to twice that stands for election.
  unsigned election_ticks = 10;
  unsigned heartbeat_ticks = 1;
  // The same where no leader is known: after an election that nobody won, for example. While consecutive terms commit
  // nothing, this and a new leader's wait for its majority grow up to eightfold.
  unsigned retry_ticks = 5;
  // Asks whether an election could be won before it disturbs anyone.
  bool pre_vote = true;
  // A leader that hears no majority for `election_ticks` steps down, and whoever hears a leader gives no vote.
  bool check_quorum = true;
  // Bounds on what is on its way to each member.
  Bytes message_bytes = KiB(256);  // of one message's entries; one entry may be larger
  std::size_t messages_in_flight = 64;
  Bytes bytes_in_flight = MiB(4);
  // Of commands that are not decided yet. More are refused.
  Bytes undecided_bytes = MiB(16);
  std::size_t reads_waiting = 65536;
  // A leader that is no voter any more. Without: it goes on until somebody else stands for election.
  bool step_down_when_removed = true;
};

// What the disk had. Of a member that joins: nothing.
struct Stored {
  Term term;
  MemberId vote;
  Index commit;
  Snapshot snapshot;           // the caller's state is that of this snapshot; what follows is applied again
  std::vector<Entry> entries;  // without a gap; those that the snapshot covers are left aside
};

// Of the first members of a new log, all the same: what a disk has that holds a snapshot of the caller's state at its
// beginning. Who joins later gets that snapshot, and with it the members.
Stored found(std::vector<MemberId> voters);

// To be made durable as a whole. Writes may finish in any order, but what a crash leaves must be what the first n
// writes made, for some n that is not below the number of the first writes of which written() was told.
struct Write {
  std::uint64_t id = 0;  // rises by one
  Term term;
  MemberId vote;
  Index commit;                      // as far as known; nothing is written for its sake alone
  std::optional<Snapshot> snapshot;  // takes the place of the whole log; its contents came with the message
  std::vector<Entry> entries;        // take the place of everything from entries.front().index on
};

struct ReadAnswer {
  std::uint64_t id = 0;
  // The read is linearizable once this is applied here. None: the leader is gone or too busy, ask again.
  std::optional<Index> index;
};

struct Output {
  std::vector<Message> messages;
  std::optional<Write> write;
  std::optional<Snapshot> restore;  // the caller's state is to be this one, before `apply`
  std::vector<Entry> apply;         // decided and durable here, each given once, in order, of all kinds
  std::vector<ReadAnswer> reads;
  bool empty() const { return messages.empty() && !write && !restore && apply.empty() && reads.empty(); }
};

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };
std::string_view to_string(Role role);

// How far a member is, as its leader knows.
struct Progress {
  enum class State : std::uint8_t {
    probe,      // where its log agrees is not known: one message at a time
    replicate,  // entries are sent before earlier ones are acknowledged
    snapshot    // it needs a snapshot first
  };
  MemberId member;
  State state = State::probe;
  Index match;  // durable there
  Index next;   // to be sent
  Index pending_snapshot;
  bool learner = false;
  bool paused = false;  // nothing is sent until it answers
  bool active = false;  // heard of since the last check of the majority
  std::size_t messages_in_flight = 0;
  bool full = false;  // as much is in flight as may be
};

struct Status {
  MemberId self, leader, vote;
  Role role = Role::follower;
  Term term;
  Index commit, applied, durable, last, first;
  Bytes log;  // data of the entries that are kept
  Members members;
  MemberId transfer;  // who is to be the next leader
  // A leader knows of entries here that are gone: the disk lost them, or was set back. The member is silent from then
  // on, since its votes may be gone, too; the host comes back under a new number.
  bool forgot = false;
  std::vector<Progress> progress;  // of a leader, ascending
};

// Where commands will stand if this leader decides them. After another leader's term the place may hold others.
struct Place {
  Term term;
  Index first;
};

enum class Refusal : std::uint8_t {
  not_leader,    // leader() may know better
  transferring,  // the next leader will take it, in a moment
  full,          // Config::undecided_bytes
  pending,       // another change of members is under way, or nothing was decided in this term yet
  not_allowed    // a change that leaves nobody to vote, or does not fit the present state
};
std::string_view to_string(Refusal refusal);

class Core {
 public:
  // Precondition: `stored` is as a Core had it written.
  Core(Config config, Stored stored, Random random);
  ~Core();
  Core(Core&&) noexcept;
  Core& operator=(Core&&) noexcept;

  void tick();
  // A message that makes no sense is left aside. Preconditions: it came from a member that proved to be `message.from`,
  // and of a snapshot the contents are stored here.
  void receive(Message message);

  boost::system::result<Place, Refusal> propose(std::vector<Slice> commands);
  boost::system::result<Place, Refusal> change_members(const Change& change);
  // Answered in Output::reads, by any member. `id` is not in use.
  void read(std::uint64_t id);

  // The member becomes the leader if it catches up within `election_ticks`; nothing is proposed meanwhile. False: this
  // is not the leader, or that is no other voter.
  bool transfer(MemberId to);
  // Stands for election now, as if no leader had been heard for long.
  void stand();
  // The caller knows that the leader is gone (its connection was refused, for example): votes need not wait for
  // silence.
  void forget_leader();

  void written(std::uint64_t write);
  // The caller's state has everything up to there. Changes of members hold from then on.
  void applied(Index index);

  // What a snapshot of the caller's state is, taken now.
  Snapshot mark() const;
  // The caller can send this one, and has made it durable. Precondition: it is one of mark()'s, or was restored.
  void snapshot_ready(Snapshot snapshot);
  // Entries up to there may go. Those behind the newest snapshot stay. Keeping some spares slow members a snapshot.
  void compact(Index upto);

  // Messages to the member do not get through.
  void unreachable(MemberId member);
  // The contents of a snapshot got there, or did not. To be called for each message of that kind: nothing else is sent
  // there before.
  void snapshot_sent(MemberId member, bool arrived);

  bool has_output() const;
  Output take();

  MemberId leader() const;  // 0: not known
  Role role() const;
  Term term() const;
  Status status() const;

 private:
  friend struct Inspection;  // tests
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dwcp::acp::raft
