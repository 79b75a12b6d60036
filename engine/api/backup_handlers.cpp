// Backup and restore. A backup holds what operators have configured, and no ownership, so an old one cannot start a
// guest or move one.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/operation_schemas.hpp"
#include "engine/api/revocation_json.hpp"
#include "engine/base/percent.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/assembly/registry.hpp"
#include "engine/node/assembly/revocation_list.hpp"
#include "engine/node/plans/rule_book.hpp"

namespace dwcp::api {
namespace {

constexpr unsigned backup_format = 1;

class Restoration {
 public:
  Restoration(Service& service, bool dry_run) : service_(service), node_(service.cluster.node()), dry_run_(dry_run) {}

  Task<Json> run(const Json& backup) {
    co_await node_.registry().refresh();
    for (const Json& serial : backup["revoked_serials"]) {
      security::Revocations one;
      one.serials.insert(serial.get<std::string>());
      co_await attempt("revocation of serial " + *one.serials.begin(), revoke(one));
    }
    for (const Json& entry : backup["revoked_names"]) {
      security::Revocations one;
      const platform::WallTime until(std::chrono::seconds(entry["issued_until"].get<std::int64_t>()));
      one.names[entry["name"]] = std::min(until, node_.platform().wall_time());
      co_await attempt("revocation of " + one.names.begin()->first, revoke(one));
    }
    for (const Json& rule : backup["rules"])
      co_await attempt("rule '" + rule.get<std::string>() + "'", add_rule(rule.get<std::string>()));
    for (const Json& guest : backup["protected"])
      co_await attempt("protection of " + guest["name"].get<std::string>(), protect(guest["uuid"].get<std::string>()));
    Json result{{"restored", restored_}, {"skipped", skipped_}};
    co_return result;
  }

 private:
  // `step` returns false if the cluster already has the item.
  Task<void> attempt(std::string what, Task<bool> step) {
    try {
      const bool added = co_await std::move(step);
      if (added) restored_.push_back(what);
    } catch (const Error& error) {
      if (!node_.registry().arbiter().can_decide()) throw;
      skipped_.push_back(what + ": " + error.detail());
    }
  }

  Task<bool> revoke(security::Revocations more) {
    more.merge(revocations_of(node_));
    if (more == revocations_of(node_)) co_return false;
    if (!dry_run_) co_await node_.revocations().revoke(std::move(more));
    co_return true;
  }

  Task<bool> add_rule(std::string text) {
    const node::GuestRules rules = node::rules_in(node_.registry().known());
    if (std::ranges::count(rules, itp::parse_rule(text).rule.text, &node::GuestRule::text) > 0) co_return false;
    node::RuleBook book(node_);
    if (!dry_run_) co_await book.add(std::move(text));
    co_return true;
  }

  // On the host where the guest runs now, and with its current definition.
  Task<bool> protect(std::string uuid) {
    if (node_.registry().restarts().is_protected(uuid)) co_return false;
    const node::ClusterStatePtr state = co_await service_.cluster.whole();
    const auto guest = std::ranges::find(*state->guests, uuid, &node::ClusterGuest::uuid);
    if (guest == state->guests->end() || guest->state == node::Running::off)
      throw Error(Errc::not_found, "it runs on no reachable host; start it, and restore again");
    if (dry_run_) co_return true;
    if (guest->host == service_.cluster.name())
      co_await node_.registry().restarts().protect(VmId(guest->name));
    else
      co_await service_.peers.request(guest->host, "POST", "/v1/guests/" + percent_encoded(uuid) + "/protection?here");
    co_return true;
  }

  Service& service_;
  node::Node& node_;
  bool dry_run_;
  std::vector<std::string> restored_, skipped_;
};

}  // namespace

Task<Response> get_backup(Service& service, const Call&) {
  node::Node& node = service.cluster.node();
  co_await node.registry().refresh();
  Json backup{{"format", backup_format},
              {"cluster", node.config().agent.cluster},
              {"time", node::to_text(service.cluster.time_of_day())},
              {"rules", Json::array()},
              {"protected", Json::array()}};
  for (const node::GuestRule& rule : node::rules_in(node.registry().known())) backup["rules"].push_back(rule.text);
  node::RestartBook book;
  book.read(node.registry().known());
  for (const auto& [uuid, record] : book.guests()) {
    if (!node.registry().restarts().is_protected(uuid)) continue;
    const auto definition = node::unpack_definition(record.packed);
    backup["protected"].push_back(
        {{"uuid", uuid}, {"name", record.vm.text}, {"definition", definition ? *definition : ""}});
  }
  co_return text_response(to_text(with_revocations(std::move(backup), revocations_of(node))));
}

Task<Response> post_restore(Service& service, const Call& call) {
  const Json backup = parse_body(call.request.body, "Backup");
  const std::string& cluster = service.cluster.node().config().agent.cluster;
  if (backup["format"] != backup_format)
    throw Error(Errc::bad_value,
                "the backup has format " + backup["format"].dump() + ", and this agent reads 1; upgrade it");
  if (backup["cluster"] != cluster)
    throw Error(Errc::bad_value, "the backup is of cluster " + to_text(backup["cluster"]) + ", and this is '" +
                                     cluster + "'; if that is intended, edit its field 'cluster'");
  const auto dry_run = call.request.query.find("dry_run");
  Restoration restoration(service, dry_run != call.request.query.end() && dry_run->second != "false");
  const Json result = co_await restoration.run(backup);
  co_return text_response(to_text(result));
}

}  // namespace dwcp::api
