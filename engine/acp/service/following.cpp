// A host that keeps no log: it follows one that does, and asks it.
#include <algorithm>

#include "engine/acp/service/inside.hpp"
#include "engine/base/checksum.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr Duration whole_limit = 5s;      // for the state to come
constexpr std::size_t early_max = 65536;  // entries
constexpr std::size_t tried_at_once = 3;
constexpr Duration asks_for = 1min;   // after its last question a host needs no line to the leader
constexpr Duration alone_limit = 5s;  // without a leader, before a member looks for others than the members

}  // namespace

void Service::Inside::greeted(const NodeId& host, const Greeting& greeting) {
  consider(host, greeting);
  if (news.term > 0 && greeting.membership.registry == membership.registry) lines.send(host, news);
}

// What another host says of itself may be what this one looks for, or show that it is behind.
void Service::Inside::consider(const NodeId& host, const Greeting& greeting) {
  if (greeting.log != config.log) return;  // the lines tell whoever is behind
  if (greeting.version > letters_version) {
    conflict = "host '" + host.text +
               "' uses trust domains, but this host does not; registry.domains must be the same on all hosts";
    return;
  }
  const Membership theirs = greeting.membership;
  if (theirs.registry == 0 || left) return;
  if (membership.registry == 0) {
    membership = {theirs.registry, theirs.life, {}};
    lines.greet_all();
  }
  if (theirs.registry != membership.registry) {
    const std::string told =
        "host '" + host.text + "' belongs to another registry than this host; one of the two must leave its registry";
    if (conflict != told) platform.record("acp.two_registries", {{"host", host.text}});
    conflict = told;
    return;
  }
  // It was recovered from the loss of its majority: what this host had is of before.
  if (theirs.life > membership.life) return scope->spawn(give_up_membership({theirs.registry, theirs.life, {}}));
  if (theirs.life < membership.life || core) return;
  if (!greeting.serves && upstream == host) upstream = {};
  if (!greeting.serves) tried.insert(host);  // if all that are spoken with keep no log, others are looked for
  if (greeting.serves && upstream.text.empty()) follow(host);
}

void Service::Inside::lost(const NodeId& host) {
  followers.erase(host);
  if (upstream == host) {
    upstream = {};
    tried.insert(host);
  }
  again_of([&](const ErrandHere& errand) { return errand.with == host; });
  choose_lines();
  stir();
}

void Service::Inside::follow(const NodeId& host) {
  upstream = host;
  upstream_since = platform.now();
  has_whole = false;
  early.clear();
  lines.send(host, Follow{});
  stir();
}

void Service::Inside::take_whole(const NodeId& from, const Whole& whole) {
  if (from != upstream || core) return;
  auto next = State::decode(whole.state.bytes());
  if (!next) throw Error(next.error());
  has_whole = true;
  tried.clear();
  replace_state(std::move(*next));  // also an older one: the voters may have been restored from a backup
  Decided waited;
  waited.entries.assign(early.begin(), early.end());
  early.clear();
  take_decided(from, waited);
}

void Service::Inside::take_decided(const NodeId& from, const Decided& decided) {
  if (from != upstream || core) return;
  std::vector<raft::Entry> next;
  raft::Index last = state.index();
  for (raft::Entry entry : decided.entries) {
    if (!has_whole) {
      if (early.size() >= early_max) return follow(from);
      early.push_back(std::move(entry));
    } else if (entry.index > last) {
      if (entry.index != last + raft::Index(1)) return follow(from);
      last = entry.index;
      entry.kind = entry.data.empty() ? raft::EntryKind::empty : raft::EntryKind::command;
      next.push_back(std::move(entry));
    }
  }
  if (!next.empty()) apply(next);
}

// The leader itself, once there is a line to it: a host on the way would cost a round trip.
NodeId Service::Inside::whom_to_ask() {
  asks_until = platform.now() + asks_for;
  if (lines.connected(news.leader)) return news.leader;
  choose_lines();
  return upstream;
}

// Each second. Hosts that keep the log are known from the news, before that those of the configuration may know.
void Service::Inside::look_for_upstream() {
  if (core || left) return;
  if (!upstream.text.empty() && !has_whole && platform.now() - upstream_since > whole_limit) {
    tried.insert(upstream);
    upstream = {};
  }
  if (upstream.text.empty())
    for (const NodeId& host : lines.hosts())
      if (const Greeting* const greeting = lines.greeting_of(host); greeting && lines.connected(host))
        consider(host, Greeting(*greeting));
  choose_lines();
}

void Service::Inside::choose_lines() {
  std::set<NodeId> wanted;
  if (core) {
    const raft::Status status = core->status();
    for (const raft::MemberId member : status.members.all()) wanted.insert(host_of(member));
    wanted.insert(host_of(status.leader));  // a new member may not know yet who the others are
    wanted.erase(NodeId());
    // A leader looks for those who could take part, a few at a time.
    const std::size_t members = wanted.size();
    const auto& hosts = state.roster().hosts();
    if (is_leader() && !hosts.empty()) {
      const auto turns = static_cast<std::size_t>(platform.now().time_since_epoch() / 20s);
      auto it = std::next(hosts.begin(), static_cast<std::ptrdiff_t>(turns * tried_at_once % hosts.size()));
      for (std::size_t i = 0; i < hosts.size() && wanted.size() < members + tried_at_once; ++i) {
        wanted.insert(it->first);
        if (++it == hosts.end()) it = hosts.begin();
      }
    }
    // They may have gone on with another log, or this one may not know them yet.
    if (election_blocked || (no_majority_since && platform.now() - *no_majority_since >= alone_limit)) {
      std::vector<NodeId> known(asked_to_join.begin(), asked_to_join.end());
      for (const auto& [host, paths] : config.hosts) known.push_back(host);
      const auto turn = static_cast<std::size_t>(platform.now().time_since_epoch() / alone_limit);
      for (std::size_t i = 0; i < std::min(known.size(), tried_at_once); ++i)
        wanted.insert(known[(turn * tried_at_once + i) % known.size()]);
    }
  } else if (!upstream.text.empty()) {
    wanted.insert(upstream);
    if (platform.now() < asks_until && !news.leader.text.empty()) wanted.insert(news.leader);
  } else if (!left) {
    std::vector<NodeId> known;
    for (const HostStatus& host : news.hosts)
      if (host.part == Part::votes) known.push_back(host.host);
    if (known.empty() || std::ranges::all_of(known, [&](const NodeId& host) { return tried.contains(host); })) {
      for (const auto& [host, paths] : config.hosts) known.push_back(host);
      known.insert(known.end(), asked_to_join.begin(), asked_to_join.end());
    }
    std::erase(known, config.self);
    // Each host has an order of its own, so that those who are asked share the work.
    std::ranges::sort(known, {}, [&](const NodeId& host) {
      return std::pair(tried.contains(host), hash64(as_bytes(config.self.text + "/" + host.text)));
    });
    for (const NodeId& host : known)
      if (wanted.size() < tried_at_once) wanted.insert(host);
    if (std::ranges::all_of(known, [&](const NodeId& host) { return tried.contains(host); })) tried.clear();
  }
  lines.want(std::move(wanted));
}

// Each second: whoever follows takes part.
void Service::Inside::enter_roster() {
  if (left || leaving || entering != 0 || membership.registry == 0 || (!core && !has_whole)) return;
  const Roster::Host* const known = state.roster().host(config.self);
  if (known && known->witness == config.witness) return;
  ErrandHere errand;
  errand.entry = Slice::adopt(State::entry(State::Of::roster, Roster::enter(config.self, config.witness)));
  errand.until = platform.now() + config.patience;
  errand.answer = [this](const Outcome&) { entering = 0; };
  entering = add(std::move(errand));
}

Task<void> Service::Inside::give_up_membership(Membership next) {
  if (next == membership) co_return;
  // What was decided stays so; another registry, or another life of it, has decided other things.
  const bool same =
      next.registry == membership.registry && next.life == membership.life && !(core && core->status().forgot);
  membership = next;
  upstream = {};
  const auto turn = co_await disk.lock();
  co_await let_go();
  std::string failure;
  try {
    co_await store.erase();
  } catch (const Error& error) {
    failure = error.detail();
  }
  if (!failure.empty()) disk_failed(failure);
  has_whole = false;
  if (!same) state = first_state();
  lines.greet_all();
  choose_lines();
  stir();
}

Task<void> Service::Inside::accept_invitation(Membership next) {
  if (left || !trouble.empty() || next == membership || next.registry != membership.registry ||
      next.life != membership.life)
    co_return;
  membership = next;
  const auto turn = co_await disk.lock();
  co_await let_go();
  std::string failure;
  const raft::Snapshot nothing;
  try {
    co_await store.begin(next, nothing, {});
  } catch (const Error& error) {
    failure = error.detail();
  }
  if (failure.empty())
    reopen();
  else
    disk_failed(failure);
}

}  // namespace dwcp::acp
