#include "engine/api/archive_maintenance.hpp"

#include "engine/api/replication_documents.hpp"

namespace dwcp::api {
namespace {

using MaintenanceAction = archive::MaintenanceRequest::Action;

constexpr Key maintenance_action_key{
    "action", Kind::text, "A check, the default, reads every point. A pruning deletes, and needs the role admin.",
    "check|prune"};
constexpr std::chrono::days maintenance_keep_max{365};

Json guest_report_json(const archive::GuestReport& guest) {
  Json damaged = Json::array();
  for (const archive::DamagedPoint& point : guest.damaged)
    damaged.push_back({{"sequence", point.sequence},
                       {"time", point.time ? Json(node::to_text(*point.time)) : Json()},
                       {"problem", point.problem}});
  return {{"uuid", guest.uuid},
          {"guest", guest.vm.text},
          {"point_count", guest.points},
          {"damaged", std::move(damaged)},
          {"deleted_points", guest.pruned.points},
          {"deleted_packs", guest.pruned.packs},
          {"notes", guest.notes},
          {"problem", guest.problem}};
}

}  // namespace

Json maintenance_json(const node::MaintenanceJob& job, const std::string& host) {
  constexpr std::array states{"running", "succeeded", "failed"};
  Json guests = Json::array();
  for (const archive::GuestReport& guest : job.report.guests) guests.push_back(guest_report_json(guest));
  return {{"id", job.id},
          {"host", host},
          {"action", job.request.action == MaintenanceAction::check ? "check" : "prune"},
          {"url", job.url},
          {"quick", job.request.quick},
          {"dry_run", job.request.dry_run},
          {"state", states.at(static_cast<std::size_t>(job.state))},
          {"done_points", job.report.points_done},
          {"total_points", job.report.points_total},
          {"downloaded_bytes", job.report.downloaded.value},
          {"took_s", to_seconds(job.took)},
          {"guests", std::move(guests)},
          {"notes", job.report.notes},
          {"detail", job.detail}};
}

archive::MaintenanceRequest read_maintenance(const Json& body) {
  const std::string action = body.value("action", "check");
  if (action != "check" && action != "prune")
    throw Error(Errc::bad_value, "'action' is " + to_text(body["action"]) + "; expected check or prune");
  archive::MaintenanceRequest request;
  request.action = action == "check" ? MaintenanceAction::check : MaintenanceAction::prune;
  request.guest = body.value("guest", "");
  request.quick = body.value("quick", false);
  request.dry_run = body.value("dry_run", false);
  request.delete_unreadable = body.value("delete_unreadable", false);
  if (body.contains("keep_s")) {
    const double keep = body.value("keep_s", 0.0);
    if (keep < 0 || keep > to_seconds(maintenance_keep_max))
      throw Error(Errc::bad_value, "'keep_s' (--keep) is " + to_text(body["keep_s"]) + " seconds; expected 0s to 365d");
    request.keep = from_seconds(keep);
  }
  if (action == "check" && (request.keep || request.dry_run || request.delete_unreadable))
    throw Error(Errc::bad_value, "'keep_s', 'dry_run' and 'delete_unreadable' are options of a pruning only");
  if (action == "prune" && request.quick) throw Error(Errc::bad_value, "'quick' is an option of a check only");
  return request;
}

std::vector<Schema> maintenance_schemas() {
  return {
      {"BucketMaintenanceRequest",
       "Checks or prunes the archives in a bucket.",
       {{"url", Kind::text, "A bucket in the host's configuration.", "", false, true},
        {"guest", Kind::text, "Name or UUID; by default all guests."},
        {"host", Kind::text, "Where the job runs; by default the host that receives the request."},
        maintenance_action_key,
        {"quick", Kind::flag, "A check only finds missing and truncated data, and downloads none."},
        {"keep_s", Kind::number, "Deletes points that are this much older than the newest; by default none."},
        {"delete_unreadable", Kind::flag, "Also deletes points that cannot be read, and the data kept for them."},
        {"dry_run", Kind::flag, "Only counts what would be deleted."}},
       true},
      {"BucketMaintenance",
       "A job that checks or prunes a bucket. Its agent forgets it in a restart.",
       {{"id", Kind::text, "Job ID."},
        {"host", Kind::text, "Where it runs."},
        maintenance_action_key,
        {"url", Kind::text, "The bucket."},
        {"quick", Kind::flag, "As requested."},
        {"dry_run", Kind::flag, "As requested."},
        {"state", Kind::text, "It fails if any guest has a damaged point or a problem.", "running|succeeded|failed"},
        {"done_points", Kind::whole, "Progress through the recovery points."},
        {"total_points", Kind::whole, "The recovery points at the start."},
        {"downloaded_bytes", Kind::whole, "Disk data read from the bucket."},
        {"took_s", Kind::number, "0 until it has ended."},
        {"guests", Kind::objects, "Those that are done, by name.", "GuestMaintenance"},
        {"notes", Kind::texts, "What was repaired in the bucket as a whole."},
        {"detail", Kind::text, "Why the job could not read the bucket."}}},
      {"GuestMaintenance",
       "What a check or pruning did with one guest's archive.",
       {{"uuid", Kind::text, "Guest UUID."},
        {"guest", Kind::text, "Guest name."},
        {"point_count", Kind::whole, "Recovery points that passed the check, or that remain after pruning."},
        {"damaged", Kind::objects, "What a check has found, oldest first.", "DamagedPoint"},
        {"deleted_points", Kind::whole, "By a pruning."},
        {"deleted_packs", Kind::whole, "By a pruning. A pack holds up to about 16 MiB of disk data."},
        {"notes", Kind::texts, "Repairs, and other remarks."},
        {"problem", Kind::text, "Why the work on this guest is incomplete."}}},
      {"DamagedPoint",
       "A recovery point that cannot be restored.",
       {{"sequence", Kind::whole, "Its number."},
        {"time", Kind::time, "Null if it is unknown.", "", true},
        {"problem", Kind::text, "The first defect that was found."}}}};
}

}  // namespace dwcp::api
