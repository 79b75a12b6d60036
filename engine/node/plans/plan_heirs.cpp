// Plans outlive their agents: the registry has what was wanted and who is at it (plan_book.hpp). When that agent dies
// another one writes itself there, plans anew from where guests are, follows those that are on their way, and moves the
// rest. Before each move an agent looks whether the plan is still its own, and asks the host that it plans to empty: a
// guest that has left there is not moved again.
#include <algorithm>

#include "engine/node/plans/plan_holds.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/staging/staged_jobs.hpp"

namespace dwcp::node {
namespace {

constexpr Duration look_at_kept_every = std::chrono::seconds(2);

// The id under which the registry has it.
const std::string& kept_id(const Plan& plan) { return plan.instead_of.empty() ? plan.id : plan.instead_of; }

// Each heir has its time to begin.
std::pair<std::string, std::string> at_work(const KeptPlan& plan) { return {plan.id, plan.host}; }

// Watching a plan polls all hosts. In a large cluster only the first few live hosts do that, and only now and then
// while gossip hears from the plan's host.
bool must_watch(const Neighbours& neighbours, const std::vector<std::string>& names, const std::string& self,
                const KeptPlan& plan, bool is_due) {
  constexpr std::size_t small_cluster_max = 16;
  constexpr std::ptrdiff_t watchers = 4;

  if (plan.host == self || names.size() < small_cluster_max) return true;
  const auto is_alive = [&](const std::string& host) {
    const auto member = neighbours.member(host);
    return member && member->state == ass::State::alive;
  };
  return (is_due || !is_alive(plan.host)) &&
         std::count_if(names.begin(), std::ranges::lower_bound(names, self), is_alive) < watchers;
}

}  // namespace

KeptPlan Plans::record_of(const Plan& plan) const {
  return {kept_id(plan), plan.host,     wishes_.at(plan.id), plan.by,
          plan.asked_by, plan.asked_at, plan.staged,         plan.switchover_at};
}

// One guest's way is its host's own matter, and goes on without a plan.
bool Plans::can_keep(const Plan& plan) const {
  // Explicit moves cannot be planned again, and long lists of names may not fit into the registry.
  const PlanWish& wish = wishes_.at(plan.id);
  if (wish.what == PlanWish::What::moves) return false;
  if (wish.options != PlanOptions() && !write(record_of(plan))) return false;
  return plan.kind != PlanKind::place && node_.has_registry() && node_.registry().status().part != acp::Part::none;
}

Task<void> Plans::keep(PlanPtr plan) {
  Registry& registry = node_.registry();
  // Whoever sees the record looks for a plan like that.
  change(plan->id, [](Plan& its) { its.outlives = true; });
  const KeptPlan kept = record_of(*plan);
  // Plans that start together compete for the same free slot; one wins each round.
  for (unsigned round = 1;; ++round) {
    co_await registry.refresh();
    book_.read(registry.known());
    acp::Order write = book_.keep(kept).value();
    try {
      co_await registry.order(std::move(write));
      co_return;
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict || round > PlanBook::plans_max) throw;
    }
  }
}

std::vector<KeptPlan> Plans::kept() {
  if (!node_.has_registry()) return {};
  book_.read(node_.registry().known());
  return book_.plans();
}

bool Plans::is_ours(const Plan& plan) {
  if (!plan.outlives) return true;
  // Who is cut off begins nothing, and plans anew when it is back, unless another one has by then.
  if (!node_.registry().arbiter().can_decide()) return false;
  book_.read(node_.registry().known());
  const KeptPlan* const kept = book_.find(kept_id(plan));
  return kept && kept->host == cluster_.name();
}

void Plans::leave_to_heir(const std::string& id) {
  change(id, [](Plan& its) {
    its.state = PlanState::ended;
    its.outlives = false;
    for (PlannedMove& move : its.moves)
      if (move.state == MoveState::planned) {
        move.state = MoveState::cancelled;
        move.reason = "the agent that resumes the plan will replan it";
      }
  });
  changed_.notify_all();
}

Task<void> Plans::watch_kept() {
  constexpr unsigned rounds_per_routine_check = 15;
  std::vector<std::string> names;
  for (unsigned round = 0;; ++round) {
    co_await changed_.wait_until(node_.platform().now() + look_at_kept_every);
    const std::vector<KeptPlan> plans = kept();
    std::erase_if(silent_, [&](const auto& entry) {
      return std::ranges::none_of(plans, [&](const KeptPlan& plan) { return at_work(plan) == entry.first; });
    });
    if (plans.empty() || !node_.ready() || !node_.registry().arbiter().can_decide()) continue;
    if (!node_.staged().is_loaded()) continue;  // a resumed plan adopts the staged migrations that it finds
    const bool is_due = !silent_.empty() || round % rounds_per_routine_check == 0;
    if (is_due || names.empty()) names = node_.neighbours().names();
    if (std::ranges::none_of(plans, [&](const KeptPlan& plan) {
          return must_watch(node_.neighbours(), names, cluster_.name(), plan, is_due);
        })) {
      silent_.clear();
      continue;
    }
    const ClusterStatePtr state = co_await cluster_.whole();
    for (const KeptPlan& plan : plans) {
      try {
        co_await look_after(plan, state);
      } catch (const Error& error) {
        node_.platform().record("plans.not_looked_after", {{"plan", plan.id}, {"reason", error.what()}});
      }
    }
  }
}

Task<void> Plans::look_after(KeptPlan plan, ClusterStatePtr state) {
  const auto own = std::ranges::find_if(
      plans_, [&](const auto& entry) { return entry.second->outlives && kept_id(*entry.second) == plan.id; });
  if (plan.host == cluster_.name() && own != plans_.end()) {
    if (own->second->state != PlanState::running) co_await drop(plan.id);
  } else if (plan.host == cluster_.name() || is_orphan(plan, *state)) {
    co_await go_on(std::move(plan));
  }
}

bool Plans::is_orphan(const KeptPlan& plan, const ClusterState& state) {
  // Nobody else can move that host's guests, unless it is gone for good: then the plan is over.
  const bool is_its_own = plan.wish.what == PlanWish::What::host && plan.wish.name == plan.host;
  if (is_its_own && !node_.registry().known().is_dead(NodeId(plan.host))) return false;
  const auto host = std::ranges::find(*state.hosts, plan.host, &ClusterHost::name);
  const bool answers = host != state.hosts->end() && host->presence == Presence::alive;
  const bool is_at_work = answers && std::ranges::any_of(*state.plans, [&](const Plan& its) {
                            return its.host == plan.host && its.state == PlanState::running && kept_id(its) == plan.id;
                          });
  const TimePoint now = node_.platform().now();
  if (is_at_work) silent_.erase(at_work(plan));
  return !is_at_work && now - silent_.try_emplace(at_work(plan), now).first->second >= heirs_wait;
}

Task<void> Plans::go_on(KeptPlan plan) {
  const std::string before = plan.host;
  if (before != cluster_.name()) {
    plan.host = cluster_.name();
    acp::Order write = book_.keep(plan).value();
    co_await node_.registry().order(std::move(write));  // refused when another one was sooner
  }
  const std::shared_ptr<Plan> made = co_await plan_now(plan.wish, true);
  made->asked_by = plan.asked_by;
  made->asked_at = plan.asked_at;
  made->by = plan.by;
  made->switchover_at = plan.switchover_at;
  made->instead_of = plan.id;
  made->outlives = true;
  co_await foretell(made, plan.wish.options);
  const std::vector<std::string> silent = co_await close_hosts(cluster_, made);
  leave_out(*made, silent);
  made->state = PlanState::running;
  made->began_at = to_text(cluster_.time_of_day());
  const PlanPtr added = add(std::move(*made));
  wishes_[added->id] = plan.wish;
  start_countdown(*added);
  busy_.insert(added->id);
  node_.platform().record("plans.goes_on", {{"plan", plan.id}, {"of", before}, {"as", added->id}});
  begun_.push_back(added->id);
  changed_.notify_all();
}

Task<void> Plans::drop(std::string kept) {
  Registry& registry = node_.registry();
  book_.read(registry.known());
  std::optional<acp::Set> empty = book_.drop(kept);
  if (!empty) co_return;
  acp::Order write = std::move(*empty);
  co_await registry.order(std::move(write));
}

}  // namespace dwcp::node
