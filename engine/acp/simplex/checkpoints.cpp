// States that a quorum has signed: who is far behind begins with one, and what came before it may go.
#include <algorithm>

#include "engine/acp/simplex/state.hpp"

namespace dwcp::acp::simplex {

void Core::State::checkpoint(Height at, Slice state) {
  const Chain::Link* const link = chain.at(at);
  if (!link || (newest && newest->height >= at) || (candidate && candidate->height >= at)) return;
  const Subject subject{VoteKind::checkpoint, at, digest_of_checkpoint(link->digest, state.bytes(), *keys)};
  candidate = Snapshot{at, link->digest, std::move(state), {subject, {}}};
  // After a restart it may be one that was signed before.
  const auto& signed_before = checkpoints[config.self.value];
  if (!signed_before || signed_before->subject.height < at) sign(subject);
  count_checkpoints();
}

bool Core::State::learn_checkpoint(const Vote& vote) {
  // In this voter's own name anybody may say anything.
  if (vote.voter == config.self || vote.voter.value < 1 || vote.voter.value > config.voters) return true;
  const auto& known = checkpoints[vote.voter.value];
  if (newest && vote.subject.height <= newest->height) return true;
  if (known && (known->subject.height > vote.subject.height || known->subject == vote.subject)) return true;
  if (!simplex::holds(vote, config.log, config.voters, *keys)) return false;
  if (known && contradict(*known, vote))
    caught(*known, vote);
  else
    keep_checkpoint(vote);
  return true;
}

void Core::State::keep_checkpoint(const Vote& vote) {
  checkpoints[vote.voter.value] = vote;
  count_checkpoints();
}

void Core::State::count_checkpoints() {
  if (!candidate) return;
  Certificate& certificate = candidate->certificate;
  certificate.votes.clear();
  for (const auto& vote : checkpoints)
    if (vote && vote->subject == certificate.subject) certificate.votes.push_back({vote->voter, vote->signature});
  if (certificate.votes.size() < quorum_of(config.voters)) return;
  newest = std::exchange(candidate, {});
  unwritten_snapshot = newest;
  chain.trim(newest->height, config.spare_blocks);
}

bool Core::State::learn(Snapshot snapshot) {
  if (snapshot.height <= chain.height()) return true;
  const Subject subject{VoteKind::checkpoint, snapshot.height,
                        digest_of_checkpoint(snapshot.block, snapshot.state.bytes(), *keys)};
  if (snapshot.certificate.subject != subject) return false;
  if (!simplex::holds(snapshot.certificate, config.log, config.voters, *keys)) return false;
  chain.restart(snapshot.height, snapshot.block);
  turns.erase(turns.begin(), turns.upper_bound(chain.height()));
  if (height <= chain.height()) enter(chain.height() + Height(1));
  stalled = 0;
  candidate.reset();
  apply.clear();
  newest = unwritten_snapshot = restore = std::move(snapshot);
  return true;
}

}  // namespace dwcp::acp::simplex
