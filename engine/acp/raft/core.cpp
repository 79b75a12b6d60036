#include "engine/acp/raft/core.hpp"

#include <algorithm>

#include "engine/acp/raft/state.hpp"
#include "engine/base/assert.hpp"

namespace dwcp::acp::raft {
namespace {

Index last_of(const Stored& stored) {
  return stored.entries.empty() ? stored.snapshot.last.index
                                : std::max(stored.snapshot.last.index, stored.entries.back().index);
}

bool is_from_leader(MessageKind kind) {
  return kind == MessageKind::append || kind == MessageKind::heartbeat || kind == MessageKind::snapshot;
}

bool is_vote(MessageKind kind) { return kind == MessageKind::vote_answer || kind == MessageKind::would_vote_answer; }

bool asks_for_vote(MessageKind kind) { return kind == MessageKind::vote || kind == MessageKind::would_vote; }

}  // namespace

std::string_view to_string(Role role) {
  constexpr std::string_view names[] = {"follower", "pre-candidate", "candidate", "leader"};
  return names[static_cast<std::size_t>(role)];
}

std::string_view to_string(Refusal refusal) {
  constexpr std::string_view names[] = {"this member is not the leader", "a leadership transfer is in progress",
                                        "too many uncommitted entries", "another membership change is in progress",
                                        "the change conflicts with the current membership"};
  return names[static_cast<std::size_t>(refusal)];
}

Core::State::State(Config c, Stored stored, Random r)
    : config(c), random(r), term(stored.term), vote(stored.vote), disk(last_of(stored), stored.term), reads(random()) {
  written_term = term;
  written_vote = vote;
  newest_snapshot = std::move(stored.snapshot);
  log.load(newest_snapshot.last, std::move(stored.entries));
  applied = given = newest_snapshot.last.index;
  commit = std::clamp(stored.commit, applied, log.last());
  use(newest_snapshot.members);
  members_applied = members;
  follow(term, {});
}

Peer* Core::State::find(MemberId member) {
  const auto at = std::ranges::lower_bound(peers, member, {}, &Peer::member);
  return at == peers.end() || at->member != member ? nullptr : &*at;
}

// Who may hear what before the disk has finished: what a crash could make untrue waits.
void Core::State::send(Message message) {
  message.from = config.self;
  if (message.term == Term()) message.term = term;
  const MessageKind kind = message.kind;
  const bool rests_on_log = kind == MessageKind::append_answer || kind == MessageKind::vote_answer ||
                            kind == MessageKind::would_vote_answer || kind == MessageKind::vote;
  DWCP_ASSERT(!is_from_leader(kind) || is_leader(), kind, role, term);
  // A leader's entries may travel while its own disk writes them, but not before its vote for itself is durable: it
  // could win the same term again, and send others.
  const bool rests_on_term = (is_from_leader(kind) || kind == MessageKind::stand) && disk.term() != term;
  (rests_on_log || rests_on_term ? held : messages).push_back(std::move(message));
}

bool Core::State::admits(const Message& message) {
  const MessageKind kind = message.kind;
  if (message.term > term) {
    const bool hears_leader = config.check_quorum && leader != MemberId() && since_election < election_timeout();
    if (asks_for_vote(kind) && !message.urgent && hears_leader) return false;
    if (kind == MessageKind::would_vote) return true;
    if (kind == MessageKind::would_vote_answer && !message.rejected) return true;  // of the term that was asked about
    follow(message.term, is_from_leader(kind) ? message.from : MemberId());
    return true;
  }
  if (message.term == term) return true;
  // Someone who is behind may never hear of the newer term otherwise, since nobody disturbs a leader that is heard.
  if ((config.check_quorum || config.pre_vote) && (kind == MessageKind::heartbeat || kind == MessageKind::append))
    send({.kind = MessageKind::append_answer, .to = message.from});
  if (kind == MessageKind::would_vote)
    send({.kind = MessageKind::would_vote_answer, .rejected = true, .to = message.from});
  return false;
}

void Core::State::receive(Message message) {
  if (forgot || message.to != config.self || message.from == config.self) return;
  if (is_vote(message.kind) && message.rejected) learn_decided(message);
  if (!admits(message)) return;
  if (asks_for_vote(message.kind)) return on_vote_asked(message);
  if (is_from_leader(message.kind)) {
    if (is_leader()) {
      // Two leaders in one term: the one that has never heard of the other was restored to an older membership.
      forgot = !members.knows(message.from);
      return;
    }
    if (leader != MemberId() && leader != message.from) return;  // the logs of two leaders must not mix
    if (role != Role::follower) follow(term, message.from);
    if (leader != message.from) set_leader(message.from);
    since_election = 0;
  }
  Peer* const peer = find(message.from);
  switch (message.kind) {
    case MessageKind::append:
      return on_append(std::move(message));
    case MessageKind::heartbeat:
      return on_heartbeat(message);
    case MessageKind::snapshot:
      return message.snapshot ? on_snapshot(message) : void();
    case MessageKind::vote_answer:
    case MessageKind::would_vote_answer:
      return on_vote(message);
    case MessageKind::append_answer:
      return is_leader() && peer ? on_append_answer(message, *peer) : void();
    case MessageKind::heartbeat_answer:
      return is_leader() && peer ? on_heartbeat_answer(message, *peer) : void();
    case MessageKind::stand:
      return role == Role::follower ? stand(Cause::transfer) : void();
    case MessageKind::read:
      if (is_leader() && reads.size() < config.reads_waiting) reads.add({message.from, message.round});
      return;
    case MessageKind::read_answer:
      for (const std::uint64_t id : reads.answered(message.round)) read_answers.push_back({id, message.index});
      return;
    default:
      return;
  }
}

void Core::State::decide(Index index) {
  DWCP_ASSERT(index > commit && index <= log.last(), index, commit, log.last());
  if (is_leader())
    for (Index decided = commit + Index(1); decided <= index; ++decided) {
      const std::uint64_t bytes = log.at(decided).data.size();
      undecided_bytes -= std::min(undecided_bytes, bytes);
    }
  // Otherwise restarted members would use the previous membership, whose voters may be gone.
  for (Index decided = commit + Index(1); decided <= index; ++decided)
    if (log.at(decided).kind == EntryKind::members) unwritten_commit = true;
  commit = index;
}

// The caller's state, and so its snapshots, never have what the log on this disk may lack after a crash.
Index Core::State::to_apply() const { return std::max(given, std::min(commit, disk.durable(log.unwritten()))); }

void Core::State::use(Members next) {
  members = std::move(next);
  std::vector<Peer> now;
  for (const MemberId member : members.all()) {
    const bool learner = std::ranges::binary_search(members.learners, member);
    const Peer* const known = find(member);
    now.push_back(known ? *known : Peer(member, std::max(log.last(), Index(1)), learner));
    now.back().learner = learner;
    if (!known) now.back().active = true;  // until it has had the time to answer
  }
  peers = std::move(now);
  if (!is_leader()) return;
  if (!members.votes(config.self)) return config.step_down_when_removed ? follow(term, {}) : void();
  if (!members.votes(transfer)) transfer = {};
  if (!commit_by_majority()) due_for_all(Due::entries);
}

void Core::State::applied_upto(Index index) {
  index = std::min(index, given);
  if (index <= applied) return;
  for (Index next = std::max(applied + Index(1), log.first()); next <= index; ++next) {
    const Entry& entry = log.at(next);
    applied = next;
    if (entry.kind != EntryKind::members) continue;
    const auto change = decode_change(entry.data.bytes());
    if (auto changed = change ? after(members, *change) : std::nullopt) use(std::move(*changed));
  }
  applied = index;
  members_applied = members;
  leave_joint();
}

void Core::State::written(std::uint64_t write) {
  disk.finish(write, messages);
  if (role == Role::candidate && disk.term() == term && !votes.contains(config.self)) {
    votes[config.self] = true;
    count();
  }
  if (Peer* const self = is_leader() ? find(config.self) : nullptr) acknowledged(*self, disk.durable(log.unwritten()));
}

bool Core::State::writes_wait() const {
  return unwritten_commit || term != written_term || vote != written_vote || unwritten_snapshot ||
         log.unwritten() <= log.last();
}

void Core::State::give_to_disk(Output& output) {
  if (writes_wait()) {
    Write& write = output.write.emplace();
    write.term = written_term = term;
    write.vote = written_vote = vote;
    write.commit = commit;
    unwritten_commit = false;
    write.snapshot = std::exchange(unwritten_snapshot, {});
    const Index first = log.unwritten();
    write.entries = log.copy(first, log.last(), ~std::uint64_t{0});
    log.mark_written();
    write.id = disk.give(
        {.first = write.snapshot ? Index(1) : first, .last = log.last(), .term = term, .held = std::move(held)});
  } else if (disk.busy()) {
    disk.hold(std::move(held));
  } else {
    std::ranges::move(held, std::back_inserter(messages));
  }
  held.clear();
}

Stored found(std::vector<MemberId> voters) {
  std::ranges::sort(voters);
  Stored stored{.term = Term(1), .vote = {}, .commit = Index(1), .snapshot = {{Index(1), Term(1)}, {}}, .entries = {}};
  stored.snapshot.members.voters = std::move(voters);
  return stored;
}

Core::Core(Config config, Stored stored, Random random)
    : state_(std::make_unique<State>(config, std::move(stored), random)) {}
Core::~Core() = default;
Core::Core(Core&&) noexcept = default;
Core& Core::operator=(Core&&) noexcept = default;

void Core::tick() { state_->tick(); }
void Core::receive(Message message) { state_->receive(std::move(message)); }
boost::system::result<Place, Refusal> Core::propose(std::vector<Slice> commands) {
  return state_->propose(std::move(commands));
}
boost::system::result<Place, Refusal> Core::change_members(const Change& change) {
  return state_->change_members(change);
}

void Core::read(std::uint64_t id) {
  if (state_->reads.size() >= state_->config.reads_waiting) return state_->read_answers.push_back({id, {}});
  state_->reads.add({state_->config.self, id});
}

bool Core::transfer(MemberId to) { return state_->transfer_to(to); }
void Core::stand() { state_->stand(State::Cause::silence); }
void Core::forget_leader() {
  if (!state_->is_leader()) state_->leader = {};
}
void Core::written(std::uint64_t write) { state_->written(write); }
void Core::applied(Index index) { state_->applied_upto(index); }

Snapshot Core::mark() const {
  return {{state_->applied, state_->log.term(state_->applied).value_or(Term())}, state_->members_applied};
}

void Core::snapshot_ready(Snapshot snapshot) {
  if (snapshot.last.index > state_->newest_snapshot.last.index) state_->newest_snapshot = std::move(snapshot);
}

void Core::compact(Index upto) { state_->log.compact(std::min(upto, state_->newest_snapshot.last.index)); }

void Core::unreachable(MemberId member) {
  Peer* const peer = state_->is_leader() ? state_->find(member) : nullptr;
  if (peer && peer->state == Progress::State::replicate) peer->probe();
}

void Core::snapshot_sent(MemberId member, bool arrived) {
  Peer* const peer = state_->is_leader() ? state_->find(member) : nullptr;
  if (!peer || peer->state != Progress::State::snapshot) return;
  if (!arrived) peer->pending_snapshot = {};
  peer->probe();
  peer->waits = true;  // for its answer, or the next heartbeat's
}

bool Core::has_output() const {
  const State& s = *state_;
  const bool sends =
      s.is_leader() &&
      (s.heartbeat_due || std::ranges::any_of(s.peers, [](const Peer& peer) { return peer.due != Due::nothing; }));
  const bool asks = s.reads.waiting() && (!s.is_leader() || s.leads_surely());
  return sends || asks || !s.messages.empty() || !s.held.empty() || s.writes_wait() || s.restore ||
         s.given < s.to_apply() || !s.read_answers.empty();
}

Output Core::take() {
  State& s = *state_;
  Output output;
  DWCP_ASSERT(s.applied <= s.given && s.given <= s.commit, s.applied, s.given, s.commit);
  DWCP_ASSERT(s.commit <= s.log.last(), s.commit, s.log.last());
  s.ask_for_reads();
  s.send_due();
  s.give_to_disk(output);
  output.messages = std::exchange(s.messages, {});
  output.restore = std::exchange(s.restore, {});
  const Index upto = s.to_apply();
  output.apply = s.log.copy(s.given + Index(1), upto, ~std::uint64_t{0});
  s.given = upto;
  output.reads = std::exchange(s.read_answers, {});
  return output;
}

MemberId Core::leader() const { return state_->leader; }
Role Core::role() const { return state_->role; }
Term Core::term() const { return state_->term; }

Status Core::status() const {
  const State& s = *state_;
  Status status{.self = s.config.self,
                .leader = s.leader,
                .vote = s.vote,
                .role = s.role,
                .term = s.term,
                .commit = s.commit,
                .applied = s.applied,
                .durable = s.disk.durable(s.log.unwritten()),
                .last = s.log.last(),
                .first = s.log.first(),
                .log = Bytes(s.log.bytes()),
                .members = s.members,
                .transfer = s.transfer,
                .forgot = s.forgot,
                .progress = {}};
  if (s.is_leader())
    for (const Peer& peer : s.peers) status.progress.push_back(peer.progress(s.config));
  return status;
}

}  // namespace dwcp::acp::raft
