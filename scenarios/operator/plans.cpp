#include "scenarios/operator/plans.hpp"

#include <algorithm>

#include "engine/api/messages/hosts.hpp"
#include "scenarios/format/edge_hosts.hpp"
#include "scenarios/operator/request_bodies.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration plan_poll_min = std::chrono::milliseconds(250), plan_poll_max = std::chrono::seconds(5);
constexpr Duration plan_poll_per_move = std::chrono::milliseconds(5);  // every answer lists all moves
constexpr Duration takeover_timeout = std::chrono::seconds(45);        // for another agent to resume a plan
constexpr unsigned submissions_max = 16;

// An agent that loses the quorum ends its plan, and cancels the moves that have not started.
bool was_handed_off(const node::Plan& plan) {
  return std::ranges::any_of(
      plan.moves, [](const node::PlannedMove& move) { return move.state == node::MoveState::cancelled && !move.took; });
}

// The pool that this host's VMs stay in; empty: none.
std::string pool_to_keep(const Topology& topology, const EvacuateEvent& event, const std::string& host) {
  const std::string& pool = topology.hosts.at(host).pool;
  if (pool.empty() || !event.to.empty()) return {};
  const auto remains = [&](const auto& other) {
    return other.second.pool == pool && !std::ranges::binary_search(event.emptied, other.first);
  };
  return std::ranges::any_of(topology.hosts, remains) ? pool : "";
}

}  // namespace

void PlanEvents::play(const EvacuateEvent& event, const std::string& via, const Done& done) {
  // An agent can plan only for hosts that are on the same networks as itself.
  std::map<std::pair<std::set<std::size_t>, std::string>, std::vector<std::string>> groups;
  for (const std::string& host : event.emptied)
    groups[{reachability_.networks(host), pool_to_keep(stage_.scenario.topology, event, host)}].push_back(host);
  ++evacuations_;
  const Done group_done = after_all(groups.size(), [this, &event, done] {
    --evacuations_;
    if (*event.stay_closed) return done();
    client_.when([this] { return evacuations_ == 0; },
                 [this, &event, done] {
                   const Done released = after_all(event.emptied.size(), done);
                   for (const std::string& host : event.emptied) {
                     const bool awaited = stage_.world.is_ready(host);
                     client_.require(Client::host(host), v1::release_host(host), Client::Retry::transient,
                                     awaited ? released : Done([] {}));
                     if (!awaited) released();
                   }
                 });
  });
  for (const auto& [networks, hosts] : groups) evacuate(event, hosts, via, group_done);
}

void PlanEvents::evacuate(const EvacuateEvent& event, const std::vector<std::string>& hosts, const std::string& via,
                          const Done& done) {
  const auto first_ready = [this, candidates = via.empty() ? hosts : std::vector{via}] {
    const auto ready =
        std::ranges::find_if(candidates, [this](const std::string& host) { return stage_.world.is_ready(host); });
    return ready == candidates.end() ? std::string() : *ready;
  };
  const auto run = std::make_shared<Run>(Run{{}, first_ready, event.by, done});
  if (std::ranges::any_of(hosts, [this](const std::string& host) { return is_edge_host(stage_.scenario, host); }))
    run->target = client_.any_host(via);
  const auto moving = stage_.tracker.moving();
  for (const auto& [vm, ignored] : stage_.scenario.vms)
    if (const std::string host = stage_.experiment.host_of(vm);
        std::ranges::binary_search(hosts, host) && !moving.contains(vm))
      expect_to_leave(*run, vm, host);

  v1::PlanOrder& request = run->request;
  if (hosts.size() == 1)
    request.evacuate = hosts.front();
  else
    request.evacuate_hosts = hosts;
  (event.host.empty() ? request.at_once : request.at_once_per_host) = event.at_once;
  request.minimize_cost = event.minimize_cost;
  request.migration = migration_options(event, stage_.start);
  request.first = by_priority(run->leaving);
  const std::string pool = pool_to_keep(stage_.scenario.topology, event, hosts.front());
  if (!event.to.empty() || hosts != event.emptied || !pool.empty()) {
    request.to.push_back(hosts.front());  // keeps the list valid if no destination is left
    for (const auto& [host, other] : stage_.scenario.topology.hosts) {
      if (!pool.empty() && !other.pool.empty() && other.pool != pool) continue;
      const bool allowed =
          event.to.empty() ? !is_edge_host(stage_.scenario, host) : std::ranges::contains(event.to, host);
      if (allowed && !std::ranges::binary_search(event.emptied, host) && reachability_.connected(hosts.front(), host))
        request.to.push_back(host);
    }
  }
  submit(run);
}

void PlanEvents::play(const RebalanceEvent& event, const std::string& via, const Done& done) {
  v1::PlanOrder request{.rebalance = true,
                        .consolidate = event.consolidate,
                        .minimize_cost = event.minimize_cost,
                        .at_once = event.at_once,
                        .migration = migration_options(event, stage_.start)};
  submit(std::make_shared<Run>(Run{std::move(request), client_.any_host(via), {}, done}));
}

void PlanEvents::play(const PlanEvent& event, const std::string& via, const Done& done) {
  const auto run = std::make_shared<Run>(Run{{}, {}, event.by, done});
  std::vector<node::PlanOptions::Move>& moves = run->request.moves.emplace();
  std::set<std::string> involved;
  for (const PlanEvent::Move& move : event.moves) {
    const std::string host = stage_.experiment.host_of(move.vm);
    if (host.empty()) continue;
    if (host != move.to) expect_to_leave(*run, move.vm, host);
    involved.insert({host, move.to});
    moves.push_back({stage_.ids.uuid.at(move.vm), move.to, move.wave});
  }
  if (involved.empty()) return done();
  const auto reached = [&](const std::string& host) {
    return std::ranges::count_if(involved,
                                 [&](const std::string& other) { return reachability_.connected(host, other); });
  };
  run->target = Client::host(via.empty() ? *std::ranges::max_element(involved, {}, reached) : via);
  if (is_edge_host(stage_.scenario, run->target())) run->target = client_.any_host(via);
  run->request.at_once_per_host = event.at_once;
  run->request.migration = migration_options(event, stage_.start);
  submit(run);
}

void PlanEvents::expect_to_leave(Run& run, const std::string& vm, const std::string& host) {
  if (run.leaving.insert(vm).second) stage_.experiment.requests().to_leave({vm, host, stage_.world.now(), run.by, ""});
}

// The UUIDs of the VMs that have a priority, for `first`.
std::vector<std::string> PlanEvents::by_priority(const std::set<std::string>& vms) const {
  std::multimap<std::pair<unsigned, Bytes>, std::string, std::greater<>> ranked;
  for (const std::string& name : vms)
    if (const Vm& vm = stage_.scenario.vms.at(name); vm.priority > 0)
      ranked.emplace(std::pair(vm.priority, vm.memory), name);
  std::vector<std::string> uuids;
  uuids.reserve(ranked.size());
  for (const auto& [rank, name] : ranked) uuids.push_back(stage_.ids.uuid.at(name));
  return uuids;
}

void PlanEvents::submit(const RunPtr& run) {
  const auto give_up = [this, run](const std::string& reason) {
    if (run->leaving.empty()) stage_.experiment.requests().refused(stage_.world.now(), "the plan failed: " + reason);
    for (const std::string& vm : run->leaving) left_behind(vm, reason);
    run->done();
  };
  if (++run->submissions > submissions_max)
    return give_up("it was interrupted " + std::to_string(submissions_max) + " times");
  v1::PlanOrder request = run->request;
  if (run->by && *run->by > stage_.world.now())
    request.within = std::min<Duration>(*run->by - stage_.world.now(), std::chrono::weeks(1));
  client_.ask(run->target, v1::create_plan().with(request), Client::Retry::transient,
              [this, run, give_up](const Reply& planned, const node::Plan& plan) {
                if (!planned.ok()) return give_up(planned.reason());
                run->id = plan.id;
                run->host = plan.host;
                if (run->submissions == 1 && run->request.rebalance)
                  for (const node::PlannedMove& move : plan.moves)
                    stage_.experiment.requests().to_rebalance(stage_.ids.vm.at(move.uuid));
                const Call call = v1::run_plan(run->id);
                client_.send(Client::host(run->host), call, Client::Retry::never,
                             [this, run, give_up](const Reply& started) {
                               if (!started.ok() && !started.is_transient() && started.status != 404)
                                 return give_up(started.reason());
                               run->last_seen = stage_.world.now();
                               follow(run);
                             });
              });
}

void PlanEvents::follow(const RunPtr& run) {
  const Duration plan_poll = std::clamp(plan_poll_per_move * std::ssize(run->leaving), plan_poll_min, plan_poll_max);
  stage_.world.at(stage_.world.now() + plan_poll, [this, run, plan_poll] {
    // Only in a cluster can another agent have the plan.
    const bool missing = stage_.world.now() - run->last_seen > 4 * plan_poll || !stage_.world.is_ready(run->host);
    const bool search = missing && stage_.scenario.cluster;
    client_.ask(search ? client_.any_host() : Client::host(run->host), v1::list_plans().here(!search),
                Client::Retry::never,
                [this, run](const Reply&, const v1::List<node::Plan>& plans) { on_plans(run, plans.items); });
  });
}

void PlanEvents::on_plans(const RunPtr& run, const std::vector<node::Plan>& plans) {
  for (const node::Plan& plan : plans) {
    if (plan.id != run->id && plan.instead_of != run->id) continue;
    if (plan.state == node::PlanState::planned || was_handed_off(plan) || !stage_.world.is_ready(plan.host)) continue;
    run->host = plan.host;
    run->last_seen = stage_.world.now();
    if (plan.state == node::PlanState::running) return follow(run);
    const auto moving = stage_.tracker.moving();
    for (const node::StayingGuest& guest : plan.stay) {
      const std::string& vm = stage_.ids.vm.at(guest.uuid);
      if (moving.contains(vm) || guest.host != stage_.experiment.host_of(vm)) continue;
      expect_to_leave(*run, vm, guest.host);
      left_behind(vm, guest.reason);
    }
    for (const node::PlannedMove& move : plan.moves)
      if (move.state == node::MoveState::failed) left_behind(stage_.ids.vm.at(move.uuid), move.reason);
    return run->done();
  }
  if (stage_.scenario.cluster && stage_.world.now() - run->last_seen < takeover_timeout)
    follow(run);
  else
    submit(run);  // the plan ended with its agent: the operator repeats the command
}

void PlanEvents::left_behind(const std::string& vm, const std::string& reason) {
  stage_.world.record("scenario.left_behind",
                      {{"vm", vm}, {"host", stage_.experiment.host_of(vm)}, {"reason", reason}});
  stage_.experiment.requests().cannot_leave(vm, reason);
}

}  // namespace dwcp::scenarios
