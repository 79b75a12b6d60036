// What a Core is made of. Its functions stand in election.cpp, leading.cpp, following.cpp and core.cpp.
#pragma once

#include <map>

#include "engine/acp/raft/disk.hpp"
#include "engine/acp/raft/log.hpp"
#include "engine/acp/raft/membership.hpp"
#include "engine/acp/raft/peer.hpp"
#include "engine/acp/raft/reads.hpp"

namespace dwcp::acp::raft {

struct Core::State {
  State(Config config, Stored stored, Random random);

  // core.cpp: what comes and goes
  void send(Message message);
  void receive(Message message);
  bool admits(const Message& message);  // after its term was taken over, where it is newer
  bool writes_wait() const;
  void give_to_disk(Output& output);
  void written(std::uint64_t write);
  void applied_upto(Index index);
  void use(Members next);  // from here on
  void decide(Index index);
  Index to_apply() const;

  // election.cpp
  unsigned backoff() const;  // the factor on election timeouts
  unsigned election_timeout() const { return config.election_ticks * backoff(); }
  void set_leader(MemberId next_leader);  // restarts the election timer
  void follow(Term next_term, MemberId next_leader);
  void begin_term(Term next_term, MemberId next_leader);
  void tick();
  bool may_stand() const;
  enum class Cause { silence, transfer };
  void stand(Cause cause);
  void ask_for_votes(Role as, Cause cause);
  void count();
  void on_vote_asked(const Message& message);
  void on_vote(const Message& message);
  void learn_decided(const Message& refusal);

  // leading.cpp
  void lead();
  void lead_tick();
  void append(EntryKind kind, Slice data);
  boost::system::result<Place, Refusal> propose(std::vector<Slice> commands);
  boost::system::result<Place, Refusal> change_members(const Change& change);
  void leave_joint();
  bool transfer_to(MemberId to);
  void hand_over_if_ready(const Peer& peer);
  void on_append_answer(const Message& message, Peer& peer);
  void on_heartbeat_answer(const Message& message, Peer& peer);
  void acknowledged(Peer& peer, Index index);
  bool commit_by_majority();
  void due_for_all(Due due);
  void send_due();
  bool send_entries(Peer& peer, bool even_none);
  bool send_snapshot(Peer& peer);
  void send_heartbeats();
  bool leads_surely() const;  // has decided an entry of its own term, so that it knows all that others decided
  void ask_for_reads();
  void answer_reads();

  // following.cpp
  void on_append(Message message);
  void on_heartbeat(const Message& message);
  void on_snapshot(const Message& message);
  void retry_reads();
  void give_up_reads();

  Peer* find(MemberId member);
  bool is_leader() const { return role == Role::leader; }

  Config config;
  Random random;

  Term term;
  MemberId vote, leader;
  Role role = Role::follower;
  Log log;
  Disk disk;
  Index commit;
  Index given;  // to be applied
  Index applied;
  Members members;          // in force
  Members members_applied;  // as of `applied`
  Snapshot newest_snapshot;
  bool unwritten_commit = false;  // of a membership change
  bool forgot = false;

  unsigned since_election =
      0;  // ticks: a follower's since it heard its leader, a leader's since it looked for its majority
  unsigned since_heartbeat = 0;
  unsigned patience = 0;
  std::map<MemberId, bool> votes;

  std::vector<Peer> peers;  // this member too; ascending
  Index last_change;        // of members, or where one may be: none is proposed before it is applied
  std::uint64_t undecided_bytes = 0;
  MemberId transfer;
  Reads reads;
  bool heartbeat_due = false;

  // Since the last take().
  std::vector<Message> messages, held;
  std::vector<ReadAnswer> read_answers;
  std::optional<Snapshot> restore, unwritten_snapshot;
  Term written_term;  // given to the disk
  MemberId written_vote;
};

}  // namespace dwcp::acp::raft
