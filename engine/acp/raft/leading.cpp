// A leader: what it takes into the log, what it sends, and when something is decided.
#include <algorithm>

#include "engine/acp/raft/state.hpp"
#include "engine/base/assert.hpp"

namespace dwcp::acp::raft {

void Core::State::lead() {
  DWCP_ASSERT(role == Role::candidate && vote == config.self, role, vote, config.self, term);
  begin_term(term, config.self);
  role = Role::leader;
  for (Peer& peer : peers) {
    peer = Peer(peer.member, log.last() + Index(1), peer.learner);
    if (peer.member != config.self) continue;
    peer.match = disk.durable(log.unwritten());
    peer.replicate();
    peer.active = true;
  }
  // Some change of members may be among the entries that are not decided yet.
  last_change = log.last();
  undecided_bytes = 0;
  append(EntryKind::empty, {});
  due_for_all(Due::news);
}

void Core::State::append(EntryKind kind, Slice data) {
  DWCP_ASSERT(is_leader(), role, term);
  undecided_bytes += data.size();
  log.append({.term = term, .index = {}, .kind = kind, .data = std::move(data)});
}

boost::system::result<Place, Refusal> Core::State::propose(std::vector<Slice> commands) {
  if (!is_leader() || !members.knows(config.self)) return Refusal::not_leader;
  if (transfer != MemberId()) return Refusal::transferring;
  std::uint64_t bytes = 0;
  for (const Slice& command : commands) bytes += command.size();
  if (undecided_bytes > 0 && undecided_bytes + bytes > config.undecided_bytes.value) return Refusal::full;
  const Place place{term, log.last() + Index(1)};
  for (Slice& command : commands) append(EntryKind::command, std::move(command));
  due_for_all(Due::entries);
  return place;
}

boost::system::result<Place, Refusal> Core::State::change_members(const Change& change) {
  if (!is_leader() || !members.knows(config.self)) return Refusal::not_leader;
  if (transfer != MemberId()) return Refusal::transferring;
  // Before it has decided something in its own term, a change that others decided may be unknown here (Ongaro 2015).
  if (last_change > applied || !leads_surely()) return Refusal::pending;
  if (!after(members, change)) return Refusal::not_allowed;
  last_change = log.last() + Index(1);
  append(EntryKind::members, Slice::adopt(encode(change)));
  due_for_all(Due::entries);
  return Place{term, last_change};
}

// Joint majorities end with a change that has no steps; a new leader makes it when the old one did not.
void Core::State::leave_joint() {
  if (is_leader() && members.leaves_by_itself && last_change <= applied) change_members({});
}

void Core::State::lead_tick() {
  ++since_heartbeat;
  ++since_election;
  if (since_election >= election_timeout()) {
    since_election = 0;
    const auto is_active = [&](MemberId member) -> std::optional<bool> { return find(member)->active; };
    if (config.check_quorum && count_votes(members, is_active) != Tally::won) return follow(term, {});
    for (Peer& peer : peers) peer.active = peer.member == config.self;
    transfer = {};
    leave_joint();
  }
  if (since_heartbeat < config.heartbeat_ticks) return;
  since_heartbeat = 0;
  heartbeat_due = true;
}

void Core::State::send_heartbeats() {
  heartbeat_due = false;
  for (Peer& peer : peers) {
    if (peer.member == config.self) continue;
    // Of a log that was not compared any further, nothing more is known to be decided.
    const Index known = std::min(peer.match, commit);
    send({.kind = MessageKind::heartbeat, .to = peer.member, .commit = known, .round = reads.round()});
    peer.told(known);
  }
}

bool Core::State::transfer_to(MemberId to) {
  Peer* const peer = find(to);
  if (!is_leader() || !peer || to == config.self || !members.votes(to)) return false;
  if (transfer == to) return true;
  since_election = 0;
  transfer = to;
  if (peer->match == log.last())
    hand_over_if_ready(*peer);
  else
    peer->due = Due::something;
  return true;
}

void Core::State::hand_over_if_ready(const Peer& peer) {
  if (peer.member == transfer && peer.match == log.last()) send({.kind = MessageKind::stand, .to = transfer});
}

void Core::State::due_for_all(Due due) {
  for (Peer& peer : peers)
    if (peer.member != config.self) peer.due = std::max(peer.due, due);
}

void Core::State::on_append_answer(const Message& message, Peer& peer) {
  peer.active = true;
  if (!message.rejected) return acknowledged(peer, message.index);
  // The member's log has `log_term` at `commit`: this one cannot agree where its own term is higher.
  const Mark hint = message.log_term == Term() ? Mark{message.commit, {}}
                                               : log.may_agree(std::min(message.commit, log.last()), message.log_term);
  if (peer.refused(message.index, hint.index)) peer.due = Due::something;
}

void Core::State::acknowledged(Peer& peer, Index index) {
  if (index > log.last()) return;
  const bool is_back = peer.match == index && peer.state == Progress::State::probe;
  if (!peer.acknowledged(index) && !is_back) return;
  if (peer.state == Progress::State::probe) {
    peer.replicate();
  } else if (peer.state == Progress::State::snapshot && peer.match + Index(1) >= log.first()) {
    peer.probe();  // whichever snapshot it got: the log goes on from there
    peer.replicate();
  } else if (peer.state == Progress::State::replicate) {
    peer.arrived(index);
  }
  if (!commit_by_majority() && peer.member != config.self) peer.due = std::max(peer.due, Due::news);
  hand_over_if_ready(peer);
}

bool Core::State::commit_by_majority() {
  const Index reached(reached_by_majority(members, [&](MemberId member) { return find(member)->match.value; }));
  // An entry of an earlier term may be on a majority of disks and still be replaced; with one of this term it is
  // decided (paper, 5.4.2).
  if (reached <= commit || log.term(reached) != term) return false;
  DWCP_ASSERT(is_leader(), role, term, reached);
  decide(reached);
  due_for_all(Due::news);
  return true;
}

void Core::State::on_heartbeat_answer(const Message& message, Peer& peer) {
  peer.active = true;
  peer.waits = false;
  if (peer.match < log.last() || peer.state == Progress::State::probe) peer.due = Due::something;
  if (message.round <= peer.read_round || message.round > reads.round()) return;
  peer.read_round = message.round;
  answer_reads();
}

bool Core::State::leads_surely() const { return log.term(commit) == term; }

void Core::State::ask_for_reads() {
  if (!reads.waiting() || (is_leader() && !leads_surely())) return;
  if (!is_leader()) {
    if (leader == MemberId()) return give_up_reads();
    return send({.kind = MessageKind::read, .to = leader, .round = reads.begin_question()});
  }
  const std::uint64_t round = reads.begin_round(commit);
  if (Peer* const self = find(config.self)) self->read_round = round;
  heartbeat_due = true;
  answer_reads();
}

void Core::State::answer_reads() {
  const std::uint64_t round = reached_by_majority(members, [&](MemberId member) { return find(member)->read_round; });
  for (const Reads::Ready& ready : reads.confirmed(round)) {
    if (ready.asked.by == config.self) {
      read_answers.push_back({ready.asked.id, ready.index});
    } else {
      send({.kind = MessageKind::read_answer, .to = ready.asked.by, .index = ready.index, .round = ready.asked.id});
    }
  }
}

void Core::State::send_due() {
  if (!is_leader()) return;
  if (heartbeat_due) send_heartbeats();
  for (Peer& peer : peers) {
    const Due due = std::exchange(peer.due, Due::nothing);
    if (due == Due::nothing) continue;
    bool even_none = due == Due::something || (due == Due::news && peer.lacks(commit));
    while (send_entries(peer, even_none)) even_none = false;
  }
}

bool Core::State::send_entries(Peer& peer, bool even_none) {
  if (peer.paused()) return false;
  const Index before = peer.next - Index(1);
  const std::optional<Term> log_term = log.term(before);
  if (!log_term) return send_snapshot(peer);
  // With as much in flight as may be, an empty message still finds out whether it was lost.
  const bool is_full = peer.state == Progress::State::replicate && peer.full(config);
  std::vector<Entry> entries;
  if (!is_full) entries = log.copy(peer.next, log.last(), config.message_bytes.value);
  if (entries.empty() && !even_none) return false;
  peer.sent(entries, commit, config);
  send({.kind = MessageKind::append,
        .to = peer.member,
        .index = before,
        .log_term = *log_term,
        .commit = commit,
        .entries = std::move(entries)});
  return true;
}

bool Core::State::send_snapshot(Peer& peer) {
  if (!peer.active || newest_snapshot.last.index + Index(1) < log.first()) return false;
  peer.need_snapshot(newest_snapshot.last.index);
  send({.kind = MessageKind::snapshot, .to = peer.member, .snapshot = newest_snapshot});
  return true;
}

}  // namespace dwcp::acp::raft
