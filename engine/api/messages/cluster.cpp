#include "engine/api/messages/cluster.hpp"

namespace dwcp::api::v1 {

void State::describe(fields::Table& field) {
  field.response("State", "A snapshot of the cluster state.");
  field("cluster", cluster, "Cluster summary.");
  field("hosts", hosts, "All hosts.");
  field("guests", guests, "All guests.");
  field("paths", paths, "The paths between hosts.");
  field("migrations", migrations, "The newest first.");
  field("plans", plans, "The newest first.");
  field("replications", replications, "Replicated guests.");
}

void BackupGuest::describe(fields::Table& field) {
  field.response("BackupGuest", "A protected guest.");
  field("uuid", uuid, "Identifies it in a restore.");
  field("name", name, "Its name.");
  field("definition", definition, "Its libvirt XML, with display passwords. A restore ignores it.");
}

void BackupReplication::describe(fields::Table& field) {
  field.response("BackupReplication", "A guest's replication settings.");
  field("uuid", uuid, "Identifies the guest in a restore.");
  field("name", name, "Guest name.");
  field("from", from, "The guest's host. It becomes the replica's if the guest runs on `to` by then.");
  field("to", to, "The replica's host, or a bucket's URL.");
  add_settings(field, settings);
}

void Backup::describe(fields::Table& field) {
  field.response("Backup", "What operators have configured in the registry. It holds no ownership.");
  field("format", format, "2. A restore also reads 1, which lacks `replicated`.");
  field("cluster", cluster, "The cluster's name.");
  field("time", time, "When it was taken.").timestamp();
  field("rules", rules, "Placement rules.");
  field("protected", protected_guests, "Guests that are protected on shared storage.");
  fields::Field& replications = field("replicated", replicated, "Replicated guests.");
  if (format == 1) replications.may_be_missing();
  field("revoked_serials", revoked_serials, "In hexadecimal.");
  field("revoked_names", revoked_names, "Hosts and users.");
}

void RestoreOptions::describe(fields::Table& field) {
  field.request("RestoreOptions", "Options of a restore.");
  field("dry_run", dry_run, "Only report what would change.").otherwise(true);
}

void Restore::describe(fields::Table& field) {
  field.response("Restore", "The result of a restore. What the cluster already has is not listed.");
  field("restored", restored, "What was added.");
  field("skipped", skipped, "What was not, and why.");
}

Backup Backup::parse(std::string_view text) {
  Backup backup{.format = fields::try_decode<Backup>(text).value_or(Backup()).format};
  if (backup.format != 1 && backup.format != 2)
    throw Error(Errc::bad_value, "the backup has format " + std::to_string(backup.format) +
                                     ", and this agent reads 1 and 2; upgrade it");
  fields::read_json(text, fields::type_of<Backup>(), &backup, fields::Reading::request);
  return backup;
}

node::ClusterState state_of(State message, TimePoint now) {
  std::vector<node::ClusterHost> hosts;
  hosts.reserve(message.hosts.size());
  for (Host& host : message.hosts) hosts.push_back(host_of(std::move(host), now));
  return {node::share(std::move(hosts)),         node::share(std::move(message.guests)),
          node::share(std::move(message.paths)), node::share(std::move(message.migrations)),
          node::share(std::move(message.plans)), node::share(std::move(message.replications))};
}

}  // namespace dwcp::api::v1
