// What a Core is made of. Its functions stand in core.cpp, learning.cpp, voting.cpp, checkpoints.cpp and helping.cpp.
#pragma once

#include "engine/acp/simplex/chain.hpp"
#include "engine/acp/simplex/core.hpp"
#include "engine/acp/simplex/pool.hpp"
#include "engine/acp/simplex/turn.hpp"

namespace dwcp::acp::simplex {

constexpr std::uint64_t heights_ahead_max = 64;  // of the present one, of which votes are kept
constexpr std::uint64_t heights_behind_max = 8;  // another voter, before it is asked for more without a pause

struct Peer {
  Height height, finalised;  // where it said that it is
  bool asks = false;         // for what it lacks
  bool to_ask = false;
  unsigned helped_at = 0, snapshot_at = 0;  // ticks
  unsigned helped = 0;                      // ... times in that one
  Height helped_from;
  unsigned heard_at = 0;  // the tick of its last message
  bool silent = false;    // since it was to propose, and did not
  unsigned missed = 0;    // of its last turns
};

struct Core::State {
  State(Config c, const Keys& k, Stored stored);

  // core.cpp: what comes and goes
  void receive(Message message);
  void give_to_disk(Output& output);
  void written(std::uint64_t write);
  void sign(const Subject& subject);
  bool writes_wait() const;
  void load(Stored stored);

  // learning.cpp: what others prove. False: it does not hold, and who sent it is not honest
  bool learn(const Vote& vote);
  bool learn(const Certificate& certificate);
  void learn(std::vector<Block> blocks);
  void count(const Vote& vote);
  void caught(const Vote& one, const Vote& other);
  bool decide_what_is_final();
  void decide(const Known& known);
  void forget_heights_far_ahead();

  // voting.cpp: this voter's part in a height
  void go_on();
  void enter(Height next);
  void tick();
  void vote();
  void vote_to_finalise();
  void give_up_leader();
  void propose();
  bool follows(const Block& block) const;
  bool may_stand(const Slice& command) const { return !config.may_stand || config.may_stand(command); }
  bool may_stand(const Known& known);
  bool all_skipped(Height after, Height before) const;
  bool has_work() const;
  unsigned patience() const;
  bool others_have_more() const;
  Voter leader_of(Height h) const { return Voter(h.value % config.voters + 1); }

  // checkpoints.cpp
  void checkpoint(Height at, Slice state);
  bool learn_checkpoint(const Vote& vote);
  void keep_checkpoint(const Vote& vote);  // Precondition: it holds
  void count_checkpoints();
  bool learn(Snapshot snapshot);

  // helping.cpp: those who are behind
  void retransmit(bool work);
  bool hears_quorum() const;
  void help(Peer& peer, Message& message);
  void help_to_vote(const Peer& peer, Parcel& parcel) const;
  std::vector<Block> undecided_blocks() const;
  Message message_to(Voter to);

  Turn* find(Height h);
  const Turn* find(Height h) const { return const_cast<State*>(this)->find(h); }
  Turn& turn(Height h) { return turns.try_emplace(h, config.voters).first->second; }

  const Config config;
  const Keys* keys;
  Chain chain;
  std::map<Height, Turn> turns;  // above the last decided block
  Height height;                 // the first without a certificate
  Pool pool;
  std::vector<Peer> peers;  // by place; this voter's own is not used
  unsigned now = 1;         // ticks
  unsigned waited = 0;      // ... at this height, with something to decide
  unsigned idle = 0;        // ... without any progress
  unsigned lacking = 0;     // ... without a decision that others have
  unsigned stalled = 0;     // ... without a decision that is due, although a quorum is heard
  unsigned asked_at = 0;    // the tick of the last retransmission

  std::optional<Snapshot> candidate;               // this voter's own newest checkpoint, not certified yet
  std::vector<std::optional<Vote>> checkpoints{};  // the newest of each voter
  std::optional<Snapshot> newest;

  // For all, since the last take(): what may be said, and what waits for the disk.
  Parcel news, held;
  std::uint64_t told_bytes = 0;  // of commands in `news`
  bool all_to_ask = false, all_to_greet = false;
  Parcel unwritten;
  std::optional<Snapshot> unwritten_snapshot;
  bool flush = false;  // to the disk, although nobody waits for it
  struct Given {
    Parcel held;
    bool finished = false;
  };
  std::deque<Given> writes;
  std::uint64_t first_write = 1;  // the number of writes.front()

  std::optional<Snapshot> restore;
  std::vector<Decided> apply;
  std::vector<Evidence> evidence;
  std::set<Voter> liars;
  std::map<Digest, bool> judged;  // blocks of late, and whether all in them may stand
};

void append(Parcel& to, Parcel from);

}  // namespace dwcp::acp::simplex
