// Backup and restore. A backup holds what operators have configured, and no ownership, so an old one cannot start a
// guest or move one.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/operation_schemas.hpp"
#include "engine/api/reading.hpp"
#include "engine/api/replication_documents.hpp"
#include "engine/api/revocation_json.hpp"
#include "engine/base/percent.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/node/assembly/registry.hpp"
#include "engine/node/assembly/revocation_list.hpp"
#include "engine/node/plans/rule_book.hpp"
#include "engine/node/replication/service.hpp"

namespace dwcp::api {
namespace {

constexpr unsigned backup_format = 2;

Json parse_backup(const std::string& body) {
  Json backup = parse_shallow(body);
  if (backup.contains("format")) {
    if (backup["format"] == 1)
      backup["replicated"] = Json::array();
    else if (backup["format"] != backup_format)
      throw Error(Errc::bad_value,
                  "the backup has format " + backup["format"].dump() + ", and this agent reads 1 and 2; upgrade it");
  }
  return parse_body(to_text(backup), "Backup");
}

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
    for (const Json& entry : backup["replicated"]) {
      const auto to = entry["to"].get<std::string>();
      const std::string what = entry["name"].get<std::string>() + (archive::is_url(to) ? " to " + to : "");
      co_await attempt("replication of " + what, replicate(entry));
    }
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

  Task<node::ClusterGuest> running_guest(std::string uuid) {
    const node::ClusterStatePtr state = co_await service_.cluster.whole();
    const auto guest = std::ranges::find(*state->guests, uuid, &node::ClusterGuest::uuid);
    if (guest == state->guests->end() || guest->state == node::Running::off)
      throw Error(Errc::not_found, "it runs on no reachable host; start it, and restore again");
    co_return *guest;
  }

  // On the host where the guest runs now, and with its current definition.
  Task<bool> protect(std::string uuid) {
    if (node_.registry().restarts().is_protected(uuid)) co_return false;
    const node::ClusterGuest guest = co_await running_guest(uuid);
    if (dry_run_) co_return true;
    if (guest.host == service_.cluster.name())
      co_await node_.registry().restarts().protect(VmId(guest.name));
    else
      co_await service_.peers.request(guest.host, "POST", "/v1/guests/" + percent_encoded(uuid) + "/protection?here");
    co_return true;
  }

  // The direction is reversed if the guest has moved to its replica since the backup.
  Task<bool> replicate(const Json& entry) {
    const auto uuid = entry["uuid"].get<std::string>();
    node::ReplicationService& replication = node_.replication();
    const bool to_bucket = archive::is_url(entry["to"].get<std::string>());
    if ((to_bucket ? replication.archives().policies() : replication.policies()).active(uuid)) co_return false;
    node::ReplicationSettings settings;
    read_settings(entry, settings);
    check(settings).value();
    const node::ClusterGuest guest = co_await running_guest(uuid);
    if (dry_run_) co_return true;
    const auto to = entry[entry["to"] == guest.host ? "from" : "to"].get<std::string>();
    Json request = settings_json(settings);
    if (to_bucket)
      request = {{"rpo_s", request["rpo_s"]}, {"keep_s", request["keep_s"]}, {"quiesce", settings.quiesce}};
    request["to"] = to;
    const std::string route = "/v1/guests/" + percent_encoded(uuid) + (to_bucket ? "/archive" : "/replication");
    if (guest.host != service_.cluster.name())
      co_await service_.peers.request(guest.host, "PUT", route + "?here", to_text(request));
    else if (to_bucket)
      co_await replication.replicate_to_bucket(VmId(guest.name), to, settings);
    else
      co_await replication.replicate(VmId(guest.name), NodeId(to), settings);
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
              {"protected", Json::array()},
              {"replicated", Json::array()}};
  for (const node::GuestRule& rule : node::rules_in(node.registry().known())) backup["rules"].push_back(rule.text);
  const node::PolicyTable& policies = node.replication().policies();
  for (const node::PolicyTable* table : {&policies, &node.replication().archives().policies()}) {
    for (const auto& [uuid, policy] : table->all()) {
      if (policy.stopped) continue;
      Json entry{{"uuid", uuid}, {"name", policy.vm.text}, {"from", policy.primary.text}, {"to", policy.replica.text}};
      entry.update(settings_json(policy.settings));
      backup["replicated"].push_back(std::move(entry));
    }
  }
  node::RestartBook book;
  book.read(node.registry().known());
  for (const auto& [uuid, record] : book.guests()) {
    // Restored without its replication, a guest would be restarted as if its disks were shared.
    if (!node.registry().restarts().is_protected(uuid) || policies.active(uuid)) continue;
    const auto definition = node::unpack_definition(record.packed);
    backup["protected"].push_back(
        {{"uuid", uuid}, {"name", record.vm.text}, {"definition", definition ? *definition : ""}});
  }
  co_return text_response(to_text(with_revocations(std::move(backup), revocations_of(node))));
}

Task<Response> post_restore(Service& service, const Call& call) {
  const Json backup = parse_backup(call.request.body);
  const std::string& cluster = service.cluster.node().config().agent.cluster;
  if (backup["cluster"] != cluster)
    throw Error(Errc::bad_value, "the backup is of cluster " + to_text(backup["cluster"]) + ", and this is '" +
                                     cluster + "'; if that is intended, edit its field 'cluster'");
  const auto dry_run = call.request.query.find("dry_run");
  Restoration restoration(service, dry_run != call.request.query.end() && dry_run->second != "false");
  const Json result = co_await restoration.run(backup);
  co_return text_response(to_text(result));
}

}  // namespace dwcp::api
