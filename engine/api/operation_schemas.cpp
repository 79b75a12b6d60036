#include "engine/api/operation_schemas.hpp"

#include <algorithm>

#include "engine/api/archive_documents.hpp"
#include "engine/api/cache_handlers.hpp"
#include "engine/api/client_schemas.hpp"
#include "engine/api/edge_service.hpp"
#include "engine/api/history_handlers.hpp"
#include "engine/api/replication_documents.hpp"
#include "engine/api/rollout_documents.hpp"
#include "engine/api/sync_handlers.hpp"

namespace dwcp::api {
namespace {

void check_object(const Json& object, const Schema& schema);

// Returns what is expected instead, or null.
const char* type_mismatch(const Json& value, const Key& key) {
  switch (key.kind) {
    case Kind::flag:
      return value.is_boolean() ? nullptr : "true or false";
    case Kind::whole:
      return value.is_number_unsigned() ? nullptr : "a non-negative integer";
    case Kind::number:
      return value.is_number() ? nullptr : "a number";
    case Kind::texts:
      return value.is_array() && std::ranges::all_of(value, &Json::is_string) ? nullptr : "a list of strings";
    case Kind::object:
      return value.is_object() ? nullptr : "an object";
    case Kind::objects:
      if (!value.is_array()) return "a list of objects";
      for (const Json& item : value) check_object(item, schema_named(key.of));
      return nullptr;
    default:
      return value.is_string() ? nullptr : "a string";
  }
}

void check_object(const Json& object, const Schema& schema) {
  const std::string what(schema.name);
  if (!object.is_object()) throw Error(Errc::bad_value, "expected a JSON object of the type " + what);
  for (const auto& [name, value] : object.items()) {
    const auto key = std::ranges::find(schema.keys, name, &Key::name);
    if (key == schema.keys.end()) throw Error(Errc::bad_value, what + " has no field '" + name + "'; remove it");
    if (const char* expected = type_mismatch(value, *key))
      throw Error(Errc::bad_value, "'" + name + "' has the type " + value.type_name() + "; expected " + expected);
  }
  for (const Key& key : schema.keys)
    if ((key.required || !schema.is_request) && !object.contains(key.name))
      throw Error(Errc::bad_value, what + " needs the field '" + std::string(key.name) + "'");
}

std::vector<Schema> health_schemas() {
  return {{"Health",
           "Problems, with their remedies.",
           {{"healthy", Kind::flag, "No finding is an error."},
            {"ca_hosts", Kind::texts, "Reachable hosts that have the CA's key."},
            {"findings", Kind::objects, "Errors first.", "Finding"}}},
          {"Finding",
           "One problem.",
           {{"check", Kind::text, "The check that found it, such as quorum or fence."},
            {"severity", Kind::text, "An error needs action now.", "warning|error"},
            {"host", Kind::text, "The affected host; empty for the whole cluster."},
            {"message", Kind::text, "What is wrong."},
            {"remedy", Kind::text, "What to do."}}}};
}

std::vector<Schema> pki_schemas() {
  return {
      {"Pki",
       "Revocations, and the progress of a CA rotation.",
       {{"rotation", Kind::text, "The phase of the last rotation.", "none|trusting|reissuing|reissued|retiring|done"},
        {"waiting_for", Kind::texts, "Hosts that have not completed this phase."},
        {"revoked_serials", Kind::texts, "In hexadecimal."},
        {"revoked_names", Kind::objects, "Hosts and users.", "RevokedName"}}},
      {"RevokedName",
       "All certificates of one name, up to a time of issue.",
       {{"name", Kind::text, "A host or user."}, {"issued_until", Kind::whole, "Seconds since 1970."}}},
      {"RevocationRequest",
       "Exactly one of name and serial.",
       {{"name", Kind::text, "A host or user: all certificates issued so far."},
        {"serial", Kind::text, "One certificate, in hexadecimal."}},
       true},
      {"RenewalRequest",
       "A host asks for a successor to the certificate of its connection.",
       {{"addresses", Kind::texts, "DNS names and IP addresses."},
        {"with_role", Kind::flag, "The certificate names the role host."}},
       true},
      {"Renewal", "A renewed certificate.", {{"certificate", Kind::text, "PEM, for the same key."}}}};
}

std::vector<Schema> backup_schemas() {
  return {
      {"Backup",
       "What operators have configured in the registry. It holds no ownership.",
       {{"format", Kind::whole, "2. A restore also reads 1, which lacks `replicated`."},
        {"cluster", Kind::text, "The cluster's name."},
        {"time", Kind::time, "When it was taken."},
        {"rules", Kind::texts, "Placement rules."},
        {"protected", Kind::objects, "Guests that are protected on shared storage.", "BackupGuest"},
        {"replicated", Kind::objects, "Replicated guests.", "BackupReplication"},
        {"revoked_serials", Kind::texts, "In hexadecimal."},
        {"revoked_names", Kind::objects, "Hosts and users.", "RevokedName"}}},
      {"BackupGuest",
       "A protected guest.",
       {{"uuid", Kind::text, "Identifies it in a restore."},
        {"name", Kind::text, "Its name."},
        {"definition", Kind::text, "Its libvirt XML, with display passwords. A restore ignores it."}}},
      {"RestoreOptions", "Options of a restore.", {{"dry_run", Kind::flag, "Only report what would change."}}, true},
      {"Restore",
       "The result of a restore. What the cluster already has is not listed.",
       {{"restored", Kind::texts, "What was added."}, {"skipped", Kind::texts, "What was not, and why."}}}};
}

std::vector<Schema> cost_schemas() {
  return {{"HostPrice",
           "What a rented host costs, in the operator's currency.",
           {{"provider", Kind::text, "Who rents it out."},
            {"per_hour", Kind::number, "Its rent."},
            {"egress_per_gib", Kind::number, "For data that leaves its site."}}},
          {"PlanCost",
           "What a plan costs, in the operator's currency.",
           {{"per_hour_before", Kind::number, "The rent of the hosts that have running or paused guests."},
            {"per_hour_after", Kind::number, "The same after the plan."},
            {"egress", Kind::number, "The one-time charge for its migrations."},
            {"egress_bytes", Kind::whole, "The data that is charged."},
            {"memory_only", Kind::flag, "A migration without a forecast counts with its memory, and no disks."}}}};
}

std::vector<Schema> migration_schemas() {
  return {{"Tuning",
           "Changes to a queued or running migration.",
           {{"bandwidth_max_bps", Kind::number, "Bandwidth limit; 0: none."},
            {"downtime_max_s", Kind::number, "Downtime limit."},
            {"post_copy", Kind::flag,
             "Switch to post-copy now. The migration must have been started with allow_post_copy."}},
           true},
          {"SwitchoverRequest",
           "When a staged migration or plan switches over. It replaces an earlier schedule.",
           {{"in_s", Kind::number, "Delay in seconds, up to 604800; 0 by default."}},
           true},
          {"CpuBaseline",
           "The best CPU model that all hosts can run.",
           {{"model", Kind::text, "Its name; empty if no host reports a CPU."},
            {"definition", Kind::text, "A <cpu> element for the domain XML."},
            {"hosts", Kind::objects, "The hosts that can run it.", "HostCpu"},
            {"missing", Kind::texts, "Hosts that did not answer, with the reason."}}},
          {"HostCpu",
           "A host's own best CPU model.",
           {{"host", Kind::text, "Host name."}, {"model", Kind::text, "Model name."}}}};
}

}  // namespace

std::vector<Schema> with_operation_schemas(std::vector<Schema> others) {
  for (const std::vector<Schema>& more :
       {health_schemas(), edge_schemas(), pki_schemas(), backup_schemas(), cache_schemas(), migration_schemas(),
        report_schemas(), query_schemas(), replication_schemas(), archive_schemas(), sync_schemas(), cost_schemas(),
        history_schemas(), rollout_schemas()})
    others.insert(others.end(), more.begin(), more.end());
  return others;
}

Json parse_body(const std::string& body, std::string_view schema) {
  Json json = parse_shallow(body);
  check_object(json, schema_named(schema));
  return json;
}

}  // namespace dwcp::api
