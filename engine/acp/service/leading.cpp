// What a leader does for the others besides deciding: it sees to it that enough hosts vote, and tells all how things
// are.
#include <algorithm>

#include "engine/acp/service/inside.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr Duration settled_after = 500ms;    // as a leader, before members are changed
constexpr std::uint64_t nearly = 1024;       // entries behind the end
constexpr Duration unlisted_limit = 30s;     // without being a member by the leader's word
constexpr std::size_t hosts_told_max = 512;  // of those without a vote

// An invited host may wait long to be added. One that has a log, and is not listed by a leader who is at least as
// current, was removed: it gets no entries, and cannot serve requests until it becomes a client.
Duration unlisted_timeout(const raft::Status& own, const News& news) {
  const bool was_removed = own.commit.value > 0 && news.term >= own.term.value && news.decided >= own.commit;
  return was_removed ? Duration(1500ms) : unlisted_limit;
}

}  // namespace

std::vector<Candidate> Service::Inside::candidates(const raft::Status& status) {
  std::vector<Candidate> all;
  for (const auto& [name, host] : state.roster().hosts()) {
    Candidate candidate{.host = name, .witness = host.witness, .since = host.since, .member = host.member};
    if (const Setting* site = state.registry().setting(site_key(name))) candidate.site = as_text(site->value);
    if (name == config.self) {
      candidate.reachable = candidate.ready = candidate.caught_up = true;
      all.push_back(std::move(candidate));
      continue;
    }
    const Greeting* const greeting = lines.greeting_of(name);
    candidate.reachable = greeting && !greeting->troubled && lines.connected(name);
    candidate.ready = greeting && greeting->membership.self == host.member;
    // It came back without what it knew: that member is gone.
    if (greeting && !greeting->troubled && !candidate.ready && status.members.knows(host.member)) candidate.member = {};
    for (const raft::Progress& progress : status.progress)
      if (progress.member == host.member)
        candidate.caught_up = candidate.ready && progress.match.value + nearly >= status.commit.value;
    const auto last = heard.find(host.member);
    candidate.silent_for = platform.now() - std::max(leading_since, last == heard.end() ? TimePoint{} : last->second);
    all.push_back(std::move(candidate));
  }
  return all;
}

void Service::Inside::look_after_members() {
  if (!is_leader() || platform.now() - leading_since < settled_after) return;
  const raft::Status status = core->status();
  const auto step = next_step(candidates(status), status.members, status.self, config.voters, config.replace_after);
  if (!step) return;
  if (const auto* give = std::get_if<GiveNumber>(&*step)) {
    std::array<std::byte, 8> number;
    platform.entropy(number);
    const raft::MemberId member(load_le<std::uint64_t>(number.data()) | 1);
    // Never forwarded: under the next leader this host may already vote. A refused proposal is repeated next time.
    (void)core->propose({Slice::adopt(State::entry(State::Of::roster, Roster::number(give->host, member)))});
  } else if (const auto* invite = std::get_if<Invite>(&*step)) {
    lines.send(invite->host, Invitation{{membership.registry, membership.life, invite->member}});
  } else if (const auto* hand_on = std::get_if<HandOn>(&*step)) {
    core->transfer(hand_on->to);
  } else if (core->change_members(std::get<raft::Change>(*step))) {
    platform.record("acp.members_change", {{"steps", std::get<raft::Change>(*step).steps.size()}});
  }
  stir();
}

// Each second, by the leader to members and to those who follow it; members pass it on.
void Service::Inside::tell_news() {
  if (!is_leader()) return;
  const raft::Status status = core->status();
  News now;
  now.membership = {membership.registry, membership.life, {}};
  now.leader = config.self;
  now.term = status.term.value;
  now.decided = status.commit;
  for (const auto& [name, host] : state.roster().hosts()) {
    HostStatus told{.host = name, .witness = host.witness};
    for (const raft::Progress& progress : status.progress) {
      if (progress.member != host.member) continue;
      told.part = status.members.votes(host.member) ? Part::votes : Part::learns;
      told.durable = progress.match.value;
      if (name == config.self) continue;
      const auto last = heard.find(host.member);
      told.silent_for = platform.now() - std::max(leading_since, last == heard.end() ? TimePoint{} : last->second);
    }
    if (told.part != Part::asks || now.hosts.size() < hosts_told_max) now.hosts.push_back(std::move(told));
  }
  news = std::move(now);
  news_at = platform.now();
  for (const NodeId& host : lines.hosts()) lines.send(host, news);
}

void Service::Inside::take_news(const NodeId& from, News next) {
  if (next.membership.registry != membership.registry || next.membership.life != membership.life) return;
  const bool is_older = next.term < news.term || (next.term == news.term && next.decided < news.decided);
  if (is_older && (from != next.leader || is_led())) return;  // a restored leader has an older term
  news = std::move(next);
  news_at = platform.now();
  if (from == news.leader)
    for (const NodeId& host : followers) lines.send(host, news);
  const bool listed = std::ranges::any_of(
      news.hosts, [&](const HostStatus& host) { return host.host == config.self && host.part != Part::asks; });
  if (!core || listed) {
    unlisted_since.reset();
  } else if (!unlisted_since) {
    unlisted_since = platform.now();
  } else if (platform.now() - *unlisted_since > unlisted_timeout(core->status(), news)) {
    unlisted_since.reset();
    scope->spawn(give_up_membership({membership.registry, membership.life, {}}));
  }
}

}  // namespace dwcp::acp
