#include "engine/migration/handover/pause_rules.hpp"
#include "engine/migration/source/outgoing.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr unsigned switchovers_max = 3, caution_step = 4, missed_writes_max = 3;
constexpr unsigned edits_max = 5;  // of the guest's definition, which the destination has to check again
constexpr Duration cleanup_timeout = std::chrono::seconds(15);  // longer than the pause between its retries
constexpr Duration cleanup_poll = std::chrono::milliseconds(100);

// A rollback that the hypervisor refused continues in the background. It would resume the guest during a new attempt.
Task<void> wait_for_cleanup(Agent::State& agent, VmId vm) {
  const TimePoint deadline = agent.platform.now() + cleanup_timeout;
  while (agent.deferred.contains(vm)) {
    if (agent.platform.now() >= deadline)
      throw Error(ErrorKind::busy, "the hypervisor still refuses to clean up the previous migration of VM '" + vm.text +
                                       "'; see migration.not_concluded in the agent's log, and try again");
    co_await platform::sleep_for(agent.platform, cleanup_poll);
  }
}

Task<bool> is_running(Agent::State& agent, VmId vm) {
  try {
    const GuestInfo guest = co_await agent.hypervisor.find(vm);
    co_return guest.state == GuestState::running && !agent.deferred.contains(vm);
  } catch (const Error&) {
    co_return false;
  }
}

}  // namespace

// Runs attempts until one succeeds, or fails in a way that another attempt cannot avoid.
Task<Report> move_out(std::shared_ptr<Agent::State> agent, Request request) {
  const VmId vm = request.vm;
  platform::Platform& platform = agent->platform;
  const TimePoint began = platform.now();
  const Duration timeout = request.policy.timeout, within = request.policy.within;
  const auto leave = std::shared_ptr<void>(nullptr, [agent, vm](void*) {
    agent->outgoing.erase(vm);
    agent->tuners.erase(vm);
    agent->resting.erase(vm);
    agent->shares.leave(vm);
    agent->leave_line(vm);
  });
  Report former;
  bool may_compress = true, prefers_pre_copy = false, avoids_throttling = false;
  std::string direct_failure;
  std::vector<std::string> warnings;  // for all further attempts
  for (unsigned caution = 1, edits = 0, missed_writes = 0;;) {
    if (agent->deferred.contains(vm)) co_await wait_for_cleanup(*agent, vm);
    const auto outgoing = std::make_shared<Outgoing>(agent, request, may_compress, caution);
    outgoing->avoid_direct_path(direct_failure);
    if (prefers_pre_copy) outgoing->prefer_pre_copy();
    if (avoids_throttling) outgoing->avoid_throttling();
    for (const std::string& warning : warnings) outgoing->warn(warning);
    agent->outgoing[vm] = [outgoing] { return outgoing->cancel(); };
    agent->tuners[vm] = [outgoing](const Tuning& tuning) { outgoing->tune(tuning); };
    const auto over = std::shared_ptr<void>(nullptr, [outgoing](void*) { outgoing->leave(); });
    Report report = co_await outgoing->run();
    const Retry retry = outgoing->retry();
    request.policy = outgoing->policy();
    report.downtime_limit = request.policy.downtime_max;
    report.total_time = platform.now() - began;
    report.bytes_wire += former.bytes_wire;
    report.bytes_resent += former.bytes_resent;
    report.downtime = std::max(report.downtime, former.downtime);
    report.throttle_percent_max = std::max(report.throttle_percent_max, former.throttle_percent_max);
    report.switchovers_abandoned = former.switchovers_abandoned + (retry == Retry::overrun ? 1 : 0);
    if (report.outcome == Outcome::completed) agent->indexed.erase(vm);
    const auto& staging = request.policy.staging;
    const Duration spent = platform.now() - std::max(began, staging ? staging->switchover_at.value_or(began) : began);
    const bool late = timeout > Duration(0) && spent >= timeout;
    if (retry == Retry::none || late || report.switchovers_abandoned >= switchovers_max) co_return report;
    if (retry == Retry::edited && ++edits > edits_max) co_return report;
    if (retry == Retry::unthrottled && ++missed_writes > missed_writes_max) co_return report;
    if (retry == Retry::post_copy_failed && prefers_pre_copy) co_return report;
    if (retry != Retry::encoded && retry != Retry::uncompressed) {
      const bool resumed = co_await is_running(*agent, vm);
      if (!resumed || outgoing->retry() == Retry::none) co_return report;  // or cancelled meanwhile
    }
    if (retry == Retry::relayed) {
      direct_failure = "it failed (" + report.reason + ")";
    } else if (retry == Retry::throttled) {
      if (report.direct) direct_failure = "the guest needs throttling";
      avoids_throttling = false;
    } else if (retry == Retry::unthrottled) {
      avoids_throttling = true;
      warnings.push_back("the migration was restarted: " + report.reason);
    } else if (retry == Retry::overrun) {
      caution *= caution_step;
      // With this policy the user prefers a long pause to a guest that stays.
      if (request.policy.when_not_converging == WhenNotConverging::stop_guest &&
          report.switchovers_abandoned + 1 == switchovers_max)
        request.policy.overrun_factor = 0;
      request.policy.post_copy_on_demand =
          request.policy.post_copy_on_demand && request.policy.downtime_cap == Duration(0);
      agent->shares.leave(vm);
      agent->leave_line(vm);
    } else if (retry == Retry::encoded || retry == Retry::uncompressed) {
      may_compress = false;
      if (retry == Retry::uncompressed) warnings.push_back("QEMU's own compression is off: " + report.reason);
    } else if (retry == Retry::pass_through) {
      request.movement = Movement::carried;
      warnings.push_back(unencoded_warning(report.reason));
    } else if (retry == Retry::post_copy_failed) {
      // The destination's QEMU fails if no page is dirty at the switch: postcopy_ram_prepare_discard() then resets the
      // state that CMD_POSTCOPY_RUN expects. Pre-copy completes for such a guest.
      prefers_pre_copy = true;
      warnings.push_back("the switch to post-copy failed, and the migration was restarted: " + report.reason);
    }
    platform.record("migration.begins_anew", {{"vm", vm.text}, {"reason", report.reason}});
    if (timeout > Duration(0)) request.policy.timeout = timeout - spent;
    if (within > Duration(0)) request.policy.within = std::max(within - spent, Duration(1));
    if (retry == Retry::encoded) request.encoding = Encoding::engine;
    former = std::move(report);
  }
}

}  // namespace dwcp::migration
