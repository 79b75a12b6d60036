// This voter's part in each height. It votes for one block at most, and never both to finalise the height and to skip
// it: that is all that safety rests on.
#include <algorithm>

#include "engine/acp/simplex/state.hpp"
#include "engine/base/assert.hpp"

namespace dwcp::acp::simplex {
namespace {

constexpr std::uint64_t doublings_max = 6;
constexpr unsigned missed_max = 2;

}  // namespace

void Core::State::go_on() {
  for (;;) {
    if (decide_what_is_final()) continue;
    const Turn* const here = find(height);
    if (!here || (!here->certificate(VoteKind::notarise) && !here->certificate(VoteKind::skip))) break;
    enter(height + Height(1));
  }
  DWCP_ASSERT(height > chain.height(), height, chain.height());
  vote_to_finalise();
  vote();
}

// Everybody hears why, so that all honest voters are there one delay later.
void Core::State::enter(Height next) {
  DWCP_ASSERT(next > height, next, height);
  if (const Turn* const left = find(height))
    for (const VoteKind kind : {VoteKind::notarise, VoteKind::skip})
      if (const auto& certificate = left->certificate(kind)) news.certificates.push_back(*certificate);
  height = next;
  waited = idle = 0;
}

void Core::State::vote_to_finalise() {
  for (auto& [at, here] : turns) {
    if (at >= height) break;
    const auto& notarised = here.certificate(VoteKind::notarise);
    if (notarised && !here.own_vote(VoteKind::skip) && !here.own_vote(VoteKind::finalise))
      sign({VoteKind::finalise, at, notarised->subject.digest});
  }
}

void Core::State::vote() {
  if (const Turn* const here = find(height); here && here->own_vote(VoteKind::notarise)) return;
  const Voter leader = leader_of(height);
  if (leader == config.self) return propose();
  const Turn* const here = find(height);
  const Vote* const proposed = here ? here->vote_of(leader, VoteKind::notarise) : nullptr;
  const Known* const known = proposed ? here->block(proposed->subject.digest) : nullptr;
  if (!known || !follows(known->block) || !may_stand(*known)) return;
  unwritten.blocks.push_back(known->block);
  sign(proposed->subject);
}

// Looked at once: whoever proposes what may not stand costs no more than his turn.
bool Core::State::may_stand(const Known& known) {
  if (const auto before = judged.find(known.digest); before != judged.end()) return before->second;
  if (judged.size() >= heights_ahead_max) judged.clear();
  const bool good = std::ranges::all_of(known.block.commands, [this](const Slice& one) { return may_stand(one); });
  judged.emplace(known.digest, good);
  return good;
}

bool Core::State::all_skipped(Height after, Height before) const {
  for (Height at = after + Height(1); at < before; ++at) {
    const Turn* const between = find(at);
    if (!between || !between->certificate(VoteKind::skip)) return false;
  }
  return true;
}

// On a notarised block, with nothing but dummies in between.
bool Core::State::follows(const Block& block) const {
  if (block.parent_height < chain.height() || block.parent_height >= block.height) return false;
  if (block.parent_height == chain.height()) {
    if (block.parent != chain.digest()) return false;
  } else {
    const Turn* const parent = find(block.parent_height);
    if (!parent || !parent->is_certain({VoteKind::notarise, block.parent_height, block.parent})) return false;
  }
  return all_skipped(block.parent_height, block.height);
}

// Commands at once; a block without any is there to make an earlier one final, or to end a height that others began.
void Core::State::propose() {
  const bool may_be_empty = has_work() && waited >= std::max(1u, config.patience_ticks / 4);
  if (pool.empty() && !may_be_empty) return;
  Block block{height, chain.height(), chain.digest()};
  Parcel proof;
  for (Height at = height - Height(1); at > chain.height(); at -= Height(1)) {
    const Turn* const before = find(at);
    if (!before) return;
    const auto& notarised = before->certificate(VoteKind::notarise);
    const auto& certificate = notarised ? notarised : before->certificate(VoteKind::skip);
    if (!certificate) return;
    if (proof.certificates.size() < heights_ahead_max) proof.certificates.push_back(*certificate);
    if (!notarised) continue;
    block.parent_height = at;
    block.parent = notarised->subject.digest;
    break;
  }
  std::set<Digest> under_way;
  for (const auto& [at, here] : turns)
    if (const Known* const earlier = here.notarised_block())
      under_way.insert(earlier->commands.begin(), earlier->commands.end());
  block.commands = pool.batch(std::min<std::uint64_t>(config.message_bytes.value, block_size_max), under_way);
  // What may not stand any more would cost each of this voter's turns.
  std::erase_if(block.commands, [this](const Slice& command) {
    if (may_stand(command)) return false;
    pool.decided(keys->digest(command.bytes()));
    return true;
  });
  if (block.commands.empty() && !may_be_empty) return;
  DWCP_ASSERT(leader_of(height) == config.self && follows(block), height, config.self, block.parent_height,
              chain.height());
  unwritten.blocks.push_back(block);
  held.blocks.push_back(block);
  append(held, std::move(proof));
  Known known = know(std::move(block), *keys);
  const Digest digest = known.digest;
  turn(height).keep(std::move(known));
  sign({VoteKind::notarise, height, digest});
}

bool Core::State::has_work() const {
  if (!pool.empty()) return true;
  return std::ranges::any_of(turns, [this](const auto& entry) {
    const auto& [at, here] = entry;
    if (at >= height) return here.has_votes();
    const Known* const known = here.notarised_block();
    return known ? !known->commands.empty() : here.certificate(VoteKind::notarise).has_value();
  });
}

// Twice as long after each round of voters in which nothing became final: delays are longer than was thought. Who
// missed his last turns has less time, and who was not heard of since has none.
unsigned Core::State::patience() const {
  const Peer& leader = peers[leader_of(height).value];
  if (leader.silent) return 1;
  const std::uint64_t rounds = (height - chain.height()).value / config.voters;
  return std::max(1u, config.patience_ticks << std::min(rounds, doublings_max) >> leader.missed);
}

void Core::State::give_up_leader() {
  Turn& here = turn(height);
  if (here.own_vote(VoteKind::skip) || here.own_vote(VoteKind::finalise)) return;
  sign({VoteKind::skip, height, {}});
  if (leader_of(height) == config.self) return;
  Peer& leader = peers[leader_of(height).value];
  leader.silent = true;
  leader.missed = std::min(leader.missed + 1, missed_max);
}

// One honest voter says so at least.
bool Core::State::others_have_more() const {
  const auto has_more = [this](const Peer& peer) { return peer.finalised > chain.height(); };
  return static_cast<std::size_t>(std::ranges::count_if(peers, has_more)) > faulty_of(config.voters);
}

void Core::State::tick() {
  ++now;
  ++idle;
  lacking = others_have_more() ? lacking + 1 : 0;
  const bool work = has_work();
  waited = work ? waited + 1 : 0;
  if (work && waited >= patience()) give_up_leader();
  retransmit(work);
  flush = !unwritten.empty();
  go_on();
}

}  // namespace dwcp::acp::simplex
