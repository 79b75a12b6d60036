#include "engine/migration/source/attempt.hpp"

#include <algorithm>

#include "engine/migration/source/convergence/convergence.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {

void Attempt::heed_user() const {
  if (cancelled) throw Error(Errc::cancelled, "requested by the user");
}

void Attempt::check_writes() {
  if (!may_miss_writes()) return;
  missed_writes = true;
  throw Error(Errc::hypervisor_failed,
              "QEMU's auto-converge may have hidden writes of this emulated guest while its stream stalled; "
              "--throttle-max 0 avoids that");
}

void Attempt::tell(std::string reason) {
  agent->platform.record("migration.policy", {{"vm", request.vm.text}, {"reason", reason}});
  note = std::move(reason);
}

void Attempt::warn(const std::string& warning) {
  if (std::ranges::contains(report.warnings, warning)) return;
  report.warnings.push_back(warning);
  tell(warning);
}

Task<void> Attempt::while_in_time(Task<void> step) {
  const Duration timeout = request.policy.timeout;
  if (timeout == Duration(0)) co_return co_await std::move(step);
  const Duration left = timeout - std::min(timeout, agent->platform.now() - started);
  co_await platform::with_deadline(agent->platform, left, "reaching the destination", std::move(step));
}

Task<void> Attempt::until_cancelled(Task<void> step) {
  const auto watch = [this]() -> Task<void> {
    while (!cancelled) co_await changed.wait();
    heed_user();
  };
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(watch());
    co_await std::move(step);
    scope.cancel();
  };
  co_await platform::in_scope(agent->platform, std::move(body));
}

// The journal is written three times while the guest is paused: prepared, committed or asking, owned. A cluster is
// asked once.
Duration Attempt::fixed_cost() const {
  const Duration cluster = agent->config.arbiter ? agent->cluster_takes : Duration(0);
  return 3 * journal_cost + agent->switchover.expected() + cluster;
}

MoveOptions Attempt::options() const {
  return {.movement = movement,
          .copy_disks = request.copy_disks,
          .throttle_max = began_staged || avoids_throttling ? 0 : request.policy.throttle_max,
          .disks = request.disks,
          .agreed = agreed,
          .downtime = time_for_pages(),
          .offline = request.offline,
          .map = request.map,
          .direct = report.direct_obstacle.empty(),
          .dscp = agent->config.session.dscp,
          .staged = staged};
}

Duration Attempt::time_for_pages() const {
  return std::max(request.policy.downtime_max - fixed_cost(), Convergence::time_for_pages_least) / caution;
}

}  // namespace dwcp::migration
