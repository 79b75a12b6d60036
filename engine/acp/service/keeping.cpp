// The log on this host: the core, its disk, and what is applied.
#include "engine/acp/service/inside.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr Duration disk_retry = 5s;
constexpr Bytes log_least = MiB(8);  // before a snapshot takes its place
constexpr std::uint64_t log_per_state = 4;
// For members that are a little behind: a snapshot costs them more.
constexpr std::uint64_t entries_kept = 4096;

}  // namespace

// ---- the disk

Task<void> Service::Inside::keep_log() {
  for (;;) {
    co_await open_log();
    if (!std::exchange(lines_begun, true)) {  // not before it is known who this is
      lines.start(*scope);
      choose_lines();
    }
    changed.notify_all();
    while (!reopening && (trouble.empty() || platform.now() < disk_retry_at)) {
      if (trouble.empty())
        co_await changed.wait();
      else
        co_await changed.wait_until(disk_retry_at);
    }
    reopening = false;
  }
}

Task<void> Service::Inside::open_log() {
  const auto turn = co_await disk.lock();
  std::string failure;
  try {
    bool member = co_await store.open();
    // A crash may have left what this host had in an earlier log.
    if (member && config.log > 1 && store.membership().registry != membership.registry) {
      co_await store.erase();
      member = false;
    }
    if (member && !trouble.empty()) co_await store.renew();
    if (member) {
      membership = store.membership();
      begin(store.take_stored(), store.take_state());
    } else if (!std::exchange(trouble, {}).empty()) {
      lines.greet_all();
    }
  } catch (const Error& error) {
    failure = error.detail();
  }
  if (!failure.empty()) disk_failed(failure);
}

void Service::Inside::reopen() {
  reopening = true;
  changed.notify_all();
}

void Service::Inside::begin(raft::Stored stored, Slice encoded) {
  State then;
  if (!encoded.empty()) {
    auto read = State::decode(encoded.bytes());
    if (!read) throw Error(Errc::storage_failed, "the registry snapshot cannot be parsed: " + read.error().detail);
    then = std::move(*read);
  }
  // After a failure of the disk more may be known here than its snapshot has.
  if (then.index() > state.index() || state.index() == raft::Index(0)) replace_state(std::move(then));
  ready = {stored.snapshot, std::move(encoded)};
  raft::Config terms;
  terms.self = membership.self;
  terms.heartbeat_ticks = heartbeat_ticks;
  terms.message_bytes = KiB(40);
  core.emplace(terms, std::move(stored), platform.random("acp.raft"));
  ++core_life;
  known_leader = {};
  trouble.clear();
  upstream = {};
  platform.record("acp.member", {{"member", membership.self.value}, {"decided", state.index().value}});
  lines.greet_all();
  choose_lines();
  stir();
}

Task<void> Service::Inside::let_go() {
  core.reset();
  ++core_life;
  to_write.clear();
  arrived.clear();
  take_back_placed();
  while (writing || saving) co_await changed.wait();
}

// What the disk has is known to nobody after a failure: the member ends, and begins anew with what it reads then.
void Service::Inside::disk_failed(const std::string& why) {
  if (trouble != why) platform.record("acp.disk_failed", {{"reason", why}});
  trouble = why;
  disk_retry_at = platform.now() + disk_retry;
  if (is_leader()) {
    const raft::Status status = core->status();
    const raft::Progress* best = nullptr;
    for (const raft::Progress& other : status.progress)
      if (other.member != status.self && !other.learner && other.active && (!best || other.match > best->match))
        best = &other;
    if (best && core->transfer(best->member)) {
      raft::Output last_words = core->take();
      for (raft::Message& message : last_words.messages) say(std::move(message));
    }
  }
  core.reset();
  ++core_life;
  to_write.clear();
  take_back_placed();
  upstream = {};
  lines.greet_all();
  changed.notify_all();
}

// One sync for all that waits when the one before has ended.
Task<void> Service::Inside::write() {
  for (;;) {
    while (to_write.empty()) co_await written.wait();
    std::vector<std::uint64_t> ids;
    for (const Store::Write& one : to_write) ids.push_back(one.write.id);
    const std::uint64_t life = core_life;
    writing = true;
    std::string failure;
    try {
      co_await store.append(std::exchange(to_write, {}));
    } catch (const Error& error) {
      failure = error.detail();
    }
    writing = false;
    changed.notify_all();
    if (life != core_life) continue;
    if (!failure.empty()) {
      disk_failed(failure);
      continue;
    }
    for (const std::uint64_t id : ids) core->written(id);
    turn();
  }
}

void Service::Inside::save_when_due() {
  const Bytes enough = std::max(log_least, Bytes(log_per_state * ready.second.size()));
  if (store.log_size() >= enough) save_state();
}

void Service::Inside::save_state() {
  if (saving || !core) return;
  raft::Snapshot mark = core->mark();
  if (mark.last.index != state.index()) return;
  saving = true;
  scope->spawn(save(std::move(mark), Slice::adopt(state.encode())));
}

Task<void> Service::Inside::save(raft::Snapshot mark, Slice encoded) {
  const std::uint64_t life = core_life;
  std::string failure;
  try {
    co_await store.save(mark, encoded);
  } catch (const Error& error) {
    failure = error.detail();
  }
  saving = false;
  changed.notify_all();
  if (life != core_life) co_return;
  if (!failure.empty()) co_return disk_failed(failure);
  const std::uint64_t last = mark.last.index.value;
  ready = {mark, encoded};
  core->snapshot_ready(std::move(mark));
  core->compact(raft::Index(last > entries_kept ? last - entries_kept : 0));
}

// ---- the core

void Service::Inside::stir() {
  due = true;
  stirred.notify_all();
}

// Whatever came in meanwhile goes through the core together.
Task<void> Service::Inside::drive() {
  for (;;) {
    while (!due) co_await stirred.wait();
    due = false;
    turn();
  }
}

void Service::Inside::turn() {
  route();
  while (core && core->has_output()) {
    raft::Output output = core->take();
    if (output.empty()) break;  // what it has waits for something else
    carry_out(std::move(output));
  }
  if (!core || (core->leader() == known_leader && core->term() == known_term)) return;
  // Who was asked may not lead any more, and what was placed in our log may never be decided: all is asked again.
  const bool led = known_leader == membership.self;
  known_leader = core->leader();
  known_term = core->term();
  if (known_leader == membership.self) leading_since = platform.now();
  if (led) take_back_placed();
  again_of([](const ErrandHere& errand) { return !errand.with.text.empty(); });
  if (known_leader.value != 0)
    platform.record("acp.leader", {{"leader", host_of(known_leader).text}, {"term", known_term.value}});
  stir();
}

void Service::Inside::carry_out(raft::Output output) {
  if (output.write) {
    Slice with;
    if (output.write->snapshot)
      if (const auto it = arrived.find(output.write->snapshot->last.index); it != arrived.end()) with = it->second;
    to_write.push_back({std::move(*output.write), std::move(with)});
    written.notify_all();
  }
  for (raft::Message& message : output.messages) say(std::move(message));
  if (output.restore) {
    const auto it = arrived.find(output.restore->last.index);
    auto restored = State::decode(it == arrived.end() ? ByteSpan() : it->second.bytes());
    if (!restored)
      throw Error(Errc::internal, "cannot install a snapshot that was not received: " + restored.error().detail);
    ready = {*output.restore, it->second};
    if (restored->index() > state.index()) replace_state(std::move(*restored));
    arrived.erase(arrived.begin(), std::next(it));
    if (core) core->applied(output.restore->last.index);
  }
  if (!output.apply.empty()) apply(output.apply);
  for (const raft::ReadAnswer& answer : output.reads) read_answered(answer);
}

NodeId Service::Inside::host_of(raft::MemberId member) const {
  if (member == raft::MemberId()) return {};
  if (member == membership.self) return config.self;
  if (NodeId known = state.roster().host_of(member); !known.text.empty()) return known;
  // Before this member's first entries, and of one that leaves: by what it says of itself.
  for (const NodeId& other : lines.hosts())
    if (lines.greeting_of(other)->membership.self == member) return other;
  return {};
}

void Service::Inside::say(raft::Message message) {
  const raft::MemberId to = message.to;
  const NodeId reached = host_of(to);
  if (reached.text.empty() || !lines.connected(reached)) return core->unreachable(to);
  if (message.kind != raft::MessageKind::snapshot) {
    if (!lines.send(reached, Word{std::move(message), {}})) core->unreachable(to);
    return;
  }
  const auto told = [weak = weak_from_this(), to, life = core_life](bool there) {
    const auto self = weak.lock();
    if (!self || self->core_life != life || !self->core) return;
    self->core->snapshot_sent(to, there);
    self->stir();
  };
  // Who came after the snapshot was taken needs one that knows of it.
  if (message.snapshot && !message.snapshot->members.knows(to)) save_state();
  if (!message.snapshot || !message.snapshot->members.knows(to) || message.snapshot->last != ready.first.last)
    return core->snapshot_sent(to, false);
  if (!lines.send(reached, Word{std::move(message), ready.second}, told)) core->snapshot_sent(to, false);
}

// A member is believed to be the one that its host's certificate and the list of hosts say.
void Service::Inside::hear(const NodeId& from, Word word) {
  const Greeting* const greeting = lines.greeting_of(from);
  const NodeId known = state.roster().host_of(word.message.from);
  if (!core || !greeting || greeting->membership.self != word.message.from) return;
  if (greeting->membership.registry != membership.registry || greeting->membership.life != membership.life) return;
  if (!known.text.empty() && known != from) return;
  if (word.message.kind == raft::MessageKind::snapshot) {
    if (!word.message.snapshot || !State::decode(word.state.bytes())) return;
    arrived[word.message.snapshot->last.index] = std::move(word.state);
  }
  heard[word.message.from] = platform.now();
  core->receive(std::move(word.message));
  stir();
}

// ---- what is decided

void Service::Inside::apply(const std::vector<raft::Entry>& entries) {
  Decided news_for_followers;
  std::vector<std::string> guests;
  for (const raft::Entry& entry : entries) {
    if (entry.index <= state.index()) continue;  // known since before the disk failed
    const bool command = entry.kind == raft::EntryKind::command;
    State::Applied applied = state.apply(entry.index, command ? entry.data.bytes() : ByteSpan());
    if (const auto it = placed.find(entry.index); it != placed.end()) {
      const auto [term, id] = it->second;
      placed.erase(it);
      if (term == entry.term)
        finish(id, {.decided = true, .index = entry.index, .answer = std::move(applied.answer)});
      else
        again(id);
    }
    if (!applied.guest.empty()) guests.push_back(std::move(applied.guest));
    if (!followers.empty())
      news_for_followers.entries.push_back({entry.term, entry.index, entry.kind, command ? entry.data : Slice()});
  }
  if (core) core->applied(entries.back().index);
  for (const NodeId& host : followers)
    if (!news_for_followers.entries.empty()) lines.send(host, news_for_followers);
  decided_up_to(state.index());
  if (tell)
    for (const std::string& guest : guests) tell(guest);
  if (config.on_end && !state.reign().is_open()) config.on_end();
  save_when_due();
}

void Service::Inside::replace_state(State next) {
  const Revision seen = state.registry().revision();
  const bool newer = next.registry().revision() >= seen;
  state = std::move(next);
  decided_up_to(state.index());
  for (const NodeId& host : followers) lines.send(host, Whole{Slice::adopt(state.encode())});
  if (config.on_end && !state.reign().is_open()) config.on_end();
  if (!tell) return;
  std::vector<std::string> guests;
  if (const auto changed_since = newer ? state.registry().changed_since(seen) : std::nullopt)
    guests = *changed_since;
  else
    for (const Guest& guest : state.registry().guests()) guests.push_back(guest.id);
  for (const std::string& guest : guests) tell(guest);
}

}  // namespace dwcp::acp
