#include "scenarios/operator/rollouts.hpp"

#include "scenarios/operator/request_bodies.hpp"

namespace dwcp::scenarios {

void RolloutEvents::play(const RolloutEvent& event, const std::string& via, const Done& done) {
  v1::RolloutRequest wanted{.hook = install_hook,
                            .hosts = event.hosts,
                            .at_once = event.hosts_at_once,
                            .soak = event.soak,
                            .timeout = event.timeout,
                            .window = event.window,
                            .max_slowdown_percent = event.max_slowdown_percent,
                            .allow_degraded = event.allow_degraded,
                            .migration = migration_options(event, stage_.start)};
  for (const unsigned percentage : event.stages)
    wanted.stages = (wanted.stages ? *wanted.stages + "," : "") + std::to_string(percentage);
  if (event.rollback) wanted.rollback_hook = remove_hook;
  if (event.release.breaks == ReleaseDefect::check) wanted.check = check_hook;
  if (!event.trial_vm.empty()) wanted.trial_guest = stage_.ids.uuid.at(event.trial_vm);
  started_ = stage_.world.now();
  request(v1::create_rollout().with(wanted), via, done);
}

void RolloutEvents::play(const RolloutActionEvent& event, const std::string& via, const Done& done) {
  const std::string_view name = config::Choices<RolloutAction>::names.at(static_cast<std::size_t>(event.action));
  request(v1::control_rollout().with({fields::enum_named<v1::RolloutCommand>(name).value(), event.skip}), via, done);
}

void RolloutEvents::request(const Call& call, const std::string& via, const Done& done) {
  client_.send(client_.any_host(via), call, Client::Retry::transient, [this, call, done](const Reply& reply) {
    if (reply.ok()) return follow(reply.message<v1::Rollout>(), client_.any_host(), done);
    stage_.experiment.requests().refused(stage_.world.now(), "POST " + call.target + " failed: " + reply.reason());
    done();
  });
}

void RolloutEvents::follow(const v1::Rollout& rollout, const Client::Target& hosts, const Done& done) {
  using State = node::Rollout::State;
  const bool rolled_back = rollout.state == State::rolled_back;
  unfinished_ = rollout.is_done() ? ""
                                  : "the rollout is " + fields::word(rollout.state) + ": " +
                                        (rolled_back ? rollout.rollback_cause : rollout.reason);
  auto& metrics = stage_.experiment.requests().metrics();
  for (const char* counted_by_world : {"rollout.hosts_rebooted", "rollout.hosts_upgraded"})
    metrics.try_emplace(counted_by_world, 0);
  metrics["rollout.completed"] = rollout.is_done();
  metrics["rollout.rolled_back"] = rolled_back;
  metrics["rollout.paused"] = rollout.state == State::paused;
  metrics["rollout.stage"] = rollout.stage;
  metrics["rollout.duration_s"] = to_seconds(stage_.world.now() - started_);
  if (!rollout.is_moving()) return done();
  hosts();  // a different host each time, because one may be cut off
  stage_.world.at(stage_.world.now() + std::chrono::seconds(1), [this, rollout, hosts, done] {
    client_.ask(hosts, v1::get_rollout(), Client::Retry::never,
                [this, rollout, hosts, done](const Reply& reply, const v1::Rollout& now) {
                  follow(reply.ok() ? now : rollout, hosts, done);
                });
  });
}

void RolloutEvents::conclude() {
  const auto is_about_rollouts = [](const Expectation& one) { return one.threshold.metric.starts_with("rollout."); };
  if (!unfinished_.empty() && std::ranges::none_of(stage_.scenario.expect, is_about_rollouts))
    stage_.experiment.requests().refused(stage_.world.now(), unfinished_);
}

}  // namespace dwcp::scenarios
