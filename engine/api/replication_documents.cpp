// Each type lists its fields once. The writer, the reader and the schema follow that list.
#include "engine/api/replication_documents.hpp"

#include <algorithm>

namespace dwcp::api {
namespace {

using ReplicationState = node::ClusterReplication::State;

constexpr std::string_view replication_states =
    "syncing|replicating|paused|guest_off|failing|source_unreachable|failing_over|stopped";

void list_fields(node::ReplicationSettings& one, const auto& field) {
  field(one.rpo, {"rpo_s", Kind::number, "Recovery point objective: the largest acceptable lag. Initially 10."});
  field(one.keep, {"keep_s", Kind::number, "How long earlier recovery points are kept. Initially 3600."});
  field(one.keep_space, {"keep_space_bytes", Kind::whole, "Disk space for earlier recovery points. Initially 1 GiB."});
  field(one.quiesce, {"quiesce", Kind::flag, "Whether the guest's file systems are frozen for each recovery point."});
  field(one.max_data_loss, {"max_data_loss_s", Kind::number,
                            "Above 0, the guest fails over automatically if it loses no more than this."});
  field(one.start_order, {"start_order", Kind::whole, "In a failover, guests with lower numbers start first."});
  field(one.hook, {"hook", Kind::text, "A hook of the replica's host that runs after a failover; empty: none."});
}

void list_fields(node::ClusterPoint& one, const auto& field) {
  field(one.time, {"time", Kind::time, "The data is no older than this, by the clock of the replica's host."});
  field(one.quiesced, {"quiesced", Kind::flag, "Whether the guest's file systems were frozen."});
  field(one.sequence,
        {"sequence", Kind::whole, "The point's number. Numbers give the order, even if a clock was set back."});
}

void list_fields(node::ClusterDrill& one, const auto& field) {
  field(one.id, {"id", Kind::whole, "Ascending for each replica."});
  field(one.state, {"state", Kind::text, "Current state.", "running|passed|failed"});
  field(one.started, {"started_at", Kind::time, "When it started."});
  field(one.recovery_time, {"recovery_time_s", Kind::number, "From the start until the check ended."});
  field(one.data_age, {"data_age_s", Kind::number, "The recovery point's age at the start."});
  field(one.detail, {"detail", Kind::text, "What was checked, or why it failed."});
}

void list_fields(node::ClusterPreserved& one, const auto& field) {
  field(one.host, {"host", Kind::text, "The host that has them."});
  field(one.time, {"time", Kind::time, "When they were set aside."});
  field(one.paths, {"paths", Kind::texts, "The image files."});
  field(one.size, {"size_bytes", Kind::whole, "Their total size."});
}

void list_fields(node::ClusterReplication& one, const auto& field) {
  constexpr bool or_none = true;
  auto& source = one.source;
  auto& replica = one.replica;
  field(one.uuid, {"uuid", Kind::text, "Guest UUID."});
  field(one.guest, {"guest", Kind::text, "Guest name."});
  field(one.from, {"from", Kind::text, "The guest's host; empty once stopped."});
  field(one.to, {"to", Kind::text, "The replica's host; empty once the replica is deleted."});
  field(one.state, {"state", Kind::text, "Syncing is the first copy or a resync. Migrations and backups pause it.",
                    replication_states});
  field(source.problem, {"problem", Kind::text, "Why replication makes no progress."});
  field(replica.obstacle, {"obstacle", Kind::text, "Why the guest does not, or could not, fail over."});
  field(one.hook_error, {"hook_error", Kind::text, "Why the last failover's hook failed. Any PUT clears it."});
  list_fields(one.settings, field);
  field(one.lag, {"lag_s", Kind::number, "Age of the newest recovery point; null if none is known.", "", or_none});
  field(one.rpo_missed, {"rpo_missed", Kind::flag, "Whether the RPO is missed now."});
  field(replica.newest_point, {"newest_point", Kind::time, "Null if none is known.", "", or_none});
  field(replica.oldest_point, {"oldest_point", Kind::time, "Null if none is known.", "", or_none});
  field(replica.point_count, {"point_count", Kind::whole, "Recovery points; 0 if their host is unreachable."});
  field(replica.history, {"history_bytes", Kind::whole, "Disk space that earlier recovery points use."});
  field(source.sent, {"sent_bytes", Kind::whole, "Encoded bytes sent since the source's agent started."});
  field(source.backlog, {"backlog_bytes", Kind::whole, "Changed data that has not been read yet."});
  field(source.compared, {"compared_bytes", Kind::whole, "Progress while syncing."});
  field(source.to_compare, {"to_compare_bytes", Kind::whole, "The total while syncing."});
  field(source.resyncs, {"resyncs", Kind::whole, "Resyncs since the source's agent started."});
  field(source.rpo_misses, {"rpo_misses", Kind::whole, "RPO misses since the source's agent started."});
  field(source.verifying, {"verifying", Kind::flag, "Whether a verification is in progress."});
  field(source.repaired, {"repaired_bytes", Kind::whole, "Damage that the last verification repaired.", "", or_none});
  field(one.preserved, {"preserved", Kind::objects, "Disks from before a failover.", "PreservedDisks"});
  field(replica.drills, {"drills", Kind::objects, "Oldest first. Lists and events have only the last.", "Drill"});
  field(replica.points, {"points", Kind::objects, "Oldest first. Empty in lists and events.", "RecoveryPoint"});
  field(replica.checked_at, {"checked_at", Kind::time, "When the last full check of the replica ended.", "", or_none});
  field(replica.checking, {"checking", Kind::flag, "Whether a check of the replica is in progress."});
  field(replica.damaged,
        {"damaged_bytes", Kind::whole, "Damage that a check has found, and that is not repaired yet."});
  field(replica.found, {"damage_found_bytes", Kind::whole, "Damage that the latest check has found, repaired or not."});
  field(one.previous_replica, {"previous_replica", Kind::text,
                               "The host that still has recovery points while `to` has none; otherwise empty."});
  field(one.kept.point_count,
        {"kept_point_count", Kind::whole, "Recovery points from before a failover that is not committed yet."});
  field(one.kept.until, {"kept_until", Kind::time, "When those are deleted.", "", or_none});
  field(one.kept.points,
        {"kept_points", Kind::objects, "Those points, oldest first. Empty in lists and events.", "RecoveryPoint"});
}

template <class T>
Json write_field(T value) {
  if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, std::string>) {
    return value;
  } else if constexpr (std::is_same_v<T, Duration>) {
    return to_seconds(value);
  } else if constexpr (std::is_same_v<T, Bytes>) {
    return value.value;
  } else if constexpr (std::is_same_v<T, node::CalendarTime>) {
    return node::to_text(value);
  } else if constexpr (std::is_same_v<T, ReplicationState>) {
    return node::name_of(value);
  } else if constexpr (requires { value.has_value(); }) {
    return value ? write_field(*value) : Json();
  } else if constexpr (requires { value.begin(); }) {
    Json list = Json::array();
    for (auto& item : value) list.push_back(write_field(std::move(item)));
    return list;
  } else {
    Json object;
    list_fields(value,
                [&](auto& member, const Key& key) { object[std::string(key.name)] = write_field(std::move(member)); });
    return object;
  }
}

template <class T>
void read_field(const Json& json, T& value) {
  if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, std::string>) {
    json.get_to(value);
  } else if constexpr (std::is_same_v<T, Duration>) {
    value = from_seconds(std::clamp(json.get<double>(), -1e9, 1e9));
  } else if constexpr (std::is_same_v<T, Bytes>) {
    json.get_to(value.value);
  } else if constexpr (std::is_same_v<T, node::CalendarTime>) {
    const auto time = node::calendar_time(json.get<std::string>());
    if (!time) throw Error(Errc::protocol_error, "invalid timestamp in a host's response");
    value = *time;
  } else if constexpr (std::is_same_v<T, ReplicationState>) {
    const auto& names = node::ClusterReplication::state_names;
    const auto found = std::find(names.begin(), names.end(), json.get<std::string>());
    value = found == names.end() ? T::failing : static_cast<T>(found - names.begin());
  } else if constexpr (requires { value.has_value(); }) {
    if (!json.is_null()) read_field(json, value.emplace());
  } else if constexpr (requires { value.begin(); }) {
    for (const Json& item : json) read_field(item, value.emplace_back());
  } else {
    list_fields(value, [&](auto& member, const Key& key) {
      if (const auto found = json.find(std::string(key.name)); found != json.end()) read_field(*found, member);
    });
  }
}

template <class T>
std::vector<Key> field_keys(std::vector<Key> keys = {}) {
  T value;
  list_fields(value, [&](const auto&, const Key& key) { keys.push_back(key); });
  return keys;
}

std::vector<Key> recovery_request_keys(std::vector<Key> keys) {
  keys.insert(keys.begin(),
              {{"guest", Kind::text, "Guest name or UUID."},
               {"site", Kind::text, "Instead of a guest: all guests that are replicated from this site."},
               {"point", Kind::time, "Use the newest recovery point at or before this time; by default the newest."},
               {"sequence", Kind::whole, "Instead of `point`: the number of one guest's recovery point."}});
  return keys;
}

std::vector<Key> recovery_result_keys(const Key& result) {
  return {{"guest", Kind::text, "Guest name."},
          {"uuid", Kind::text, "Guest UUID."},
          {"from", Kind::text, "The guest's host before the request."},
          {"to", Kind::text, "The replica's host."},
          result,
          {"error", Kind::text, "Why it did not start; empty on success."}};
}

}  // namespace

std::string text_of(const node::ClusterReplication& replication) { return to_text(write_field(replication)); }

Json drill_json(const node::ClusterDrill& drill) { return write_field(drill); }

node::ClusterReplication read_replication(const Json& json) {
  node::ClusterReplication replication;
  try {
    json.at("uuid").get_to(replication.uuid);
    read_field(json, replication);
  } catch (const Json::exception& error) {
    throw Error(Errc::protocol_error, std::string("invalid response from a host: ") + error.what());
  }
  return replication;
}

Json settings_json(const node::ReplicationSettings& settings) { return write_field(settings); }

void read_settings(const Json& request, node::ReplicationSettings& settings) {
  if (request.value("start_order", std::uint64_t{0}) > UINT32_MAX)
    throw Error(Errc::bad_value, "'start_order' is " + to_text(request["start_order"]) + "; expected 0 to 4294967295");
  read_field(request, settings);
}

node::DrillRequest read_drill_request(const Json& body) {
  node::DrillRequest drill;
  if (body.contains("point")) {
    drill.point = node::parse_timestamp(body.value("point", ""));
    if (!drill.point)
      throw Error(Errc::bad_value,
                  "'point' is " + to_text(body["point"]) + "; expected an RFC 3339 time such as 2026-12-21T22:30:00Z");
  }
  if (body.contains("sequence")) {
    if (drill.point || body.contains("site"))
      throw Error(Errc::bad_value, "'sequence' names one guest's point, so it excludes 'point' and 'site'");
    drill.sequence = body.value("sequence", std::uint64_t{0});
  }
  const double timeout = body.value("timeout_s", to_seconds(drill.timeout));
  if (timeout < 1 || timeout > 3600)
    throw Error(Errc::bad_value, "'timeout_s' is " + to_text(body["timeout_s"]) + "; expected 1 to 3600 seconds");
  drill.timeout = from_seconds(timeout);
  drill.check = body.value("check", "");
  return drill;
}

std::vector<Schema> replication_schemas() {
  constexpr bool is_request = true, or_none = true;
  std::vector<Key> settings = field_keys<node::ReplicationSettings>(
      {{"to", Kind::text, "The replica's host, or a site to choose one from. Required the first time."}});
  settings.push_back({"remove_hook", Kind::flag, "The same as an empty hook, for clients that omit empty strings."});
  return {
      {"Replication", "A replicated guest.", field_keys<node::ClusterReplication>()},
      {"RecoveryPoint", "A guest's disks at one instant.", field_keys<node::ClusterPoint>()},
      {"Drill", "A test boot of a replica.", field_keys<node::ClusterDrill>()},
      {"PreservedDisks", "Disks with writes that were never replicated.", field_keys<node::ClusterPreserved>()},
      {"ReplicationRequest", "Settings that are omitted keep their values.", settings, is_request},
      {"BackupReplication", "A guest's replication settings.",
       field_keys<node::ReplicationSettings>(
           {{"uuid", Kind::text, "Identifies the guest in a restore."},
            {"name", Kind::text, "Guest name."},
            {"from", Kind::text, "The guest's host. It becomes the replica's if the guest runs on `to` by then."},
            {"to", Kind::text, "The replica's host, or a bucket's URL."}})},
      {"StopReplicationOptions",
       "Options for stopping replication.",
       {{"force", Kind::flag, "Delete the replica even if the guest's host is unreachable."}},
       is_request},
      {"FailoverRequest", "Starts guests from their replicas.",
       recovery_request_keys(
           {{"confirm_lost", Kind::flag, "Confirms that their hosts are powered off. Needs the role admin."},
            {"accept_damage", Kind::flag, "Start the guest even if its replica is damaged."},
            {"no_undo", Kind::flag, "Do not keep the other recovery points. That saves a copy of the images."}}),
       is_request},
      {"DrillRequest", "Boots replicas without a network, and checks them.",
       recovery_request_keys({{"check", Kind::text, "A hook of the replica's host; by default the hypervisor's check."},
                              {"timeout_s", Kind::number, "For the check, from 1 to 3600; by default 300."}}),
       is_request},
      {"Failovers", "The failovers of one request.", {{"guests", Kind::objects, "In start order.", "GuestFailover"}}},
      {"Drills", "The drills of one request.", {{"guests", Kind::objects, "In start order.", "GuestDrill"}}},
      {"GuestFailover", "The guest runs once its replication's `from` equals this `to`.",
       recovery_result_keys(
           {"point", Kind::time, "Null after an error, or if the guest had failed over already.", "", or_none})},
      {"GuestDrill", "The drill's result appears in the guest's replication.",
       recovery_result_keys({"drill", Kind::object, "Null after an error.", "Drill", or_none})}};
}

}  // namespace dwcp::api
