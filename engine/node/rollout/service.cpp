#include "engine/node/rollout/service.hpp"

#include "engine/node/registry/registry.hpp"
#include "engine/node/rollout/hook_runner.hpp"
#include "engine/node/rollout/steps.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration idle_poll = std::chrono::seconds(1), retry_delay = std::chrono::seconds(5);
// The coordinator writes at least this often. Another agent takes over when it has seen no write for much longer.
constexpr Duration renewal_interval = std::chrono::seconds(10), takeover_after = std::chrono::seconds(30);
constexpr unsigned step_attempts = 6;

class RolloutService {
 public:
  RolloutService(Cluster& cluster, Plans& plans, Doctor doctor, const std::string& boot_id)
      : cluster_(cluster), node_(cluster.node()), plans_(plans), doctor_(std::move(doctor)), hooks_(cluster, boot_id) {}

  Task<void> run(platform::Scope& scope) {
    while (rollout_revision(node_) == Version(0)) co_await platform::sleep_for(node_.platform(), idle_poll);
    for (const auto duty : {&RolloutService::run_hooks, &RolloutService::coordinate, &RolloutService::keep_coordinator})
      scope.spawn(repeat(duty));
  }

 private:
  Task<void> repeat(Task<void> (RolloutService::*duty)()) {
    for (;;) {
      Duration delay = idle_poll;
      try {
        observe();
        if (rollout_.is_active() && can_act()) co_await (this->*duty)();
        if (rollout_.is_moving() && (rollout_.coordinator == cluster_.name() || rollout_.in_batch(cluster_.name())))
          delay = StepContext::poll_interval;
      } catch (const boost::system::system_error& error) {
        if (error.code() == asio::error::operation_aborted) throw;
        if (error.code() != Errc::cancelled) {
          node_.platform().record("rollout.step_failed", {{"reason", error.what()}});
          delay = retry_delay;
        }
      }
      co_await platform::sleep_for(node_.platform(), delay);
    }
  }

  bool can_act() { return node_.ready() && node_.registry().arbiter().can_decide(); }

  void observe() {
    const Version revision = rollout_revision(node_);
    if (revision != revision_ || !can_act()) written_at_ = node_.platform().now();
    if (revision != revision_) rollout_ = stored_rollout(node_);
    revision_ = revision;
  }

  Task<void> run_hooks() { return hooks_.poll(rollout_); }

  Task<void> keep_coordinator() {
    const bool is_ours = rollout_.coordinator == cluster_.name();
    if (!rollout_.is_moving() || node_.platform().now() - written_at_ < (is_ours ? renewal_interval : takeover_after))
      co_return;
    RolloutEdit claim = [this, seen = revision_](Rollout& rollout) {
      if (rollout_revision(node_) != seen) throw Error(Errc::cancelled, "the rollout has a coordinator");
      if (std::exchange(rollout.coordinator, cluster_.name()) != cluster_.name()) ++rollout.term;
    };
    co_await update_rollout(node_, std::move(claim));
  }

  Task<void> coordinate() {
    for (unsigned failures = 0; rollout_.is_moving() && rollout_.coordinator == cluster_.name(); observe()) {
      StepContext context{cluster_, plans_, doctor_, rollout_};
      co_await node_.registry().refresh();
      context.reload();
      std::string failure;
      try {
        co_await run_rollout_step(context);
        failures = 0;
        continue;
      } catch (const Error& error) {
        failure = error.detail();
      }
      if (++failures == step_attempts) co_return co_await context.pause(failure);
      co_await context.note("retrying: " + failure);
      co_await context.sleep(retry_delay * failures);
    }
  }

  Cluster& cluster_;
  Node& node_;
  Plans& plans_;
  Doctor doctor_;
  HookRunner hooks_;
  Rollout rollout_;
  Version revision_{0};
  TimePoint written_at_;
};

}  // namespace

Task<void> serve_rollouts(Cluster& cluster, Plans& plans, Doctor doctor, std::string boot_id) {
  RolloutService service(cluster, plans, std::move(doctor), boot_id);
  std::function<Task<void>(platform::Scope&)> body = [&service](platform::Scope& scope) { return service.run(scope); };
  co_await platform::in_scope(cluster.node().platform(), std::move(body));
}

}  // namespace dwcp::node
