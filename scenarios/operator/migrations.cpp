#include "scenarios/operator/migrations.hpp"

#include <algorithm>

#include "engine/api/messages/hosts.hpp"
#include "engine/api/messages/plans.hpp"
#include "scenarios/format/edge_hosts.hpp"
#include "scenarios/format/paths.hpp"
#include "scenarios/operator/request_bodies.hpp"

namespace dwcp::scenarios {

void MigrationEvents::play(const MigrateEvent& event, const std::string& via, const Done& done) {
  const auto request = unanswered_.insert(unanswered_.end(), event);
  const auto finished = std::make_shared<bool>(false);
  const auto source_is_ready = [this, request] {
    const std::string source = stage_.experiment.host_of(request->vm);
    return !source.empty() && stage_.world.is_ready(source);
  };
  client_.when(source_is_ready, [this, request, via, finished] {
    const std::string source = stage_.experiment.host_of(request->vm);
    v1::MigrationOrder order{migration_options(*request, stage_.start)};
    order.vm = VmId(stage_.ids.uuid.at(request->vm));
    order.to = request->to;
    // Only a core host can order a guest out of an edge site.
    const std::string site = edge_site(stage_.scenario, source);
    const bool at_source = via.empty() && (site.empty() || site == edge_site(stage_.scenario, request->to));
    const Call call = v1::create_migration().with(order).here(at_source);
    client_.send(at_source ? client_.host_of(via, request->vm) : client_.any_host(via), call, Client::Retry::never,
                 [this, request, finished, source, asked = stage_.world.now()](const Reply& reply) {
                   if (!reply.ok())
                     not_accepted(*request, source, asked,
                                  source == request->to ? "the VM is there already"
                                                        : reply.reason("the agent of " + source + " ended"));
                   unanswered_.erase(request);
                   *finished = true;
                 });
  });
  // A VM that is no longer judged, or that its owner shut down, may never move.
  client_.when(
      [this, finished, vm = event.vm] {
        return !stage_.experiment.owners().must_run(vm) || (*finished && !stage_.tracker.moving().contains(vm));
      },
      done);
}

void MigrationEvents::not_accepted(const MigrateEvent& request, const std::string& from, Duration asked,
                                   const std::string& reason) {
  stage_.experiment.give_up(stage_.experiment.begin_attempt(refused_.emplace_back(request), from, asked), reason);
}

void MigrationEvents::play(const RecallEvent& event, const std::string& via, const Done& done) {
  play(MigrateEvent{event, event.vm, stage_.scenario.vms.at(event.vm).host}, via, done);
}

// Requests::unmet() reports a cancellation that found no migration, or came too late.
void MigrationEvents::play(const CancelEvent& event, const std::string& via, const Done& done) {
  const auto& attempts = stage_.experiment.attempts();
  const auto open =
      std::ranges::find_if(attempts, [&](const Attempt& one) { return !one.over && one.event->vm == event.vm; });
  if (open == attempts.end()) return done();
  const Client::Target target = Client::host(via.empty() ? open->from : via);
  client_.ask(Client::host(open->from), v1::list_migrations().here(), Client::Retry::never,
              [this, target, done, vm = event.vm](const Reply&, const v1::List<node::ClusterMigration>& migrations) {
                for (const node::ClusterMigration& migration : migrations.items)
                  if (migration.uuid == stage_.ids.uuid.at(vm) && migration.state != node::JobState::ended)
                    return client_.send(target, v1::cancel_migration(migration.id), Client::Retry::never,
                                        [done](const Reply&) { done(); });
                done();
              });
}

void MigrationEvents::play(const TuneEvent& event, const std::string& via, const Done& done) {
  v1::Tuning changes;
  changes.post_copy = event.post_copy;
  changes.bandwidth_max = event.bandwidth;
  changes.downtime_max = event.downtime;
  const CallFor tune = [changes](const std::string& id) { return v1::tune_migration(id).with(changes); };
  change("tune", event.vm, tune, via, done);
}

void MigrationEvents::play(const SwitchoverEvent& event, const std::string& via, const Done& done) {
  const v1::SwitchoverRequest request{event.in, timestamp_after(stage_.start, event.at)};
  if (event.vm.empty()) return switch_plans_over(request, via, done);
  const CallFor switch_over = [request](const std::string& id) { return v1::switch_over_migration(id).with(request); };
  change("switchover", event.vm, switch_over, via, done);
}

void MigrationEvents::switch_plans_over(const v1::SwitchoverRequest& request, const std::string& via,
                                        const Done& done) {
  const auto on_plans = [=, this](const Reply&, v1::List<node::Plan> plans) {
    std::erase_if(plans.items, [this](const node::Plan& plan) {
      return !plan.staged || plan.state != node::PlanState::running || !stage_.world.is_ready(plan.host);
    });
    if (plans.items.empty())
      stage_.experiment.requests().refused(stage_.world.now(), "switchover: no staged plan is running");
    const Done one_done = after_all(plans.items.size(), done);
    for (const node::Plan& plan : plans.items)
      client_.require(Client::host(plan.host), v1::switch_over_plan(plan.id).with(request), Client::Retry::transient,
                      one_done);
  };
  client_.ask(client_.any_host(via), v1::list_plans(), Client::Retry::transient, on_plans);
}

void MigrationEvents::change(const std::string& action, const std::string& vm, const CallFor& call_for,
                             const std::string& via, const Done& done) {
  const auto refused = [this, done, vm, action](const std::string& why) {
    stage_.experiment.requests().refused(stage_.world.now(), action + " " + vm + ": " + why);
    done();
  };
  const Client::Target target = client_.host_of(via, vm);
  client_.ask(target, v1::get_guest(stage_.ids.uuid.at(vm)).here(via.empty()), Client::Retry::never,
              [=, this](const Reply&, const node::ClusterGuest& guest) {
                if (guest.migration.empty()) return refused("it has no migration in progress");
                client_.send(target, call_for(guest.migration), Client::Retry::never, [=](const Reply& reply) {
                  if (!reply.ok()) return refused(reply.reason("the agent ended"));
                  done();
                });
              });
}

void MigrationEvents::play(const TryPathEvent& event, const std::string&, const Done& done) {
  if (stage_.world.is_ready(event.from))
    return stage_.world.call(event.from, Call({"", event.to}, Call::Kind::try_path), [done](const Reply&) { done(); });
  stage_.world.record("path.not_tried",
                      {{"peer", event.to}, {"reason", "the agent of " + event.from + " is not running"}});
  done();
}

void MigrationEvents::play(const IndexEvent& event, const std::string& via, const Done& done) {
  follow_index(true, event, via, done);
}

void MigrationEvents::follow_index(bool start, const IndexEvent& event, const std::string& via, const Done& done) {
  v1::ForecastOptions options;
  options.order.to = event.to;
  const auto call = (start ? v1::build_disk_index : v1::get_disk_index)(stage_.ids.uuid.at(event.vm))
                        .where(options)
                        .here(via.empty());
  client_.ask(
      client_.host_of(via, event.vm), call, Client::Retry::never,
      [=, this](const Reply& reply, const v1::DiskIndex& index) {
        if (index.state == lookup::IndexState::building)
          return client_.when(
              [this, due = stage_.world.now() + std::chrono::milliseconds(100)] { return stage_.world.now() >= due; },
              [=, this] { follow_index(false, event, via, done); });
        if (index.state != lookup::IndexState::ready)
          stage_.experiment.requests().refused(
              stage_.world.now(), "index " + event.vm + ": " + (reply.ok() ? index.problem : reply.reason()));
        done();
      });
}

void MigrationEvents::churn(const ChurnEvent& event, const std::string& via, const Done& done, bool has_moved) {
  if (const auto move = draw(event)) {
    has_moved = true;
    ++churning_[&event];
    play(*move, via, [this, &event] { --churning_[&event]; });
  }
  if (const Duration next = stage_.world.now() + event.every; next < event.until)
    return stage_.world.at(next, [this, &event, via, done, has_moved] { churn(event, via, done, has_moved); });
  const auto is_down = [this](const std::string& vm) { return stage_.experiment.host_of(vm).empty(); };
  if (!has_moved && !event.vms.empty() && std::ranges::all_of(event.vms, is_down))
    stage_.experiment.requests().refused(stage_.world.now(), "churn: none of its VMs is running");
  else if (!has_moved)
    stage_.experiment.requests().came_to_nothing("", stage_.world.now(),
                                                 "churn moved no VM: none had another host to go to");
  client_.when([this, &event] { return churning_[&event] == 0; }, done);
}

// A random VM that is not migrating, and a random host with enough memory for it.
std::optional<MigrateEvent> MigrationEvents::draw(const ChurnEvent& event) {
  const Scenario& scenario = stage_.scenario;
  std::map<std::string, std::string> moving = stage_.tracker.moving();
  for (const MigrateEvent& request : unanswered_) moving[request.vm] = request.to;
  std::vector<std::string> vms;
  std::map<std::string, Bytes> used;
  for (const auto& [name, vm] : scenario.vms) {
    const std::string host = stage_.experiment.host_of(name);
    used[host] += vm.memory;
    if (moving.contains(name) && moving[name] != host) used[moving[name]] += vm.memory;
    const bool selected = event.vms.empty() || std::ranges::contains(event.vms, name);
    if (selected && !moving.contains(name) && !host.empty()) vms.push_back(name);
  }
  if (vms.empty()) return std::nullopt;
  MigrateEvent move;
  move.vm = vms[random_.below(vms.size())];
  std::vector<std::string> hosts = reached_from(scenario.topology, stage_.experiment.host_of(move.vm));
  std::erase_if(hosts, [&](const std::string& host) {
    return used[host] + scenario.vms.at(move.vm).memory > scenario.topology.hosts.at(host).memory;
  });
  if (hosts.empty()) return std::nullopt;
  move.to = hosts[random_.below(hosts.size())];
  move.policy = event.policy;
  move.copy_disks = event.copy_disks;
  if (event.post_copy.value > 0) move.post_copy = random_.chance(event.post_copy.value);
  if (!move.post_copy && event.carry.value > 0 && random_.chance(event.carry.value)) move.carry = true;
  return move;
}

void MigrationEvents::conclude() {
  for (const MigrateEvent& request : unanswered_)
    stage_.experiment.never_began(request, stage_.world.now(), never_ready);
}

}  // namespace dwcp::scenarios
