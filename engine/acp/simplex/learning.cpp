// What others prove: votes, certificates, blocks, and what is final by them.
#include <algorithm>

#include "engine/acp/simplex/state.hpp"
#include "engine/base/assert.hpp"

namespace dwcp::acp::simplex {

bool Core::State::learn(const Vote& vote) {
  if (vote.subject.kind == VoteKind::checkpoint) return learn_checkpoint(vote);
  const Height at = vote.subject.height;
  if (vote.voter == config.self || vote.voter.value < 1 || vote.voter.value > config.voters) return true;
  if (at <= chain.height() || at > height + Height(heights_ahead_max)) return true;
  if (const Turn* const known = find(at)) {
    const Vote* const earlier = known->vote_of(vote.voter, vote.subject.kind);
    if (known->is_certain(vote.subject) || (earlier && earlier->subject == vote.subject)) return true;
    if (earlier && liars.contains(vote.voter)) return true;  // that is known, and need not be proved again
  }
  if (!simplex::holds(vote, config.log, config.voters, *keys)) return false;
  count(vote);
  return true;
}

// Precondition: it holds. This voter's own ones are counted when they are durable.
void Core::State::count(const Vote& vote) {
  DWCP_ASSERT(vote.subject.kind != VoteKind::checkpoint && vote.subject.height > chain.height(), vote.subject.kind,
              vote.subject.height, chain.height());
  Turn& here = turn(vote.subject.height);
  if (const auto against = here.take(vote)) caught(*against, vote);
  if (here.certificate(vote.subject.kind)) return;
  if (auto certificate = here.count(vote.subject)) {
    unwritten.certificates.push_back(*certificate);
    here.keep(std::move(*certificate));
  }
}

bool Core::State::learn(const Certificate& certificate) {
  const Subject& subject = certificate.subject;
  if (subject.kind == VoteKind::checkpoint || subject.height <= chain.height()) return true;
  // A final block may be far ahead: those before it come along.
  if (subject.kind != VoteKind::finalise && subject.height > height + Height(heights_ahead_max)) return true;
  if (const Turn* const known = find(subject.height); known && known->certificate(subject.kind)) return true;
  if (!simplex::holds(certificate, config.log, config.voters, *keys)) return false;
  Turn& here = turn(subject.height);
  for (const Certificate::Signed& by : certificate.votes) {
    const Vote vote{by.voter, subject, by.signature};
    if (by.voter == config.self) continue;
    if (const auto against = here.take(vote)) caught(*against, vote);
  }
  unwritten.certificates.push_back(certificate);
  here.keep(certificate);
  return true;
}

void Core::State::caught(const Vote& one, const Vote& other) {
  if (liars.insert(one.voter).second) evidence.push_back({one, other});
}

// Only blocks that somebody answers for: whom a certificate names, or the leader's vote, or a block that is certified.
void Core::State::learn(std::vector<Block> blocks) {
  std::set<Digest> parents;
  for (auto block = blocks.rbegin(); block != blocks.rend(); ++block) {
    if (block->height <= chain.height() || !is_sound(*block)) continue;
    Known known = know(std::move(*block), *keys);
    const Height at = known.block.height;
    const Turn* const here = find(at);
    const bool certified =
        parents.contains(known.digest) || (here && (here->is_certain({VoteKind::notarise, at, known.digest}) ||
                                                    here->is_certain({VoteKind::finalise, at, known.digest})));
    if (!certified && !(here && here->names(known.digest, leader_of(at)))) continue;
    if (certified) parents.insert(known.block.parent);
    turn(at).keep(std::move(known));
  }
}

// The highest final block whose ancestors are all here makes them final, too.
bool Core::State::decide_what_is_final() {
  for (auto top = turns.rbegin(); top != turns.rend(); ++top) {
    const auto& final = top->second.certificate(VoteKind::finalise);
    if (!final) continue;
    std::vector<const Known*> path;
    Height at = top->first;
    Digest digest = final->subject.digest;
    while (at > chain.height()) {
      const Turn* const here = find(at);
      const Known* const known = here ? here->block(digest) : nullptr;
      if (!known) break;
      path.push_back(known);
      at = known->block.parent_height;
      digest = known->block.parent;
    }
    if (path.empty() || at != chain.height() || digest != chain.digest()) continue;
    std::ranges::reverse(path);
    for (const Known* const known : path) decide(*known);
    turns.erase(turns.begin(), turns.upper_bound(chain.height()));
    if (height <= chain.height()) {
      news.certificates.push_back(*chain.at(chain.height())->proof);
      enter(chain.height() + Height(1));
    }
    return true;
  }
  return false;
}

void Core::State::decide(const Known& known) {
  lacking = stalled = 0;
  const Block& block = known.block;
  const Turn& here = turns.at(block.height);
  const auto& own = here.own_vote(VoteKind::notarise);
  if (!own || own->subject.digest != known.digest) unwritten.blocks.push_back(block);
  for (const Digest& command : known.commands) pool.decided(command);
  peers[leader_of(block.height).value].missed = 0;
  const std::uint64_t every = config.checkpoint_every;
  apply.push_back({block.height, block.commands, block.height.value / every != block.parent_height.value / every});
  Chain::Link link{block, known.digest};
  if (here.is_certain({VoteKind::finalise, block.height, known.digest}))
    link.proof = here.certificate(VoteKind::finalise);
  chain.append(std::move(link));
}

// Not what this voter has signed: it must not forget that.
void Core::State::forget_heights_far_ahead() {
  const Height last = height + Height(heights_ahead_max);
  std::erase_if(turns, [&](const auto& entry) { return entry.first > last && !entry.second.has_own_votes(); });
}

}  // namespace dwcp::acp::simplex
