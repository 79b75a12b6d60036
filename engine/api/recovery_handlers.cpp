// Failovers and drills, of one guest or of a site. Each guest's runs on the host of its replica.
#include <algorithm>

#include "engine/api/operation_schemas.hpp"
#include "engine/api/replication_documents.hpp"
#include "engine/api/replication_handlers.hpp"
#include "engine/api/sync_handlers.hpp"
#include "engine/node/assembly/registry.hpp"
#include "engine/node/replication/service.hpp"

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

class Recovery {
 public:
  enum class Action { failover, drill };

  Recovery(Service& service, const Call& call, Action action)
      : service_(service),
        call_(call),
        node_(service.cluster.node()),
        action_(action),
        body_(parse_body(call.request.body, action == Action::drill ? "DrillRequest" : "FailoverRequest")) {
    if (body_.contains("guest") == body_.contains("site"))
      throw Error(Errc::bad_value, "the request needs exactly one of 'guest' and 'site'");
    drill_ = read_drill_request(body_);
    failover_.point = drill_.point;
    failover_.sequence = drill_.sequence;
    failover_.accept_damage = body_.value("accept_damage", false);
    failover_.no_undo = body_.value("no_undo", false);
    failover_.confirm_lost = body_.value("confirm_lost", false);
    if (failover_.confirm_lost && !may(call.caller, security::Role::admin))
      throw Error(Errc::untrusted, "confirming that a host is lost needs the role admin");
  }

  Task<Response> run() {
    if (!call_.here) co_await refresh_policies(service_);
    if (body_.contains("site")) {
      co_await recover_site();
    } else {
      node::ReplicationPolicy policy = policy_named(service_, body_.value("guest", ""));
      co_await find_points(policy);
      co_await check_confirmation(policy);
      if (!is_here(service_, call_, policy.replica.text))
        co_return co_await pass_on_with(service_, call_, policy.replica.text, body_for(policy));
      add_entry(policy);
      co_await recover_here(policy, entries_.back());
    }
    co_return text_response(to_text({{"guests", entries_}}), 202);
  }

 private:
  static constexpr std::size_t at_once = 32;

  const char* result_key() const { return action_ == Action::drill ? "drill" : "point"; }

  void add_entry(const node::ReplicationPolicy& policy) {
    entries_.push_back({{"guest", policy.vm.text},
                        {"uuid", policy.guest},
                        {"from", policy.primary.text},
                        {"to", policy.replica.text},
                        {result_key(), nullptr},
                        {"error", ""}});
  }

  std::string body_for(const node::ReplicationPolicy& policy) const {
    Json body = body_;
    body.erase("site");
    body["guest"] = policy.guest;
    return to_text(body);
  }

  // Sets `policy.replica` to the host that has the wanted point.
  Task<void> find_points(node::ReplicationPolicy& policy) {
    if (action_ == Action::drill) co_return;
    const bool may_replace = failover_.selects_point() && body_.contains("guest");
    if (call_.here) policy.replica = NodeId(service_.cluster.name());
    if (call_.here || (policy.seeded && !may_replace)) co_return;
    const node::ClusterReplication state = co_await current_replication(service_, policy.guest, policy.vm.text);
    if (may_replace && means_kept_point(state, failover_))
      policy.replica = policy.primary;
    else if (!policy.seeded && state.replica.point_count == 0 && !state.previous_replica.empty())
      policy.replica = NodeId(state.previous_replica);
  }

  Task<void> check_confirmation(const node::ReplicationPolicy& policy) {
    const bool was_checked = call_.here && call_.caller.role == security::Role::host;
    if (failover_.confirm_lost && !was_checked && !node_.registry().known().is_dead(policy.primary))
      co_await require_unreachable(service_, policy.primary.text);
  }

  Task<void> recover_here(const node::ReplicationPolicy& policy, Json& entry) {
    if (action_ == Action::drill) {
      entry["drill"] = drill_json(node::drill_view(node_.replication().drill(policy.guest, drill_)));
    } else {
      const auto* stored = node_.replication().policies().active(policy.guest);
      const bool gets_rounds = stored && stored->replica == policy.replica;
      if (gets_rounds && !failover_.selects_point() && !failover_.confirm_lost)
        co_await require_last_round(service_, policy);
      const auto point = co_await node_.replication().failover(policy.guest, failover_);
      entry["point"] = node::to_text(point.time);
    }
  }

  Task<void> recover_anywhere(node::ReplicationPolicy& policy, Json& entry) {
    co_await find_points(policy);
    const std::string& host = policy.replica.text;
    entry["to"] = host;
    const auto seen = std::ranges::find(*state_->hosts, host, &node::ClusterHost::name);
    if (seen == state_->hosts->end() || seen->presence == node::Presence::dead)
      throw Error(Errc::unreachable, "host '" + host + "', which has the replica, is unreachable");
    co_await check_confirmation(policy);
    if (host == service_.cluster.name()) co_return co_await recover_here(policy, entry);
    const std::string text = co_await delegate(service_, call_, host, body_for(policy));
    const Json reply = parse_shallow(text);
    const Json::json_pointer result(std::string("/guests/0/") + result_key());
    if (!reply.contains(result)) throw Error(Errc::protocol_error, "invalid response from host '" + host + "'");
    entry[result_key()] = reply.at(result);
  }

  Task<void> work_on(unsigned start_order) {
    while (next_ < policies_.size() && policies_[next_].settings.start_order == start_order) {
      const std::size_t index = next_++;
      try {
        co_await recover_anywhere(policies_[index], entries_[index]);
      } catch (const Error& error) {
        entries_[index]["error"] = error.detail();
      }
    }
  }

  Task<void> recover_site() {
    state_ = co_await service_.cluster.whole();
    const std::string site = body_.value("site", "");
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
    if (action_ == Action::drill || failover_.point) co_return;
    // An automatic failover may have been faster than the request.
    co_await refresh_policies(service_);
    for (std::size_t i = 0; i < policies_.size(); ++i)
      if (const acp::Guest* guest = node_.registry().known().guest(policies_[i].guest);
          guest && guest->owner == policies_[i].replica)
        entries_[i]["error"] = "";
  }

  Service& service_;
  const Call& call_;
  node::Node& node_;
  const Action action_;
  const Json body_;
  node::FailoverRequest failover_;
  node::DrillRequest drill_;
  node::ClusterStatePtr state_;
  std::vector<node::ReplicationPolicy> policies_;  // of the site, in start order
  std::size_t next_ = 0;
  Json entries_ = Json::array();
};

}  // namespace

Task<Response> post_failover(Service& service, const Call& call) {
  Recovery recovery(service, call, Recovery::Action::failover);
  co_return co_await recovery.run();
}

Task<Response> post_drill(Service& service, const Call& call) {
  Recovery recovery(service, call, Recovery::Action::drill);
  co_return co_await recovery.run();
}

}  // namespace dwcp::api
