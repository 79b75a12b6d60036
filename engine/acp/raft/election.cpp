// Who leads: terms, votes, and the silence after which a member stands for election.
#include "engine/acp/raft/state.hpp"
#include "engine/base/assert.hpp"

namespace dwcp::acp::raft {

// An election's timeouts must exceed the voters' delays, which are not known in advance. From the third consecutive
// term without a commit, each term doubles them. Pre-vote keeps an isolated member's term, and so its timeouts, low.
unsigned Core::State::backoff() const {
  constexpr std::uint64_t free_terms = 2, doublings_max = 3;
  if (leader != MemberId() && !is_leader()) return 1;  // delay does not widen the gaps between heartbeats
  const std::uint64_t failed_terms = term.value - std::min(term, log.term(commit).value_or(term)).value;
  return 1u << (std::clamp(failed_terms, free_terms, free_terms + doublings_max) - free_terms);
}

void Core::State::set_leader(MemberId next_leader) {
  leader = next_leader;
  since_election = 0;
  const unsigned ticks = leader == MemberId() ? config.retry_ticks : config.election_ticks;
  patience = ticks + static_cast<unsigned>(random.below(ticks));
}

void Core::State::begin_term(Term next_term, MemberId next_leader) {
  if (term != next_term) {
    term = next_term;
    vote = {};
  }
  set_leader(next_leader);
  since_heartbeat = 0;
  transfer = {};
  votes.clear();
  give_up_reads();
  heartbeat_due = false;
}

void Core::State::follow(Term next_term, MemberId next_leader) {
  DWCP_ASSERT(next_term >= term, next_term, term);
  begin_term(next_term, next_leader);
  role = Role::follower;
}

void Core::State::tick() {
  if (forgot) return;
  if (is_leader()) return lead_tick();
  retry_reads();
  ++since_election;
  // If it may not stand yet, the timer runs on: it must not refuse its vote for the sake of a silent leader.
  if (since_election >= patience * backoff()) stand(Cause::silence);
}

bool Core::State::may_stand() const {
  if (is_leader() || forgot || !members.votes(config.self) || unwritten_snapshot) return false;
  if (applied + Index(1) < log.first()) return false;  // a snapshot is being restored
  // Its majority may be another one after these.
  for (Index index = applied + Index(1); index <= commit; ++index)
    if (log.at(index).kind == EntryKind::members) return false;
  return true;
}

void Core::State::stand(Cause cause) {
  if (!may_stand()) return;
  // Who was asked to by the leader knows that it can win.
  ask_for_votes(config.pre_vote && cause == Cause::silence ? Role::pre_candidate : Role::candidate, cause);
}

void Core::State::ask_for_votes(Role as, Cause cause) {
  const bool is_meant = as == Role::candidate;
  role = as;
  const Term wanted = term + Term(1);
  if (is_meant) {
    begin_term(wanted, {});
    vote = config.self;  // counts once it is durable
  } else {
    set_leader({});
    votes.clear();
    votes[config.self] = true;
  }
  const Mark end = log.end();
  for (const MemberId member : members.all())
    if (member != config.self && members.votes(member))
      send({.kind = is_meant ? MessageKind::vote : MessageKind::would_vote,
            .urgent = cause == Cause::transfer,
            .to = member,
            .term = wanted,
            .index = end.index,
            .log_term = end.term});
  if (!is_meant) count();
}

void Core::State::count() {
  const Tally tally = count_votes(members, [&](MemberId member) -> std::optional<bool> {
    const auto said = votes.find(member);
    return said == votes.end() ? std::nullopt : std::optional(said->second);
  });
  if (tally == Tally::lost) return follow(term, {});
  if (tally == Tally::open) return;
  if (role == Role::pre_candidate) return ask_for_votes(Role::candidate, Cause::silence);
  lead();
}

void Core::State::on_vote_asked(const Message& message) {
  const bool is_meant = message.kind == MessageKind::vote;
  const bool is_free = vote == message.from || (vote == MemberId() && leader == MemberId());
  const bool may = is_free || (!is_meant && message.term > term);
  const Mark end = log.end();
  const bool is_up_to_date =
      message.log_term > end.term || (message.log_term == end.term && message.index >= end.index);
  const bool yes = may && is_up_to_date;
  // Learners vote, too, when they are asked: they may have become voters and not know it yet.
  Message answer{.kind = is_meant ? MessageKind::vote_answer : MessageKind::would_vote_answer,
                 .rejected = !yes,
                 .to = message.from,
                 .term = yes ? message.term : term};
  // Who asks one that is no voter any more does not know of a change that is decided. It may not win before it does,
  // and this member will not stand: so it is told.
  if (!yes && !members.votes(config.self)) {
    answer.commit = commit;
    answer.log_term = log.term(commit).value_or(Term());
  }
  send(std::move(answer));
  if (!yes || !is_meant) return;
  // One vote per term (Raft paper, 5.2).
  DWCP_ASSERT(vote == MemberId() || vote == message.from, vote, message.from, term);
  since_election = 0;
  vote = message.from;
}

// What is decided is so in every term.
void Core::State::learn_decided(const Message& refusal) {
  if (refusal.commit > commit && log.has({refusal.commit, refusal.log_term})) decide(refusal.commit);
}

void Core::State::on_vote(const Message& message) {
  if (role != (message.kind == MessageKind::vote_answer ? Role::candidate : Role::pre_candidate)) return;
  votes.emplace(message.from, !message.rejected);
  count();
}

}  // namespace dwcp::acp::raft
