#include "engine/api/archive_documents.hpp"

#include "engine/api/archive_maintenance.hpp"
#include "engine/api/replication_documents.hpp"

namespace dwcp::api {
namespace {

constexpr std::array<std::string_view, 4> recovery_actions{"restore", "drill", "verify", "discard"};
constexpr Key recovery_action_key{
    "action", Kind::text,
    "A restore, the default, defines the guest. A discard cancels the guest's job, and deletes its downloads.",
    "restore|drill|verify|discard"};

void add_archive_points(Json& json, const std::vector<archive::PointEntry>& points) {
  json["point_count"] = points.size();
  json["newest_point"] = points.empty() ? Json() : Json(node::to_text(points.back().time));
  json["points"] = Json::array();
  for (const archive::PointEntry& point : points)
    json["points"].push_back(
        {{"time", node::to_text(point.time)}, {"quiesced", point.quiesced}, {"sequence", point.sequence}});
}

std::vector<Key> archived_guest_keys(std::vector<Key> keys) {
  keys.insert(keys.begin(), {{"uuid", Kind::text, "Guest UUID."}, {"guest", Kind::text, "Guest name."}});
  keys.insert(keys.end(),
              {{"stored_bytes", Kind::whole, "The size of all its data in the bucket."},
               {"point_count", Kind::whole, "Recovery points."},
               {"newest_point", Kind::time, "Null if none is known.", "", true},
               {"points", Kind::objects, "Oldest first. Empty unless the request names the guest.", "RecoveryPoint"}});
  return keys;
}

std::vector<Key> archive_setting_keys(std::vector<Key> keys) {
  keys.insert(keys.begin(), {{"to", Kind::text, "The URL of a bucket in the configuration of the guest's host."},
                             {"rpo_s", Kind::number, "The largest acceptable lag. Initially 900."},
                             {"keep_s", Kind::number, "How long earlier recovery points are kept. Initially a week."},
                             {"quiesce", Kind::flag, "Whether the guest's file systems are frozen for each point."}});
  return keys;
}

std::vector<Schema> bucket_recovery_schemas() {
  return {{"BucketRecoveryRequest",
           "Reads a recovery point from a bucket.",
           {{"url", Kind::text, "A bucket in the host's configuration.", "", false, true},
            {"guest", Kind::text, "Name or UUID. Optional if the bucket has one guest."},
            {"host", Kind::text, "Where the job runs; by default the host that receives the request."},
            recovery_action_key,
            {"point", Kind::time, "Use the newest recovery point at or before this time; by default the newest."},
            {"sequence", Kind::whole, "Use the recovery point with this number instead."},
            {"start", Kind::flag, "Also start the restored guest. Needs confirm_lost."},
            {"confirm_lost", Kind::flag, "Confirms that the original guest is off. Needs the role admin."},
            {"check", Kind::text, "For a drill: a hook of the host; by default the hypervisor's check."},
            {"timeout_s", Kind::number, "For that check, from 1 to 3600; by default 300."}},
           true},
          {"BucketRecovery",
           "A job that reads a recovery point. Its agent forgets it in a restart.",
           {{"id", Kind::text, "Job ID."},
            {"host", Kind::text, "Where it runs."},
            recovery_action_key,
            {"url", Kind::text, "The bucket."},
            {"uuid", Kind::text, "Guest UUID."},
            {"guest", Kind::text, "Guest name."},
            {"point", Kind::time, "Null for a discard.", "", true},
            {"sequence", Kind::whole, "The point's number; 0 for a discard."},
            {"state", Kind::text, "A drill checks its guest, and a restore that the original is off.",
             "downloading|checking|succeeded|failed"},
            {"done_bytes", Kind::whole, "Progress through the disks."},
            {"total_bytes", Kind::whole, "The size of the disks."},
            {"downloaded_bytes", Kind::whole, "Disk data read from the bucket."},
            {"took_s", Kind::number, "0 until it has ended."},
            {"data_age_s", Kind::number, "The recovery point's age at the start."},
            {"detail", Kind::text, "What a drill has checked, or why the job failed."},
            {"warning", Kind::text, "A problem that did not end the job."}}}};
}

}  // namespace

Json archive_json(const node::ReplicationPolicy& policy, const std::string& host, const node::ArchiveStatus& status) {
  Json json{{"uuid", policy.guest},
            {"guest", policy.vm.text},
            {"from", host},
            {"to", policy.replica.text},
            {"state", node::name_of(static_cast<node::ClusterReplication::State>(status.state))},
            {"problem", status.problem},
            {"warning", status.warning},
            {"stale", status.stale},
            {"rpo_s", to_seconds(policy.settings.rpo)},
            {"keep_s", to_seconds(policy.settings.keep)},
            {"quiesce", policy.settings.quiesce},
            {"lag_s", status.lag ? Json(to_seconds(*status.lag)) : Json()},
            {"rpo_missed", status.rpo_missed},
            {"sent_bytes", status.sent.value},
            {"backlog_bytes", status.backlog.value},
            {"stored_bytes", status.stored.value}};
  add_archive_points(json, status.points);
  return json;
}

Json bucket_json(const std::vector<archive::Summary>& guests, bool with_points) {
  Json list = Json::array();
  for (const archive::Summary& guest : guests) {
    list.push_back({{"uuid", guest.uuid},
                    {"guest", guest.vm.text},
                    {"problem", guest.problem},
                    {"writer", guest.claim.writer.host.text},
                    {"epoch", guest.claim.epoch},
                    {"disk_bytes", guest.disks_size.value},
                    {"stored_bytes", guest.stored_size.value}});
    add_archive_points(list.back(), guest.points);
    if (!with_points) list.back()["points"].clear();
  }
  return {{"guests", std::move(list)}};
}

Json bucket_recovery_json(const node::BucketRecovery& job, const std::string& host) {
  constexpr std::array states{"downloading", "checking", "succeeded", "failed"};
  return {{"id", job.id},
          {"host", host},
          {"action", recovery_actions.at(static_cast<std::size_t>(job.request.action))},
          {"url", job.request.url},
          {"uuid", job.uuid},
          {"guest", job.vm.text},
          {"point", job.point.sequence == 0 ? Json() : Json(node::to_text(job.point.time))},
          {"sequence", job.point.sequence},
          {"state", states.at(static_cast<std::size_t>(job.state))},
          {"done_bytes", job.progress.done.value},
          {"total_bytes", job.progress.total.value},
          {"downloaded_bytes", job.progress.downloaded.value},
          {"took_s", to_seconds(job.took)},
          {"data_age_s", to_seconds(job.data_age)},
          {"detail", job.detail},
          {"warning", job.progress.warning}};
}

node::BucketRecoveryRequest read_bucket_recovery(const Json& body) {
  using Action = node::BucketRecoveryRequest::Action;
  const auto* const action = std::ranges::find(recovery_actions, body.value("action", "restore"));
  if (action == recovery_actions.end())
    throw Error(Errc::bad_value,
                "'action' is " + to_text(body["action"]) + "; expected restore, drill, verify or discard");
  node::BucketRecoveryRequest request;
  request.action = static_cast<Action>(action - recovery_actions.begin());
  request.url = archive::parse_url(body.value("url", "")).value().text;
  request.guest = body.value("guest", "");
  request.intent = {body.value("start", false), body.value("confirm_lost", false)};
  request.drill = read_drill_request(body);
  if (request.drill.point) request.point = std::chrono::floor<std::chrono::seconds>(*request.drill.point);
  request.sequence = request.drill.sequence;
  if (request.action != Action::restore && (request.intent.start || request.intent.confirm_lost))
    throw Error(Errc::bad_value, "'start' and 'confirm_lost' are options of a restore only");
  if (request.action != Action::drill && !request.drill.check.empty())
    throw Error(Errc::bad_value, "'check' is an option of a drill only");
  return request;
}

std::vector<Schema> archive_schemas() {
  std::vector<Schema> all{
      {"Archive", "A guest that is replicated to a bucket.",
       archived_guest_keys(archive_setting_keys(
           {{"from", Kind::text, "The guest's host; empty if no host has it."},
            {"state", Kind::text, "Syncing reads all of the disks. Migrations and backups pause it.",
             "syncing|replicating|paused|guest_off|failing|source_unreachable|stopped"},
            {"problem", Kind::text, "Why it makes no progress."},
            {"warning", Kind::text, "A problem that does not stop new points, such as denied deletions."},
            {"stale", Kind::flag, "Another host or cluster has taken over the archive, so this one writes nothing."},
            {"lag_s", Kind::number, "Age of the newest recovery point; null if none is known.", "", true},
            {"rpo_missed", Kind::flag, "Whether the guest's host reports that the RPO is missed now."},
            {"sent_bytes", Kind::whole, "Uploaded since the host's agent started."},
            {"backlog_bytes", Kind::whole, "What the current round has not read yet."}}))},
      {"ArchiveRequest", "Settings that are omitted keep their values.", archive_setting_keys({}), true},
      {"BucketQuery",
       "Selects a bucket.",
       {{"url", Kind::text, "A bucket in the host's configuration.", "", false, true},
        {"guest", Kind::text, "Only guests with this name or UUID, with their recovery points."},
        {"host", Kind::text, "The host that reads it; by default the one that receives the request."}},
       true},
      {"Bucket", "What a bucket holds, from any cluster.", {{"guests", Kind::objects, "By name.", "BucketGuest"}}},
      {"BucketGuest", "A guest in a bucket.",
       archived_guest_keys({{"problem", Kind::text, "Why its newest recovery point cannot be read."},
                            {"writer", Kind::text, "The host that wrote its newest point; empty for dwcp 0.3.0."},
                            {"epoch", Kind::whole, "That writer's epoch, which rises with each new writer."},
                            {"disk_bytes", Kind::whole, "The size of its disks."}})}};
  std::ranges::move(bucket_recovery_schemas(), std::back_inserter(all));
  std::ranges::move(maintenance_schemas(), std::back_inserter(all));
  return all;
}

}  // namespace dwcp::api
