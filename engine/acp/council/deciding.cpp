// This host's vote, and what is decided.
#include <algorithm>

#include "engine/acp/council/inside.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr Duration disk_retry = 5s;
std::string deaths_of(const NodeId& host) { return std::string(deaths_prefix) + host.text; }

constexpr Duration until_all_are_there = 100ms;  // between looks

}  // namespace

// ---- the vote

Task<void> Council::Inside::keep_vote() {
  for (;; co_await platform::sleep_for(platform, disk_retry)) {
    std::string failure;
    try {
      simplex::Stored stored = co_await disk.open();
      // Nothing is begun while hosts still decide otherwise: there would be two registries.
      const bool is_new = config.log == 1 && !stored.snapshot && stored.records.empty() && height == simplex::Height();
      while (is_new && (!with_raft.empty() || voters_there() < simplex::quorum_of(config.electorate.voters().size())))
        co_await platform::sleep_for(platform, until_all_are_there);
      begin(std::move(stored));
    } catch (const Error& error) {
      failure = error.detail();
    }
    if (!failure.empty()) give_up_vote(failure);
    while (core) co_await voting.wait();
  }
}

void Council::Inside::begin(simplex::Stored stored) {
  if (stored.snapshot && stored.snapshot->height > height) restore(*stored.snapshot);
  if (stored.snapshot) keep_end(*stored.snapshot);
  simplex::Config terms;
  terms.log = log;
  terms.voters = config.electorate.voters().size();
  terms.checkpoint_every = config.checkpoint_every;
  terms.self = self;
  terms.message_bytes = message_bytes;
  terms.may_stand = [this](const Slice& entry) { return may_stand(entry); };
  core.emplace(terms, keys, std::move(stored));
  ++core_life;
  reader.reset();
  trouble.clear();
  platform.record("acp.voter", {{"place", self.value}, {"decided", core->status().finalised.value}});
  lines.greet_all();
  give_again();
  stir();
}

// What the disk has is known to nobody then. The host goes on as one without a vote.
void Council::Inside::give_up_vote(const std::string& why) {
  if (trouble != why) platform.record("acp.disk_failed", {{"reason", why}});
  trouble = why;
  core.reset();
  ++core_life;
  to_write.clear();
  followers.clear();
  reader.emplace(log, config.electorate.voters().size(), keys);
  lines.greet_all();
  give_again();
  voting.notify_all();
}

// One sync for all that waits when the one before has ended.
Task<void> Council::Inside::write() {
  for (;;) {
    while (to_write.empty()) co_await written.wait();
    std::vector<std::uint64_t> ids;
    for (const simplex::Write& one : to_write) ids.push_back(one.id);
    const std::uint64_t life = core_life;
    std::string failure;
    try {
      co_await disk.append(std::exchange(to_write, {}));
    } catch (const Error& error) {
      failure = error.detail();
    }
    if (life != core_life) continue;
    if (!failure.empty()) {
      give_up_vote(failure);
      continue;
    }
    for (const std::uint64_t id : ids) core->written(id);
    turn();
  }
}

// ---- the core

void Council::Inside::stir() {
  due = true;
  stirred.notify_all();
}

// Whatever came in meanwhile goes through the core together.
Task<void> Council::Inside::drive() {
  for (;;) {
    while (!due) co_await stirred.wait();
    due = false;
    turn();
  }
}

void Council::Inside::turn() {
  give();
  const simplex::Height before = height;
  while (core && core->has_output()) carry_out(core->take());
  if (core && height > before)
    for (auto& [host, follower] : followers) tell(host, follower, false);
  tell_changes();
}

void Council::Inside::carry_out(simplex::Output output) {
  if (output.write) {
    if (output.write->snapshot) keep_end(*output.write->snapshot);
    to_write.push_back(std::move(*output.write));
    written.notify_all();
  }
  for (const simplex::Message& message : output.messages) say(config.electorate.host_of(message.to), message);
  for (const simplex::Evidence& evidence : output.evidence) {
    const NodeId& host = config.electorate.host_of(evidence.one.voter);
    platform.record("acp.liar", {{"host", host.text}, {"height", evidence.one.subject.height.value}});
    scope->spawn(accuse(evidence));
  }
  try {
    if (output.restore) restore(*output.restore);
  } catch (const Error& error) {
    return give_up_vote(error.detail());
  }
  for (const simplex::Decided& block : output.apply) apply(block);
}

// ---- what is decided

// Precondition: a quorum has signed it. Throws Error(protocol_error) for a state of a later version.
void Council::Inside::restore(const simplex::Snapshot& snapshot) {
  if (snapshot.height <= height) return;  // known since before the disk failed
  auto next = Reign::decode(snapshot.state.bytes(), reign.present());
  if (!next)
    throw Error(Errc::protocol_error,
                "the voters have signed a registry state that this version of dwcp cannot read; update this host: " +
                    next.error().detail);
  const Revision seen = registry().revision();
  reign = std::move(*next);
  height = snapshot.height;
  if (const auto since = registry().changed_since(seen))
    changed.insert(changed.end(), since->begin(), since->end());
  else
    for (const Guest& guest : registry().guests()) changed.push_back(guest.id);
  keep_end(snapshot);
  try_anew();
}

// A voter that left before a quorum has signed how the log ended could leave the others without one.
void Council::Inside::keep_end(const simplex::Snapshot& snapshot) {
  if (!reign.seal() || !legacy.empty()) return;
  const auto last = Reign::decode(snapshot.state.bytes());
  if (!last || !last->seal()) return;
  legacy = write_legacy(log, snapshot);
  if (config.on_end) config.on_end();
}

void Council::Inside::apply(const simplex::Decided& block) {
  if (block.height <= height) return;  // likewise
  const bool was_sealed = reign.seal().has_value();
  for (const Slice& entry : block.commands) apply(entry);
  height = block.height;
  const bool ends = reign.seal() && !was_sealed;
  if ((block.checkpoint || ends) && core) core->checkpoint(height, Slice::adopt(reign.encode()));
  if (config.on_end && !reign.is_open()) config.on_end();
}

void Council::Inside::apply(const Slice& entry) {
  if (const auto order = parse_given(entry.bytes())) answered(entry, apply(*order));
}

// Whoever gives it was asked for his name by those who voted for it.
Answer Council::Inside::apply(const GivenOrder& order) {
  const auto command = parse_command(order.command);
  const auto accusation = command ? std::nullopt : accusation_in(order.command);
  if (!command && !accusation && !order.command.empty()) return reign.apply(order.command);
  if (!reign.is_open()) return {Ruling::moved};
  if (accusation) return judge(*accusation);
  return command ? apply(order.by, *command) : Answer{};
}

Answer Council::Inside::apply(const NodeId& by, const Command& command) {
  if (!may_speak(registry(), reign.present().voters, by, command.order)) return {Ruling::no_part};
  if (config.credentials && std::holds_alternative<Bury>(command.order)) return confirm_death(by, command);
  if (const auto found = refutation_in(command.order)) return count_finder(by, *found);
  if (const auto* const back = std::get_if<Revive>(&command.order))
    if (std::string key = deaths_of(back->host); registry().setting(key)) set_aside(std::move(key), {});
  if (const std::string_view guest = guest_of(command.order); !guest.empty()) changed.emplace_back(guest);
  return reign.apply(command);
}

Answer Council::Inside::set_aside(std::string key, ByteVector value) {
  const Revision at = registry().revision() + Revision(1);
  const Setting* const known = registry().setting(key);
  const Order order = Set{std::move(key), std::move(value), known ? known->version : Version(0)};
  return reign.apply({{std::string(own_caller), at.value}, order}, at);
}

// ---- a voter that contradicts itself

std::optional<Accusation> Council::Inside::accusation_in(ByteSpan order) const {
  return parse_accusation(order, log, config.electorate.voters().size(), keys);
}

bool Council::Inside::may_stand(const Slice& entry) {
  const auto order = parse_given(entry.bytes());
  const auto accusation = order ? accusation_in(order->command) : std::nullopt;
  if (!accusation) return vouchers.may_stand(entry);
  const platform::WallTime now = platform.wall_time();
  return accusation->when <= now + clocks_differ && accusation->when >= now - clocks_differ;
}

// Several may say so: what is proved once counts once.
Task<void> Council::Inside::accuse(simplex::Evidence evidence) {
  const Accusation accusation{platform.wall_time(), std::move(evidence)};
  ByteVector order = acp::write(accusation, log);
  try {
    co_await ask(std::move(order), "the outcome of the quarantine request");
  } catch (const Error& error) {
    platform.record("acp.not_accused", {{"reason", error.detail()}});
  }
}

Answer Council::Inside::judge(const Accusation& accusation) {
  const NodeId& host = config.electorate.host_of(accusation.evidence.one.voter);
  const Standing before = standing_of(registry(), host).value_or(Standing());
  const Standing now = after(before, accusation, {config.log, height});
  return now == before ? Answer{} : set_aside(std::string(caught_prefix) + host.text, acp::write(now));
}

// One host's word would let it take over what another one has. Who has said so stands in a setting, a name in each
// line.
Answer Council::Inside::confirm_death(const NodeId& by, const Command& command) {
  const NodeId& host = std::get<Bury>(command.order).host;
  if (config.electorate.place_of(by) == simplex::Voter()) return {Ruling::alive};
  const std::string key = deaths_of(host);
  if (key.size() > name_size_max) return {Ruling::not_understood};
  const Setting* const known = registry().setting(key);
  std::string names(known ? as_text(known->value) : std::string_view());
  const std::string name = by.text + "\n";
  if (("\n" + names).find("\n" + name) == std::string::npos) names += name;
  const bool is_dead = static_cast<std::size_t>(std::ranges::count(names, '\n')) > config.electorate.may_lie();
  if (is_dead) names.clear();
  const ByteSpan bytes = as_bytes(names);
  if (const Answer kept = set_aside(key, {bytes.begin(), bytes.end()}); kept.ruling != Ruling::done) return kept;
  return is_dead ? reign.apply(command) : Answer{Ruling::alive};
}

void Council::Inside::tell_changes() {
  for (const std::string& guest : std::exchange(changed, {}))
    if (tell_user) tell_user(guest);
}

}  // namespace dwcp::acp
