#include "engine/migration/path/link_shares.hpp"

#include <algorithm>

namespace dwcp::migration {
namespace {

constexpr BitRate any{~std::uint64_t{0}};
// Who is held back by something else leaves a part of his share to others: until the lines are as full as this, all may
// take more than theirs, by at most so much more each time.
constexpr double full = 0.95, step_most = 1.25;
constexpr std::uint64_t way_given = 4;  // so small a part is left while the guest of another stands still
// A path that no line names is known by what it carried: now and then all may take more, to see whether it does.
constexpr double probe = 1.25, forgotten = 0.99;
constexpr unsigned probe_every = 4;
constexpr double memory = 0.6;  // of what was carried before, which comes in bursts
// However late others are: a migration that gets next to nothing would be given up, or have its guest throttled.
constexpr std::uint64_t least_part = 20;  // of an equal share
// A path that has carried only handshakes, or idle guests, appears to have a few bit/s.
constexpr BitRate estimated_share_min{128'000};

constexpr double background_weight = 0.05, background_slack_most = 2;

BitRate times(BitRate rate, double factor) {
  const double product = static_cast<double>(rate.value) * factor;
  return product >= static_cast<double>(any.value) ? any : BitRate(static_cast<std::uint64_t>(product));
}

bool serves(const LinkConfig& link, const std::string& host) {
  return link.to.empty() || std::ranges::find(link.to, host) != link.to.end();
}

}  // namespace

std::string objection_to(const LinkConfig& link) {
  if (link.rate == BitRate(0)) return "the link has no bandwidth; expected a rate such as 1Gbit/s";
  if (link.reserve >= link.rate)
    return "a reserve of " + to_string(link.reserve) + " leaves no bandwidth for migrations; expected less than " +
           to_string(link.rate);
  return {};
}

LinkShares::LinkShares(std::map<std::string, LinkConfig> links) : links_(std::move(links)) {}

void LinkShares::join(const VmId& vm, Wish wish) { members_.insert_or_assign(vm, Member{std::move(wish)}); }

void LinkShares::stop(const VmId& vm) {
  if (const auto found = members_.find(vm); found != members_.end()) found->second.stopped = true;
}

void LinkShares::leave(const VmId& vm) {
  const auto found = members_.find(vm);
  if (found == members_.end()) return;
  const std::string to = found->second.wish.to;
  members_.erase(found);
  if (std::ranges::none_of(members_, [&](const auto& entry) { return entry.second.wish.to == to; })) paths_.erase(to);
}

BitRate LinkShares::look(const VmId& vm, const Standing& now, TimePoint at) {
  Member& member = members_.at(vm);
  member.now = now;
  if (!divided_) divided_ = at;
  if (const Duration passed = at - *divided_; passed >= every) {
    measure(passed);
    divide(at);
    divided_ = at;
  }
  if (member.stopped) return BitRate(0);
  const bool gives_way = std::ranges::any_of(members_, [](const auto& entry) { return entry.second.stopped; });
  return gives_way && member.rate > BitRate(0) ? std::max(BitRate(1), member.rate / way_given) : member.rate;
}

void LinkShares::measure(Duration passed) {
  for (auto& [vm, member] : members_) {
    const Bytes carried = std::max(member.now.carried, member.carried_before);
    const auto lately = static_cast<double>(rate_of(carried - member.carried_before, passed).value);
    member.got = member.carried_before == Bytes(0) ? lately : memory * member.got + (1 - memory) * lately;
    member.carried_before = carried;
  }
  // What they carry together; and while nobody may fill a path, what it carried before.
  std::map<std::string, double> together;
  for (const auto& [vm, member] : members_) {
    together[member.wish.to] += member.got;
    double& path = paths_.try_emplace(member.wish.to, 0).first->second;
    if (path == 0) path = static_cast<double>(member.now.path.value);
  }
  for (auto& [host, path] : paths_) path = std::max(together[host], path * forgotten);
}

// The lines that an operator named; where there is none, the path to the host as far as it is known.
std::vector<pba::SharedLink> LinkShares::lines(std::vector<pba::Transfer>& transfers) const {
  std::vector<pba::SharedLink> lines;
  const auto add = [&](BitRate rate, BitRate reserve, const auto& uses) {
    std::size_t i = 0;
    bool used = false;
    for (const auto& [vm, member] : members_) {
      if (uses(member)) {
        transfers[i].links.push_back(lines.size());
        used = true;
      }
      ++i;
    }
    if (used) lines.push_back({rate, reserve});
  };
  for (const auto& [name, link] : links_)
    add(link.rate, link.reserve, [&](const Member& member) { return serves(link, member.wish.to); });
  const double gain = divisions_ % probe_every == 0 ? probe : 1;
  for (const auto& [host, rate] : paths_)
    if (rate > 0 && !is_named(host))
      add(BitRate(static_cast<std::uint64_t>(rate * gain)), BitRate(0),
          [&](const Member& member) { return member.wish.to == host; });
  return lines;
}

bool LinkShares::goes_before_background(const Member& member) const {
  return !member.wish.background &&
         std::ranges::any_of(members_, [](const auto& entry) { return entry.second.wish.background; });
}

bool LinkShares::is_named(const std::string& host) const {
  return std::ranges::any_of(links_, [&](const auto& link) { return serves(link.second, host); });
}

const LinkShares::Member* LinkShares::first_to(const std::string& host) const {
  const Member* first = nullptr;
  const auto comes_before = [](const Member& a, const Member& b) {
    if (a.wish.due && b.wish.due) return *a.wish.due < *b.wish.due;
    return a.wish.due.has_value() || (!b.wish.due && a.wish.priority > b.wish.priority);
  };
  for (const auto& [vm, member] : members_) {
    const bool preferred = (member.wish.due && member.in_time) ||
                           (member.wish.priority > 0 && !member.wish.background) || goes_before_background(member);
    if (member.wish.to == host && preferred && (!first || comes_before(member, *first))) first = &member;
  }
  return first;
}

void LinkShares::fill(const std::vector<pba::SharedLink>& shared, const std::vector<pba::Transfer>& transfers) {
  double used = 0;  // of the fullest line
  for (std::size_t line = 0; line < shared.size(); ++line) {
    double got = 0;
    std::size_t i = 0;
    for (const auto& [vm, member] : members_)
      if (std::ranges::count(transfers[i++].links, line) > 0) got += member.got;
    used = std::max(used, got / static_cast<double>((shared[line].rate - shared[line].floor).value));
  }
  if (used > 0) slack_ = std::clamp(slack_ * std::clamp(full / used, 1 / step_most, step_most), 1.0, slack_most);
}

void LinkShares::divide(TimePoint at) {
  std::vector<pba::Transfer> transfers;
  for (const auto& [vm, member] : members_) {
    pba::Transfer transfer;
    transfer.left = std::max(member.now.left, Bytes(1));
    transfer.weight = (1 + member.wish.priority) * (member.wish.background ? background_weight : 1);
    transfer.priority = member.wish.priority;
    transfer.late = !member.in_time;
    if (member.wish.due) {
      transfer.due = std::max(*member.wish.due - at, Duration(0));
      transfer.left += bytes_in(*transfer.due, member.now.written);
    }
    transfers.push_back(std::move(transfer));
  }
  const std::vector<pba::SharedLink> shared = lines(transfers);
  const std::vector<pba::Share> shares = pba::shares_of(shared, transfers);
  fill(shared, transfers);
  for (std::size_t i = 0; auto& [vm, member] : members_) member.in_time = shares[i++].in_time;
  for (std::size_t i = 0; auto& [vm, member] : members_) {
    member.rate = limit(member, shares[i].rate, transfers[i].links, shared);
    ++i;
  }
  ++divisions_;
}

// Where nobody is preferred and nothing kept free, the transport shares by itself, and wastes nothing.
BitRate LinkShares::limit(const Member& member, BitRate share, const std::vector<std::size_t>& links,
                          const std::vector<pba::SharedLink>& shared) const {
  if (links.empty()) return BitRate(0);
  if (is_named(member.wish.to)) {
    const bool reserved = std::ranges::any_of(links, [&](std::size_t line) { return shared[line].floor > BitRate(0); });
    const auto is_preferred = [this](const auto& entry) {
      return entry.second.wish.due || entry.second.wish.priority > 0 || goes_before_background(entry.second);
    };
    if (!reserved && (members_.size() < 2 || std::ranges::none_of(members_, is_preferred))) return BitRate(0);
  } else if (const Member* first = first_to(member.wish.to); !first || first == &member) {
    return BitRate(0);
  }
  BitRate equal = any;
  for (const std::size_t line : links) equal = std::min(equal, BitRate(shared[line].rate.value / members_.size()));
  const double slack = member.wish.background ? std::min(slack_, background_slack_most) : slack_;
  return std::max(
      {times(share, slack), equal / least_part, is_named(member.wish.to) ? BitRate(1) : estimated_share_min});
}

}  // namespace dwcp::migration
