// A follower: it makes its log that of its leader.
#include <algorithm>

#include "engine/acp/raft/state.hpp"
#include "engine/base/assert.hpp"

namespace dwcp::acp::raft {

void Core::State::on_append(Message message) {
  Message answer{.kind = MessageKind::append_answer, .to = message.from, .index = commit};
  // Only voters that lost acknowledged entries, as after a restore from a backup, elect a leader that contradicts a
  // committed entry. This member must start again from the leader's state.
  const auto contradicts = [this](const Mark& mark) {
    return mark.index >= log.first() && mark.index <= commit && !log.has(mark);
  };
  if (contradicts({message.index, message.log_term}) || std::ranges::any_of(message.entries, [&](const Entry& entry) {
        return contradicts({entry.index, entry.term});
      })) {
    forgot = true;
    return;
  }
  if (message.index < commit) return send(std::move(answer));  // what is decided agrees with every leader's log
  if (!log.has({message.index, message.log_term})) {
    const Mark hint = log.may_agree(std::min(message.index, log.last()), message.log_term);
    answer.rejected = true;
    answer.index = message.index;
    answer.commit = hint.index;
    answer.log_term = hint.term;
    return send(std::move(answer));
  }
  const std::optional<Index> first_new = log.first_new(message.entries);
  if (first_new && *first_new <= commit) return;  // no leader replaces what is decided
  // The log may go on after these entries, with others that this leader has not compared.
  const Index last_compared = message.index + Index(message.entries.size());
  // A leader never overwrites its own log (Raft paper, figure 3).
  DWCP_ASSERT(role == Role::follower, role, term);
  log.merge(std::move(message.entries));
  if (const Index known = std::min(message.commit, last_compared); known > commit) decide(known);
  answer.index = last_compared;
  send(std::move(answer));
}

void Core::State::on_heartbeat(const Message& message) {
  if (message.commit > log.last()) {
    forgot = true;
    return;
  }
  if (message.commit > commit) decide(message.commit);
  send({.kind = MessageKind::heartbeat_answer, .to = message.from, .round = message.round});
}

void Core::State::on_snapshot(const Message& message) {
  const Snapshot& snapshot = *message.snapshot;
  Message answer{.kind = MessageKind::append_answer, .to = message.from, .index = commit};
  if (snapshot.last.index <= commit) return send(std::move(answer));
  if (log.has(snapshot.last)) {
    decide(snapshot.last.index);
    answer.index = commit;
    return send(std::move(answer));
  }
  DWCP_ASSERT(role == Role::follower && snapshot.last.index > given, role, snapshot.last.index, given);
  log.restart(snapshot.last);
  commit = given = snapshot.last.index;
  newest_snapshot = snapshot;
  unwritten_snapshot = restore = snapshot;
  use(snapshot.members);
  answer.index = commit;
  send(std::move(answer));
}

// A slow answer is as valid as a fast one, so a request is repeated under its number before it is given up.
void Core::State::retry_reads() {
  const Reads::Overdue overdue = reads.tick(config.election_ticks);
  for (const std::uint64_t id : overdue.failed) read_answers.push_back({id, {}});
  if (overdue.repeat.empty()) return;
  if (leader == MemberId()) return give_up_reads();
  for (const std::uint64_t question : overdue.repeat)
    send({.kind = MessageKind::read, .to = leader, .round = question});
}

void Core::State::give_up_reads() {
  for (const std::uint64_t id : reads.abandon(config.self)) read_answers.push_back({id, {}});
}

}  // namespace dwcp::acp::raft
