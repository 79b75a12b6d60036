// What a voter that asks is told: all that proves what it lacks, in pieces.
#include <algorithm>

#include "engine/acp/simplex/state.hpp"

namespace dwcp::acp::simplex {
namespace {

constexpr unsigned pieces_max = 8;       // in a tick
constexpr unsigned snapshot_pause = 20;  // ticks between two for the same voter
constexpr unsigned backoff_divisor = 2;  // the pause between retransmissions is this fraction of the stall so far
constexpr unsigned backoff_max = 64;     // in multiples of ask_ticks
constexpr unsigned hellos_missed_max = 3;

}  // namespace

bool Core::State::hears_quorum() const {
  const auto heard = [this](const Peer& peer) {
    return peer.heard_at != 0 && now - peer.heard_at <= hellos_missed_max * config.hello_ticks;
  };
  return static_cast<std::size_t>(std::ranges::count_if(peers, heard)) + 1 >= quorum_of(config.voters);
}

// If a quorum is heard and still nothing is decided, messages are probably queued rather than lost. Retransmissions
// and their replies would then lengthen the queues faster than timeouts grow, so they back off. A partition causes no
// backoff, which would only delay recovery.
void Core::State::retransmit(bool work) {
  stalled = (work || lacking > 0) && hears_quorum() ? stalled + 1 : 0;
  if (idle % config.hello_ticks == 0) all_to_greet = true;
  if (now - asked_at < std::min(stalled / backoff_divisor, backoff_max * config.ask_ticks)) return;
  const bool is_stuck = idle % (work ? config.ask_ticks : config.hello_ticks) == 0;
  // Certificates may come in all the time, and take it from height to height without a block that it missed.
  const bool is_behind = lacking > 0 && lacking % config.ask_ticks == 0;
  if (!is_stuck && !is_behind) return;
  all_to_ask = true;
  asked_at = now;
  if (is_stuck && news.commands.empty()) news.commands = pool.own(config.message_bytes.value);
}

Message Core::State::message_to(Voter to) {
  Peer& peer = peers[to.value];
  Message message{.from = config.self, .to = to, .log = config.log, .height = height, .finalised = chain.height()};
  message.parcel = news;
  message.asks = all_to_ask || std::exchange(peer.to_ask, false);
  if (std::exchange(peer.asks, false)) help(peer, message);
  return message;
}

// Once a tick, and a few times more if the voter comes further by it: nobody makes this one work for nothing.
void Core::State::help(Peer& peer, Message& message) {
  if (peer.helped_at != now) peer.helped = 0;
  if (peer.helped > 0 && (peer.helped_from >= peer.finalised || peer.helped == pieces_max)) return;
  ++peer.helped;
  peer.helped_at = now;
  peer.helped_from = peer.finalised;
  if (peer.finalised >= chain.height()) return help_to_vote(peer, message.parcel);
  if (chain.reaches_back_to(peer.finalised)) {
    Parcel parcel;
    chain.copy(peer.finalised, config.message_bytes.value, parcel.blocks, parcel.certificates);
    return append(message.parcel, std::move(parcel));
  }
  if (!newest || (peer.snapshot_at != 0 && now - peer.snapshot_at < snapshot_pause)) return;
  peer.snapshot_at = now;
  message.snapshot = newest;
}

Message Core::proof(Height after) const {
  const State& s = *state_;
  Message message{
      .from = s.config.self, .to = {}, .log = s.config.log, .height = s.height, .finalised = s.chain.height()};
  if (after >= s.chain.height()) return message;
  if (s.chain.reaches_back_to(after))
    s.chain.copy(after, s.config.message_bytes.value, message.parcel.blocks, message.parcel.certificates);
  else
    message.snapshot = s.newest;
  return message;
}

// Certificates and blocks of heights that are not decided, and this voter's own votes as far as they are durable.
void Core::State::help_to_vote(const Peer& peer, Parcel& parcel) const {
  const Height begin = peer.height - Height(std::min(peer.height.value, heights_ahead_max));
  for (auto it = turns.lower_bound(begin); it != turns.end(); ++it) {
    const auto& [at, here] = *it;
    if (at > height || at > begin + Height(2 * heights_ahead_max)) break;
    for (const VoteKind kind : {VoteKind::notarise, VoteKind::skip, VoteKind::finalise}) {
      const Vote* const own = here.vote_of(config.self, kind);
      if (const auto& certificate = here.certificate(kind))
        parcel.certificates.push_back(*certificate);
      else if (own)
        parcel.votes.push_back(*own);
    }
    const Vote* const proposed = here.vote_of(leader_of(at), VoteKind::notarise);
    if (proposed && !here.certificate(VoteKind::notarise) && leader_of(at) != config.self)
      parcel.votes.push_back(*proposed);
  }
  std::ranges::move(undecided_blocks(), std::back_inserter(parcel.blocks));
  if (const auto& own = checkpoints[config.self.value]; own && candidate) parcel.votes.push_back(*own);
}

// As many as a message holds: others each time, so that whoever lacks one gets it.
std::vector<Block> Core::State::undecided_blocks() const {
  std::vector<const Known*> all;
  for (const auto& [at, here] : turns) {
    const Vote* const proposed = here.vote_of(leader_of(at), VoteKind::notarise);
    const Known* const known = here.certificate(VoteKind::notarise) ? here.notarised_block()
                               : proposed                           ? here.block(proposed->subject.digest)
                                                                    : nullptr;
    if (known) all.push_back(known);
  }
  if (all.size() > 1) std::rotate(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(now % all.size()), all.end());
  std::vector<Block> blocks;
  std::uint64_t sum = 0;
  for (const Known* const known : all) {
    for (const Slice& command : known->block.commands) sum += command.size();
    if (!blocks.empty() && sum > config.message_bytes.value) break;
    blocks.push_back(known->block);
  }
  std::ranges::sort(blocks, {}, &Block::height);
  return blocks;
}

}  // namespace dwcp::acp::simplex
