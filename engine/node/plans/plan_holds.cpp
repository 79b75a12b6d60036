#include "engine/node/plans/plan_holds.hpp"

#include <algorithm>

#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

bool is_refusal(const Error& error) {
  constexpr std::array codes{Errc::refused, Errc::bad_value, Errc::not_found, Errc::storage_failed, Errc::storage_full};
  return std::ranges::any_of(codes, [&error](Errc code) { return error.code() == code; });
}

Task<void> defer_holds(Node& node, std::vector<std::string> hosts, Hold hold) {
  for (const std::string& host : hosts) {
    try {
      if (!node.has_registry()) throw Error(ErrorKind::not_enabled, "the cluster has no registry");
      co_await node.registry().defer_hold(host, hold);
    } catch (const Error& error) {
      node.platform().record("plans.host_stays_open", {{"host", host}, {"reason", error.what()}});
    }
  }
}

}  // namespace

Task<std::vector<std::string>> close_hosts(Cluster& cluster, std::shared_ptr<const Plan> plan) {
  const std::vector<std::string>& hosts = plan->emptied;
  // An heir has no ID of its own yet, and answers to that of the plan that it resumes.
  const Hold hold{std::string(Hold::plan_prefix) + (plan->instead_of.empty() ? plan->id : plan->instead_of),
                  plan->asked_by, "drain of " + plan->subject.substr(0, 200)};
  std::vector<std::string> closed, silent;
  std::exception_ptr refusal, silence;
  std::size_t next = 0;
  const auto close_next = [&]() -> Task<void> {
    while (!refusal && next < hosts.size()) {
      const std::string& host = hosts[next++];
      try {
        co_await cluster.hold(host, true, hold);
        closed.push_back(host);
      } catch (const Error& error) {
        (is_refusal(error) ? refusal : silence) = std::current_exception();
        silent.push_back(host);
      }
    }
  };
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    constexpr std::size_t hosts_per_worker = 8;
    for (std::size_t i = 0; i < hosts.size(); i += hosts_per_worker) scope.spawn(close_next());
    co_return;
  };
  co_await platform::in_scope(cluster.node().platform(), std::move(body));
  if (!refusal && !(silence && closed.empty())) {
    co_await defer_holds(cluster.node(), plan->silent, hold);
    co_await defer_holds(cluster.node(), silent, hold);
    co_return silent;
  }
  for (const std::string& host : closed) {
    try {
      co_await cluster.hold(host, false, hold);
    } catch (const Error& error) {
      cluster.node().platform().record("plans.host_stays_closed", {{"host", host}, {"reason", error.what()}});
    }
  }
  std::rethrow_exception(refusal ? refusal : silence);
}

void leave_out(Plan& plan, const std::vector<std::string>& silent) {
  const auto is_silent = [&silent](const std::string& host) { return std::ranges::contains(silent, host); };
  std::erase_if(plan.emptied, is_silent);
  plan.silent.insert(plan.silent.end(), silent.begin(), silent.end());
  std::erase_if(plan.moves, [&](const PlannedMove& move) {
    if (move.state != MoveState::planned || !is_silent(move.from)) return false;
    plan.stay.push_back({move.guest, move.uuid, "its host does not answer", move.from});
    return true;
  });
}

}  // namespace dwcp::node
