#include "engine/node/rollout/hook_runner.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using HookState = BatchHost::Hook;

// A shutdown may kill the hook just before it stops the agent, and that is no failure.
constexpr Duration shutdown_grace = std::chrono::seconds(5);

bool wants_hooks(const Rollout& rollout) {
  return rollout.is_moving() && rollout.step == Rollout::Step::hook && rollout.reverts() == rollout.batch_reverts;
}

// The host checks this itself, because the coordinator's view may be out of date.
Task<void> require_empty_host(Node& node, Hold hold) {
  co_await node.door().hold(std::move(hold));
  const std::vector<VmId> arriving = node.moving_in();
  const Status status = co_await node.status();
  if (!status.guests_unknown.empty())
    throw Error(ErrorKind::precondition,
                "it was not run, because the guests cannot be listed: " + status.guests_unknown);
  if (arriving.empty() && status.guests.empty()) co_return;
  const VmId& guest = arriving.empty() ? status.guests.front().vm : arriving.front();
  throw Error(ErrorKind::precondition, "it was not run, because guest " + guest.text + " is on the host");
}

}  // namespace

Task<void> HookRunner::poll(Rollout rollout) {
  const BatchHost* self = rollout.in_batch(cluster_.name());
  if (!self) co_return;
  if (self->hook == HookState::waiting && wants_hooks(rollout)) {
    co_await claim();
  } else if (self->hook == HookState::started && self->run == run_) {
    co_await execute(rollout);
  } else if (self->may_reboot() && has_returned(rollout.spec, *self)) {
    const HookState next =
        rollout.spec.check.empty() || rollout.batch_reverts ? HookState::checked : HookState::returned;
    std::function<bool(const Hold&)> is_hook = [](const Hold& hold) { return hold.owner == Hold::by_hook; };
    co_await cluster_.node().door().release(std::move(is_hook));
    co_await move_on(self->hook, next);
  } else if (self->hook == HookState::started) {
    // The machine has not rebooted, and nothing waits for the hook any more.
    co_await fail(self->hook, "the agent restarted before the hook had ended");
  } else if (self->hook == HookState::returned && wants_hooks(rollout)) {
    co_await call(rollout, rollout.spec.check, "rollout-check");
    co_await move_on(self->hook, HookState::checked);
  }
}

bool HookRunner::has_returned(const RolloutSpec& spec, const BatchHost& self) const {
  if (spec.wait_for == RolloutSpec::WaitFor::exit) return self.hook == HookState::exited;
  return spec.wait_for == RolloutSpec::WaitFor::reboot ? self.boot != boot_ : self.run != run_;
}

Task<void> HookRunner::change(HookState from, Change how) {
  RolloutEdit edit = [&](Rollout& rollout) {
    BatchHost* self = rollout.in_batch(cluster_.name());
    if (!rollout.is_active() || !self || self->hook != from) throw Error(Errc::cancelled, "the rollout has moved on");
    how(rollout, *self);
  };
  co_await update_rollout(cluster_.node(), std::move(edit));
}

Task<void> HookRunner::move_on(HookState from, HookState to) {
  return change(from, [to](Rollout&, BatchHost& self) { self.hook = to; });
}

Task<void> HookRunner::fail(HookState from, const std::string& reason) {
  return change(from,
                [why = "the hook failed on " + cluster_.name() + ": " + reason](Rollout& rollout, BatchHost& self) {
                  self.hook = HookState::waiting;
                  if (rollout.reverts() == rollout.batch_reverts) rollout.enter(Rollout::State::paused, why);
                });
}

// The claim is committed before the hook starts, so that an agent that the hook restarts does not run it again.
Task<void> HookRunner::claim() {
  outcome_.reset();
  return change(HookState::waiting, [this](Rollout& rollout, BatchHost& self) {
    if (!wants_hooks(rollout)) throw Error(Errc::cancelled, "the rollout has stopped");
    self.hook = HookState::started;
    self.run = run_;
    self.boot = boot_;
    rollout.hosts[self.host].state = RolloutHost::State::changed;
  });
}

Task<void> HookRunner::execute(const Rollout& rollout) {
  if (!outcome_) {
    const std::string hook = rollout.batch_reverts ? rollout.spec.rollback_hook : rollout.spec.hook;
    const char* const event = rollout.batch_reverts ? "rollback" : "rollout";
    Hold hold{Hold::by_hook, rollout.asked_by, "rollout " + std::to_string(rollout.id)};
    cluster_.node().door().set_hook_running(true);
    try {
      co_await require_empty_host(cluster_.node(), std::move(hold));
      co_await call(rollout, hook, event);
      outcome_ = "";
    } catch (const Error& error) {
      outcome_ = error.detail();
    }
    cluster_.node().door().set_hook_running(false);
  }
  const std::string failure = outcome_.value_or("");
  if (failure.empty()) co_return co_await move_on(HookState::started, HookState::exited);
  co_await platform::sleep_for(cluster_.node().platform(), shutdown_grace);
  co_await fail(HookState::started, failure);
}

Task<void> HookRunner::call(const Rollout& rollout, const std::string& hook, const char* event) {
  const NodeConfig& config = cluster_.node().config();
  if (!config.hooks.contains(hook)) throw Error(Errc::not_found, "'hooks' in its configuration has no '" + hook + "'");
  return config.hooks.at(hook)({{"DWCP_EVENT", event},
                                {"DWCP_HOST", cluster_.name()},
                                {"DWCP_SITE", config.place.site},
                                {"DWCP_ROLLOUT", std::to_string(rollout.id)}},
                               rollout.spec.timeout);
}

}  // namespace dwcp::node
