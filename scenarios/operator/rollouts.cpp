#include "scenarios/operator/rollouts.hpp"

#include "scenarios/operator/request_bodies.hpp"

namespace dwcp::scenarios {

void RolloutEvents::play(const RolloutEvent& event, const std::string& via, const Done& done) {
  Json body{{"hook", install_hook},
            {"at_once", event.hosts_at_once},
            {"window", event.window},
            {"allow_degraded", event.allow_degraded},
            {"migration", migration_options(event)}};
  std::string stages;
  for (const unsigned percentage : event.stages) stages += (stages.empty() ? "" : ",") + std::to_string(percentage);
  if (!stages.empty()) body["stages"] = stages;
  if (event.rollback) body["rollback_hook"] = remove_hook;
  if (event.release.breaks == ReleaseDefect::check) body["check"] = check_hook;
  if (!event.hosts.empty()) body["hosts"] = event.hosts;
  if (event.soak) body["soak_s"] = to_seconds(*event.soak);
  if (event.timeout) body["timeout_s"] = to_seconds(*event.timeout);
  if (event.max_slowdown_percent) body["max_slowdown_percent"] = *event.max_slowdown_percent;
  if (!event.trial_vm.empty()) body["trial_guest"] = stage_.ids.uuid.at(event.trial_vm);
  started_ = stage_.world.now();
  request("/v1/rollout", body, via, done);
}

void RolloutEvents::play(const RolloutActionEvent& event, const std::string& via, const Done& done) {
  Json body{{"action", config::Choices<RolloutAction>::names.at(static_cast<std::size_t>(event.action))}};
  if (!event.skip.empty()) body["skip"] = event.skip;
  request("/v1/rollout/actions", body, via, done);
}

void RolloutEvents::request(const std::string& target, const Json& body, const std::string& via, const Done& done) {
  client_.send(client_.any_host(via), {"POST", target, body.dump()}, Client::Retry::transient,
               [this, target, done](const Reply& reply) {
                 if (reply.ok()) return follow(reply.body, client_.any_host(), done);
                 stage_.experiment.requests().refused(stage_.world.now(),
                                                      "POST " + target + " failed: " + reply.reason());
                 done();
               });
}

void RolloutEvents::follow(const Json& rollout, const Client::Target& hosts, const Done& done) {
  const std::string state = rollout["state"];
  const bool completed = state == "completed" || state == "finalized";
  unfinished_ = completed ? ""
                          : "the rollout is " + state + ": " +
                                rollout.value(state == "rolled_back" ? "rollback_cause" : "reason", "");
  auto& metrics = stage_.experiment.requests().metrics();
  for (const char* counted_by_world : {"rollout.hosts_rebooted", "rollout.hosts_upgraded"})
    metrics.try_emplace(counted_by_world, 0);
  metrics["rollout.completed"] = completed;
  metrics["rollout.rolled_back"] = state == "rolled_back";
  metrics["rollout.paused"] = state == "paused";
  metrics["rollout.stage"] = rollout["stage"];
  metrics["rollout.duration_s"] = to_seconds(stage_.world.now() - started_);
  if (state != "running" && state != "rolling_back") return done();
  hosts();  // a different host each time, because one may be cut off
  stage_.world.at(stage_.world.now() + std::chrono::seconds(1), [this, rollout, hosts, done] {
    client_.send(hosts, {"GET", "/v1/rollout"}, Client::Retry::never, [this, rollout, hosts, done](const Reply& reply) {
      follow(reply.ok() ? reply.body : rollout, hosts, done);
    });
  });
}

void RolloutEvents::conclude() {
  const auto is_about_rollouts = [](const Expectation& one) { return one.threshold.metric.starts_with("rollout."); };
  if (!unfinished_.empty() && std::ranges::none_of(stage_.scenario.expect, is_about_rollouts))
    stage_.experiment.requests().refused(stage_.world.now(), unfinished_);
}

}  // namespace dwcp::scenarios
