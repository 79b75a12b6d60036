#include "engine/acp/service/voters.hpp"

#include <algorithm>
#include <tuple>

namespace dwcp::acp {
namespace {

using raft::Change;
using raft::MemberId;

bool contains(const std::vector<MemberId>& list, MemberId member) {
  return std::ranges::find(list, member) != list.end();
}

// Who has a vote keeps it, as long as it is not gone for long.
auto rank(const Candidate& host, const raft::Members& members, Duration replace_after) {
  const bool votes = contains(members.voters, host.member);
  const bool gone = votes ? host.silent_for >= replace_after : !host.reachable;
  const bool knows = contains(members.learners, host.member);
  return std::tuple(gone, !host.witness, !votes, !knows, host.since.value, host.host);
}

// With three sites or more, no site gets a majority of the `seats` at the front. Voters change only for that.
void spread_over_sites(std::span<Candidate> hosts, std::size_t seats) {
  std::map<std::string, std::size_t> taken;
  for (const Candidate& host : hosts)
    if (!host.site.empty()) taken[host.site];
  if (taken.size() < 3 || seats < 3) return;
  const auto has_seat = [&](const Candidate& host) { return host.site.empty() || taken[host.site] < seats / 2; };
  for (auto next = hosts.begin(); next != hosts.end(); ++next) {
    const auto chosen = std::find_if(next, hosts.end(), has_seat);
    if (chosen == hosts.end()) return;
    std::rotate(next, chosen, chosen + 1);
    ++taken[next->site];
  }
}

// Fewer voters may survive the loss of any site where more would not, as with sites of three, one and one hosts.
std::size_t seats_for_sites(const std::vector<Candidate>& hosts, std::size_t seats) {
  std::map<std::string, std::size_t> sizes;
  for (const Candidate& host : hosts) ++sizes[host.site];
  if (sizes.size() < 3 || sizes.contains("")) return seats;
  for (; seats > 3; seats -= 2) {
    std::size_t available = 0;
    for (const auto& [site, size] : sizes) available += std::min(size, seats / 2);
    if (available >= seats) break;
  }
  return seats;
}

}  // namespace

std::optional<Step> next_step(std::vector<Candidate> hosts, const raft::Members& members, MemberId self,
                              unsigned voters_max, Duration replace_after) {
  if (hosts.empty() || members.joint()) return std::nullopt;
  std::ranges::sort(hosts, {}, [&](const Candidate& host) { return rank(host, members, replace_after); });
  const std::size_t odd = seats_for_sites(hosts, (std::min<std::size_t>(voters_max, hosts.size()) + 1) / 2 * 2 - 1);
  const auto is_gone = [&](const Candidate& host) { return std::get<0>(rank(host, members, replace_after)); };
  spread_over_sites({hosts.begin(), std::ranges::find_if(hosts, is_gone)}, odd);
  const std::size_t copies = std::max(odd, std::min<std::size_t>(2, hosts.size()));

  for (std::size_t i = 0; i < copies; ++i) {
    const Candidate& host = hosts[i];
    if (host.member.value != 0 && members.knows(host.member)) continue;
    if (!host.reachable) continue;
    if (host.member.value == 0) return GiveNumber{host.host};
    if (!host.ready) return Invite{host.host, host.member};
    return Change{{{Change::Kind::add_learner, host.member}}, Change::Way::as_needed};
  }

  Change change;
  std::vector<MemberId> kept;
  for (std::size_t i = 0; i < copies; ++i) {
    const Candidate& host = hosts[i];
    const bool votes = contains(members.voters, host.member);
    if (host.member.value != 0) kept.push_back(host.member);
    if (i < odd && !votes) {
      if (!members.knows(host.member) || !host.caught_up) return std::nullopt;
      change.steps.push_back({Change::Kind::add_voter, host.member});
    } else if (i >= odd && votes) {
      change.steps.push_back({Change::Kind::add_learner, host.member});
    }
  }
  for (const MemberId member : members.all())
    if (!contains(kept, member)) change.steps.push_back({Change::Kind::remove, member});
  if (change.steps.empty()) return std::nullopt;

  const bool loses_vote = std::ranges::any_of(change.steps, [&](const Change::Step& step) {
    return step.member == self && step.kind != Change::Kind::add_voter;
  });
  if (!loses_vote) return change;
  // Whoever votes now and goes on doing so can lead through the change.
  for (std::size_t i = 0; i < odd; ++i)
    if (hosts[i].member != self && contains(members.voters, hosts[i].member) && hosts[i].caught_up)
      return HandOn{hosts[i].member};
  return change;
}

}  // namespace dwcp::acp
