// Failovers and drills, of one guest or of a site. Each guest's runs on the host of its replica.
#include <algorithm>

#include "engine/api/replication_handlers.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/replication/failover_jobs.hpp"

namespace dwcp::api {
namespace {

// Whether the request means a point from before the guest's last failover, and not one of its new replica.
bool means_kept_point(const node::ClusterReplication& state, const node::FailoverRequest& request) {
  if (!request.selects_point() || !state.kept.until) return false;
  const auto is_named = [&](const node::ClusterPoint& point) {
    return request.sequence ? point.sequence == *request.sequence : point.time == *request.point;
  };
  const bool is_kept = std::ranges::any_of(state.kept.points, is_named);
  if (is_kept && std::ranges::any_of(state.replica.points, is_named))
    throw Error(Errc::bad_value, "both '" + state.from + "' and '" + state.to +
                                     "' have that recovery point; choose it by its time, or commit the last failover");
  if (is_kept || request.sequence) return is_kept;
  const auto is_older = [&](const node::ClusterPoint& point) { return point.time <= *request.point; };
  return *request.point <= *state.kept.until - state.settings.keep &&
         std::ranges::none_of(state.replica.points, is_older);
}

// Of a request for failovers or drills.
template <class TypedCall>
class Recovery {
  using Result = typename TypedCall::Operation::Reply;
  using Entry = typename decltype(Result::guests)::value_type;
  static constexpr bool is_drill = std::is_same_v<Result, v1::Drills>;

 public:
  Recovery(Service& service, const TypedCall& call)
      : service_(service), call_(call), node_(service.cluster.node()), body_(call.body) {
    if (body_.guest.has_value() == body_.site.has_value())
      throw Error(Errc::bad_value, "the request needs exactly one of 'guest' and 'site'");
    if (body_.sequence && (body_.point || body_.site))
      throw Error(Errc::bad_value, "'sequence' names one guest's point, so it excludes 'point' and 'site'");
    if constexpr (!is_drill)
      failover_ = {body_.point,         body_.confirm_lost, body_.sequence,
                   body_.accept_damage, body_.no_undo,      body_.power_off};
    if (failover_.power_off && (!body_.guest || !failover_.selects_point()))
      throw Error(Errc::bad_value, "'power_off' is for the undo of one guest's failover; name the guest and a point");
    if (failover_.confirm_lost && !may(call.caller, security::Role::admin))
      throw Error(Errc::untrusted, "confirming that a host is lost needs the role admin");
  }

  Task<Response> run() {
    if (!call_.here) co_await refresh_policies(service_);
    if (body_.site) {
      co_await recover_site();
    } else {
      node::ReplicationPolicy policy = policy_named(service_, *body_.guest);
      co_await find_points(policy);
      co_await check_confirmation(policy);
      if (!is_here(service_, call_, policy.replica.text))
        co_return co_await pass_on_with(service_, call_, policy.replica.text, body_for(policy));
      add_entry(policy);
      co_await recover_here(policy, entries_.back());
    }
    co_return call_.reply({entries_});
  }

 private:
  static constexpr std::size_t at_once = 32;

  void add_entry(const node::ReplicationPolicy& policy) {
    entries_.push_back({policy.vm.text, policy.guest, policy.primary.text, policy.replica.text});
  }

  std::string body_for(const node::ReplicationPolicy& policy) const {
    auto body = body_;
    body.site.reset();
    body.guest = policy.guest;
    return fields::encode(body);
  }

  // Sets `policy.replica` to the host that has the wanted point.
  Task<void> find_points(node::ReplicationPolicy& policy) {
    if (is_drill) co_return;
    const bool may_replace = failover_.selects_point() && body_.guest;
    if (call_.here) policy.replica = NodeId(service_.cluster.name());
    if (call_.here || (policy.seeded && !may_replace)) co_return;
    const node::ClusterReplication state =
        co_await current_replication(service_, policy.guest, policy.vm.text, !failover_.confirm_lost);
    if (may_replace && means_kept_point(state, failover_))
      policy.replica = policy.primary;
    else if (!policy.seeded && state.replica.point_count == 0 && !state.previous_replica.empty())
      policy.replica = NodeId(state.previous_replica);
  }

  Task<void> check_confirmation(const node::ReplicationPolicy& policy) {
    const bool was_checked = call_.here && call_.caller.role == security::Role::host;
    const bool is_undo = policy.replica == policy.primary;  // which involves no other host
    if (!failover_.confirm_lost || was_checked || is_undo || node_.registry().known().is_dead(policy.primary))
      co_return;
    const bool is_up = co_await host_answers(service_, policy.primary.text);
    if (is_up)
      throw Error(ErrorKind::still_active, "host '" + policy.primary.text +
                                               "' has the guest and answers, so it is not "
                                               "lost; shut the guest down, and omit --confirm-lost");
  }

  Task<void> recover_here(const node::ReplicationPolicy& policy, Entry& entry) {
    if constexpr (is_drill) {
      node::DrillRequest drill{.point = body_.point, .check = body_.check, .sequence = body_.sequence};
      drill.timeout = body_.timeout.value_or(drill.timeout);
      entry.drill = node::drill_view(node_.replication().drill(policy.guest, drill));
      co_return;
    } else {
      const auto* stored = node_.replication().policies().active(policy.guest);
      const bool gets_rounds = stored && stored->replica == policy.replica;
      bool is_ready = true;
      if (gets_rounds && !failover_.selects_point() && !failover_.confirm_lost)
        is_ready = co_await has_last_round(service_, policy);
      const auto last_round = [&service = service_, policy] { return require_last_round(service, policy); };
      auto start = is_ready ? node_.replication().failover(policy.guest, failover_)
                            : node_.replication().failover_after(last_round, policy.guest, failover_);
      const auto point = co_await std::move(start);
      entry.point = point.time;
      entry.job = node_.replication().jobs().running(policy.guest);
    }
  }

  Task<void> recover_anywhere(node::ReplicationPolicy& policy, Entry& entry) {
    co_await find_points(policy);
    const std::string& host = policy.replica.text;
    entry.to = host;
    const auto seen = std::ranges::find(*state_->hosts, host, &node::ClusterHost::name);
    if (seen == state_->hosts->end() || seen->presence == node::Presence::dead)
      throw Error(Errc::unreachable, "host '" + host + "', which has the replica, is unreachable");
    co_await check_confirmation(policy);
    if (host == service_.cluster.name()) co_return co_await recover_here(policy, entry);
    const std::string text = co_await delegate(service_, call_, host, body_for(policy));
    const auto reply = fields::decode_response<Result>(text);
    if (reply.guests.empty()) throw Error(Errc::protocol_error, "invalid response from host '" + host + "'");
    if constexpr (is_drill) {
      entry.drill = reply.guests.front().drill;
    } else {
      entry.point = reply.guests.front().point;
      entry.job = reply.guests.front().job;
    }
  }

  Task<void> work_on(unsigned start_order) {
    while (next_ < policies_.size() && policies_[next_].settings.start_order == start_order) {
      const std::size_t index = next_++;
      try {
        co_await recover_anywhere(policies_[index], entries_[index]);
      } catch (const Error& error) {
        entries_[index].error = error.detail();
      }
    }
  }

  Task<void> recover_site() {
    state_ = co_await service_.cluster.whole();
    const std::string& site = *body_.site;
    auto sites = node::host_sites(node_, *state_);
    for (const auto& [uuid, policy] : node_.replication().policies().all())
      if (!policy.stopped && !site.empty() && sites[policy.primary.text] == site &&
          (!call_.here || policy.replica.text == service_.cluster.name()))
        policies_.push_back(policy);
    if (policies_.empty())
      throw Error(Errc::not_found, "no guest is replicated from site '" + site +
                                       "'; name the site of the guests, not that of their replicas");
    std::ranges::stable_sort(policies_, {},
                             [](const auto& one) { return std::tie(one.settings.start_order, one.vm.text); });
    for (const node::ReplicationPolicy& policy : policies_) add_entry(policy);
    const std::function<Task<void>(platform::Scope&)> wave = [this](platform::Scope& scope) -> Task<void> {
      const unsigned start_order = policies_[next_].settings.start_order;
      for (std::size_t i = 0; i < at_once; ++i) scope.spawn(work_on(start_order));
      co_return;
    };
    while (next_ < policies_.size()) co_await platform::in_scope(node_.platform(), wave);
    if (is_drill || failover_.point) co_return;
    // An automatic failover may have been faster than the request.
    co_await refresh_policies(service_);
    for (std::size_t i = 0; i < policies_.size(); ++i)
      if (const acp::Guest* guest = node_.registry().known().guest(policies_[i].guest);
          guest && guest->owner == policies_[i].replica)
        entries_[i].error.clear();
  }

  Service& service_;
  const TypedCall& call_;
  node::Node& node_;
  const typename TypedCall::Operation::Body& body_;
  node::FailoverRequest failover_;
  node::ClusterStatePtr state_;
  std::vector<node::ReplicationPolicy> policies_;  // of the site, in start order
  std::size_t next_ = 0;
  std::vector<Entry> entries_;
};

template <const auto& operation>
Task<Response> recover_guests(Service& service, CallTo<operation> call) {
  Recovery recovery(service, call);
  co_return co_await recovery.run();
}

}  // namespace

std::vector<Route> recovery_routes() {
  return {route<recover_guests<v1::create_failover>>(), route<recover_guests<v1::create_drill>>()};
}

}  // namespace dwcp::api
