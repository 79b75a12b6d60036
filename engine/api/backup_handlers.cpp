// Backup and restore. A backup holds what operators have configured, and no ownership, so an old one cannot start a
// guest or move one.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/archives.hpp"
#include "engine/api/messages/cluster.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/node/plans/rule_book.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/registry/revocation_list.hpp"

namespace dwcp::api {
namespace {

v1::HttpCall replication_call(const std::string& uuid, const std::string& to,
                              const node::ReplicationSettings& settings) {
  if (archive::is_url(to))
    return v1::archive_guest(uuid).with({to, settings.rpo, settings.keep, settings.quiesce}).here();
  return v1::replicate_guest(uuid)
      .with({to, settings.rpo, settings.keep, settings.keep_space, settings.quiesce, settings.max_data_loss,
             settings.start_order, settings.hook})
      .here();
}

class Restoration {
 public:
  Restoration(Service& service, bool dry_run) : service_(service), node_(service.cluster.node()), dry_run_(dry_run) {}

  Task<v1::Restore> run(const v1::Backup& backup) {
    co_await node_.registry().refresh();
    for (const std::string& serial : backup.revoked_serials) {
      security::Revocations one;
      one.serials.insert(serial);
      co_await attempt("revocation of serial " + serial, revoke(one));
    }
    for (const v1::RevokedName& entry : backup.revoked_names) {
      security::Revocations one;
      const platform::WallTime until{std::chrono::seconds(entry.issued_until)};
      one.names[entry.name] = std::min(until, node_.platform().wall_time());
      co_await attempt("revocation of " + entry.name, revoke(one));
    }
    for (const std::string& rule : backup.rules) co_await attempt("rule '" + rule + "'", add_rule(rule));
    for (const v1::BackupGuest& guest : backup.protected_guests)
      co_await attempt("protection of " + guest.name, protect(guest.uuid));
    for (const v1::BackupReplication& entry : backup.replicated) {
      const std::string what = entry.name + (archive::is_url(entry.to) ? " to " + entry.to : "");
      co_await attempt("replication of " + what, replicate(entry));
    }
    co_return result_;
  }

 private:
  // `step` returns false if the cluster already has the item.
  Task<void> attempt(std::string what, Task<bool> step) {
    try {
      const bool added = co_await std::move(step);
      if (added) result_.restored.push_back(what);
    } catch (const Error& error) {
      if (!node_.registry().arbiter().can_decide()) throw;
      result_.skipped.push_back(what + ": " + error.detail());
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
    if (std::ranges::contains(rules, itp::parse_rule(text).rule.text, &node::GuestRule::text)) co_return false;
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
      co_await send_to(service_.peers, guest.host, v1::protect_guest(uuid).here());
    co_return true;
  }

  // The direction is reversed if the guest has moved to its replica since the backup.
  Task<bool> replicate(const v1::BackupReplication& entry) {
    node::ReplicationService& replication = node_.replication();
    const bool to_bucket = archive::is_url(entry.to);
    if ((to_bucket ? replication.archives().policies() : replication.policies()).active(entry.uuid)) co_return false;
    const node::ReplicationSettings& settings = entry.settings;
    check(settings).value();
    const node::ClusterGuest guest = co_await running_guest(entry.uuid);
    if (dry_run_) co_return true;
    const std::string& to = entry.to == guest.host ? entry.from : entry.to;
    const v1::HttpCall request = replication_call(entry.uuid, to, settings);
    if (guest.host != service_.cluster.name())
      co_await send_to(service_.peers, guest.host, request);
    else if (to_bucket)
      co_await replication.replicate_to_bucket(VmId(guest.name), to, settings);
    else
      co_await replication.replicate(VmId(guest.name), NodeId(to), settings);
    co_return true;
  }

  Service& service_;
  node::Node& node_;
  bool dry_run_;
  v1::Restore result_;
};

Task<Response> get_backup(Service& service, CallTo<v1::get_backup> call) {
  node::Node& node = service.cluster.node();
  co_await node.registry().refresh();
  v1::Backup backup{.cluster = node.config().agent.cluster, .time = node::to_text(service.cluster.time_of_day())};
  for (const node::GuestRule& rule : node::rules_in(node.registry().known())) backup.rules.push_back(rule.text);
  const node::PolicyTable& policies = node.replication().policies();
  for (const node::PolicyTable* table : {&policies, &node.replication().archives().policies()}) {
    for (const auto& [uuid, policy] : table->all()) {
      if (policy.stopped) continue;
      backup.replicated.push_back({uuid, policy.vm.text, policy.primary.text, policy.replica.text, policy.settings});
    }
  }
  node::RestartBook book;
  book.read(node.registry().known());
  for (const auto& [uuid, record] : book.guests()) {
    // Restored without its replication, a guest would be restarted as if its disks were shared.
    if (!node.registry().restarts().is_protected(uuid) || policies.active(uuid)) continue;
    const auto definition = node::unpack_definition(record.packed);
    backup.protected_guests.push_back({uuid, record.vm.text, definition ? *definition : ""});
  }
  add_revocations(backup, revocations_of(node));
  co_return call.reply(backup);
}

Task<Response> post_restore(Service& service, CallTo<v1::restore_backup> call) {
  const std::string& cluster = service.cluster.node().config().agent.cluster;
  if (call.body.cluster != cluster)
    throw Error(Errc::bad_value, "the backup is of cluster " + fields::encode(call.body.cluster) + ", and this is '" +
                                     cluster + "'; if that is intended, edit its field 'cluster'");
  Restoration restoration(service, call.query.dry_run);
  const v1::Restore result = co_await restoration.run(call.body);
  co_return call.reply(result);
}

}  // namespace

std::vector<Route> backup_routes() { return {route<get_backup>(), route<post_restore>()}; }

}  // namespace dwcp::api
