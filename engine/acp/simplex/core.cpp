#include "engine/acp/simplex/core.hpp"

#include <algorithm>

#include "engine/acp/simplex/state.hpp"
#include "engine/base/assert.hpp"

namespace dwcp::acp::simplex {
namespace {

template <class Part>
void move_to(std::vector<Part>& to, std::vector<Part>& from) {
  std::ranges::move(from, std::back_inserter(to));
}

}  // namespace

void append(Parcel& to, Parcel from) {
  move_to(to.votes, from.votes);
  move_to(to.certificates, from.certificates);
  move_to(to.blocks, from.blocks);
  move_to(to.commands, from.commands);
}

void Write::make(Stored& stored) const {
  Parcel& all = stored.records;
  if (snapshot) {
    stored.snapshot = snapshot;
    const auto covered = [&](Height height) { return height <= snapshot->height; };
    std::erase_if(all.votes, [&](const Vote& vote) { return covered(vote.subject.height); });
    std::erase_if(all.certificates, [&](const Certificate& c) { return covered(c.subject.height); });
    std::erase_if(all.blocks, [&](const Block& block) { return covered(block.height); });
  }
  append(all, records);
}

Core::State::State(Config c, const Keys& k, Stored stored)
    : config(std::move(c)),
      keys(&k),
      chain(config.log),
      height(1),
      pool(config.voters, config.undecided_bytes, config.undecided_bytes / config.voters),
      peers(config.voters + 1),
      checkpoints(config.voters + 1) {
  load(std::move(stored));
}

void Core::State::load(Stored stored) {
  if (stored.snapshot) {
    newest = std::move(stored.snapshot);
    chain.restart(newest->height, newest->block);
    height = chain.height() + Height(1);
  }
  for (Certificate& certificate : stored.records.certificates)
    if (certificate.subject.height > chain.height()) turn(certificate.subject.height).keep(std::move(certificate));
  for (const Vote& vote : stored.records.votes) {
    if (vote.subject.kind == VoteKind::checkpoint) {
      checkpoints[config.self.value] = vote;
    } else if (vote.subject.height > chain.height()) {
      turn(vote.subject.height).own[static_cast<std::size_t>(vote.subject.kind)] = vote;
      turn(vote.subject.height).take(vote);
    }
  }
  for (Block& block : stored.records.blocks)
    if (block.height > chain.height()) turn(block.height).keep(know(std::move(block), *keys));
  while (decide_what_is_final()) {
  }
  unwritten = {};  // it came from there
  go_on();
}

Turn* Core::State::find(Height h) {
  const auto found = turns.find(h);
  return found == turns.end() ? nullptr : &found->second;
}

void Core::State::receive(Message message) {
  const bool is_voter = message.from.value >= 1 && message.from.value <= config.voters;
  if (!is_voter || message.from == config.self || message.to != config.self || message.log != config.log) return;
  Peer& peer = peers[message.from.value];
  peer.silent = false;
  peer.heard_at = now;
  peer.height = message.height;
  peer.finalised = message.finalised;
  peer.asks |= message.asks;
  const Height before = chain.height();
  // An honest voter passes on nothing that does not hold: with the first such thing the rest is left aside, and costs
  // no more signatures.
  const auto hold = [this](const auto& parts) {
    return std::ranges::all_of(parts, [this](const auto& part) { return learn(part); });
  };
  const bool holds = (!message.snapshot || learn(std::move(*message.snapshot))) && hold(message.parcel.certificates) &&
                     hold(message.parcel.votes);
  if (holds) {
    learn(std::move(message.parcel.blocks));
    for (Slice& command : message.parcel.commands) {
      if (command.size() > command_size_max || !may_stand(command)) break;
      pool.add(keys->digest(command.bytes()), std::move(command), message.from, false);
    }
  }
  go_on();
  forget_heights_far_ahead();
  // Who is far behind gets the next piece at once.
  if (chain.height() > before && chain.height() + Height(heights_behind_max) < peer.finalised) peer.to_ask = true;
}

// Precondition: the vote contradicts none that this voter has signed before.
void Core::State::sign(const Subject& subject) {
  const Vote vote{config.self, subject, keys->sign(statement(config.log, subject))};
  if (const Turn* const here = subject.kind == VoteKind::checkpoint ? nullptr : find(subject.height))
    for (const auto& earlier : here->own)
      DWCP_ASSERT(!earlier || !contradict(*earlier, vote), subject.height, subject.kind, earlier->subject.kind);
  if (subject.kind != VoteKind::checkpoint) turn(subject.height).own[static_cast<std::size_t>(subject.kind)] = vote;
  unwritten.votes.push_back(vote);
  held.votes.push_back(vote);
}

bool Core::State::writes_wait() const { return !held.empty() || unwritten_snapshot || (flush && !unwritten.empty()); }

void Core::State::give_to_disk(Output& output) {
  if (!writes_wait()) return;
  flush = false;
  Write& write = output.write.emplace();
  write.id = first_write + writes.size();
  write.snapshot = std::exchange(unwritten_snapshot, {});
  write.records = std::exchange(unwritten, {});
  writes.push_back({std::exchange(held, {})});
}

void Core::State::written(std::uint64_t write) {
  if (write < first_write || write - first_write >= writes.size()) return;
  writes[write - first_write].finished = true;
  for (; !writes.empty() && writes.front().finished; ++first_write) {
    Parcel said = std::move(writes.front().held);
    writes.pop_front();
    for (const Vote& vote : said.votes) {
      if (vote.subject.kind == VoteKind::checkpoint)
        keep_checkpoint(vote);
      else if (vote.subject.height > chain.height())
        count(vote);
    }
    append(news, std::move(said));
  }
  go_on();
}

Core::Core(Config config, const Keys& keys, Stored stored)
    : state_(std::make_unique<State>(std::move(config), keys, std::move(stored))) {}
Core::~Core() = default;
Core::Core(Core&&) noexcept = default;
Core& Core::operator=(Core&&) noexcept = default;

void Core::tick() { state_->tick(); }
void Core::receive(Message message) { state_->receive(std::move(message)); }
void Core::written(std::uint64_t write) { state_->written(write); }
void Core::checkpoint(Height height, Slice state) { state_->checkpoint(height, std::move(state)); }

bool Core::propose(Slice command) {
  State& s = *state_;
  if (command.size() > command_size_max) return false;
  if (!s.pool.add(s.keys->digest(command.bytes()), command, s.config.self, true)) return false;
  // What does not fit into this message is passed on later, or proposed by this voter itself.
  if (s.told_bytes <= s.config.message_bytes.value && s.news.commands.size() < commands_in_block_max) {
    s.told_bytes += command.size();
    s.news.commands.push_back(std::move(command));
  }
  s.go_on();
  return true;
}

bool Core::has_output() const {
  const State& s = *state_;
  return !s.news.empty() || s.all_to_ask || s.all_to_greet || s.writes_wait() || s.restore || !s.apply.empty() ||
         !s.evidence.empty() || std::ranges::any_of(s.peers, [](const Peer& peer) { return peer.asks || peer.to_ask; });
}

Output Core::take() {
  State& s = *state_;
  Output output;
  s.give_to_disk(output);
  const bool something = !s.news.empty() || s.all_to_ask || s.all_to_greet;
  for (Voter to(1); to.value <= s.config.voters; ++to) {
    if (to == s.config.self) continue;
    Peer& peer = s.peers[to.value];
    if (!something && !peer.asks && !peer.to_ask) continue;
    Message message = s.message_to(to);
    if (something || message.asks || !message.parcel.empty() || message.snapshot)
      output.messages.push_back(std::move(message));
  }
  s.news = {};
  s.told_bytes = 0;
  s.all_to_ask = s.all_to_greet = false;
  output.restore = std::exchange(s.restore, {});
  output.apply = std::exchange(s.apply, {});
  output.evidence = std::exchange(s.evidence, {});
  return output;
}

Status Core::status() const {
  const State& s = *state_;
  return {.self = s.config.self,
          .leader = s.leader_of(s.height),
          .height = s.height,
          .finalised = s.chain.height(),
          .checkpoint = s.newest ? s.newest->height : Height(),
          .waiting = s.pool.size(),
          .heights = s.turns.size(),
          .blocks = s.chain.size()};
}

}  // namespace dwcp::acp::simplex
