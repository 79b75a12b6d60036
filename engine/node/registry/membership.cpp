#include "engine/node/registry/membership.hpp"

#include <algorithm>

#include "engine/acp/service/voters.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/state/others.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration probe_interval = std::chrono::seconds(5), voter_silence = std::chrono::seconds(5);

std::string removed_key(const std::string& host) { return "removed/" + host; }

}  // namespace

Task<void> Members::load() { left_ = co_await platform_.storage().exists(left_mark); }

Task<void> Members::set_left(bool left) {
  if (left) {
    const auto file = co_await platform_.storage().open(left_mark, platform::OpenMode::create);
    co_await file->sync();
  } else {
    co_await platform_.storage().remove(left_mark);
  }
  left_ = left;
}

// Among several trust domains any host could write the setting.
bool Members::is_removed(const std::string& host) const {
  return !registry_.is_byzantine() && !registry_.text(removed_key(host)).empty();
}

Task<void> Members::mark_removed(std::string host) { co_await registry_.put(removed_key(host), "1"); }

Task<void> Members::run() {
  for (;;) {
    co_await platform::sleep_for(platform_, std::chrono::seconds(1));
    if (!left_ && is_removed(self_.text) && registry_.arbiter().can_decide()) {
      try {
        co_await registry_.put(removed_key(self_.text), "");
      } catch (const Error& error) {
        platform_.record("registry.not_back", {{"failure", error.what()}});
      }
    }
    if (!left_ && registry_.text(acp::site_key(self_)) != site_) co_await publish_site();
    if (!registry_.fence() || !others_) continue;
    std::function<Task<void>(platform::Scope&)> probe_all = [this](platform::Scope& scope) {
      for (const NodeId& host : guest_hosts())
        if (!neighbours_.member(host.text)) scope.spawn(probe(host));
      return platform::sleep_for(platform_, probe_interval);
    };
    co_await platform::in_scope(platform_, std::move(probe_all));
  }
}

Task<void> Members::probe(NodeId host) {
  try {
    co_await others_->part_of(host.text, nullptr);
    answering_.insert(host);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    answering_.erase(host);
  }
}

// Only Raft has a roster. Hosts publish a record once the cluster has a protected guest.
std::vector<NodeId> Members::guest_hosts() {
  const acp::ServiceStatus status = registry_.status();
  const bool has_roster = status.protocol == "raft" && !status.hosts.empty();
  std::set<NodeId> hosts;
  records_.read(registry_.known());
  for (const auto& [name, record] : records_.hosts())
    if (!has_roster) hosts.insert(record.host);
  for (const acp::HostStatus& host : status.hosts)
    if (!host.witness) hosts.insert(host.host);
  std::erase_if(hosts, [this](const NodeId& host) { return host == self_ || is_removed(host.text); });
  return {hosts.begin(), hosts.end()};
}

bool Members::is_silent(const NodeId& host) const {
  const auto member = neighbours_.member(host.text);
  if (member ? member->state != ass::State::dead : answering_.contains(host)) return false;
  return std::ranges::none_of(registry_.status().hosts, [&](const acp::HostStatus& one) {
    return one.host == host && one.part != acp::Part::asks && one.silent_for < voter_silence;
  });
}

Task<Census> Members::census_of_reachable() {
  std::vector<std::string> hosts = neighbours_.names();
  std::erase_if(hosts, [this](const std::string& host) { return neighbours_.member(host) && is_silent(NodeId(host)); });
  return take_census(platform_, *others_, std::move(hosts));
}

// The Raft leader spreads the voters over the sites.
Task<void> Members::publish_site() {
  if (!registry_.arbiter().can_decide() || registry_.status().protocol != "raft") co_return;
  try {
    co_await registry_.put(acp::site_key(self_), site_);
  } catch (const Error& error) {
    platform_.record("registry.not_tidied", {{"failure", error.what()}});
  }
}

}  // namespace dwcp::node
