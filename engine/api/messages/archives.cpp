#include "engine/api/messages/archives.hpp"

namespace dwcp::api::v1 {

void Archive::describe(fields::Table& field) {
  field.response("Archive", "A guest that is replicated to a bucket.");
  field("uuid", uuid, "Guest UUID.").required();
  field("guest", guest, "Guest name.");
  field("to", to, "The URL of a bucket in the configuration of the guest's host.");
  field("rpo_s", rpo, "The largest acceptable lag. Initially 900.");
  field("keep_s", keep, "How long earlier recovery points are kept. Initially a week.");
  field("quiesce", quiesce, "Whether the guest's file systems are frozen for each point.");
  field("from", from, "The guest's host; empty if no host has it.");
  field("state", state, "Syncing reads all of the disks. Migrations and backups pause it.")
      .one_of("syncing|replicating|paused|guest_off|failing|source_unreachable|stopped");
  field("problem", problem, "Why it makes no progress.");
  field("warning", warning, "A problem that does not stop new points, such as denied deletions.");
  field("stale", stale, "Another host or cluster has taken over the archive, so this one writes nothing.");
  field("lag_s", lag, "Age of the newest recovery point; null if none is known.").range(-1e9, 1e9);
  field("rpo_missed", rpo_missed, "Whether the guest's host reports that the RPO is missed now.");
  field("sent_bytes", sent, "Uploaded since the host's agent started.");
  field("backlog_bytes", backlog, "What the current round has not read yet.");
  field("stored_bytes", stored, "The size of all its data in the bucket.");
  field("point_count", point_count, "Recovery points.");
  field("newest_point", newest_point, "Null if none is known.");
  field("points", points, "Oldest first. Empty unless the request names the guest.");
}

void ArchiveRequest::describe(fields::Table& field) {
  field.request("ArchiveRequest", "Settings that are omitted keep their values.");
  field("to", to, "The URL of a bucket in the configuration of the guest's host.");
  field("rpo_s", rpo, "The largest acceptable lag. Initially 900.");
  field("keep_s", keep, "How long earlier recovery points are kept. Initially a week.");
  field("quiesce", quiesce, "Whether the guest's file systems are frozen for each point.");
}

void BucketQuery::describe(fields::Table& field) {
  field.request("BucketQuery", "Selects a bucket.");
  field("url", url, "A bucket in the host's configuration.").required();
  field("guest", guest, "Only guests with this name or UUID, with their recovery points.");
  field("host", host, "The host that reads it; by default the one that receives the request.");
}

void BucketGuest::describe(fields::Table& field) {
  field.response("BucketGuest", "A guest in a bucket.");
  field("uuid", uuid, "Guest UUID.");
  field("guest", guest, "Guest name.");
  field("problem", problem, "Why its newest recovery point cannot be read.");
  field("writer", writer, "The host that wrote its newest point; empty for dwcp 0.3.0.");
  field("epoch", epoch, "That writer's epoch, which rises with each new writer.");
  field("disk_bytes", disk, "The size of its disks.");
  field("stored_bytes", stored, "The size of all its data in the bucket.");
  field("point_count", point_count, "Recovery points.");
  field("newest_point", newest_point, "Null if none is known.");
  field("points", points, "Oldest first. Empty unless the request names the guest.");
}

void Bucket::describe(fields::Table& field) {
  field.response("Bucket", "What a bucket holds, from any cluster.");
  field("guests", guests, "By name.");
}

void BucketRecoveryRequest::describe(fields::Table& field) {
  field.request("BucketRecoveryRequest", "Reads a recovery point from a bucket.");
  field("url", url, "A bucket in the host's configuration.").required();
  field("guest", guest, "Name or UUID. Optional if the bucket has one guest.");
  field("host", host, "Where the job runs; by default the host that receives the request.");
  field("action", action,
        "A restore, the default, defines the guest. A discard cancels the guest's job, and deletes its downloads.");
  field("point", point, "Use the newest recovery point at or before this time; by default the newest.");
  field("sequence", sequence, "Use the recovery point with this number instead.");
  field("start", start, "Also start the restored guest. Needs confirm_lost.");
  field("confirm_lost", confirm_lost, "Confirms that the original guest is off. Needs the role admin.");
  field("check", check, "For a drill: a hook of the host; by default the hypervisor's check.");
  field("timeout_s", timeout, "For that check, from 1 to 3600; by default 300.").range(1, 3600);
}

void BucketRecovery::describe(fields::Table& field) {
  field.response("BucketRecovery", "A job that reads a recovery point. Its agent forgets it in a restart.");
  field("id", id, "Job ID.");
  field("host", host, "Where it runs.");
  field("action", action,
        "A restore, the default, defines the guest. A discard cancels the guest's job, and deletes its downloads.");
  field("url", url, "The bucket.");
  field("uuid", uuid, "Guest UUID.");
  field("guest", guest, "Guest name.");
  field("point", point, "Null for a discard.");
  field("sequence", sequence, "The point's number; 0 for a discard.");
  field("state", state, "A drill checks its guest, and a restore that the original is off.");
  field("done_bytes", done, "Progress through the disks.");
  field("total_bytes", total, "The size of the disks.");
  field("downloaded_bytes", downloaded, "Disk data read from the bucket.");
  field("took_s", took, "0 until it has ended.");
  field("data_age_s", data_age, "The recovery point's age at the start.").range(-1e9, 1e9);
  field("detail", detail, "What a drill has checked, or why the job failed.");
  field("warning", warning, "A problem that did not end the job.");
}

void BucketMaintenanceRequest::describe(fields::Table& field) {
  field.request("BucketMaintenanceRequest", "Checks or prunes the archives in a bucket.");
  field("url", url, "A bucket in the host's configuration.").required();
  field("guest", guest, "Name or UUID; by default all guests.");
  field("host", host, "Where the job runs; by default the host that receives the request.");
  field("action", action, "A check, the default, reads every point. A pruning deletes, and needs the role admin.");
  field("quick", quick, "A check only finds missing and truncated data, and downloads none.");
  field("keep_s", keep, "Deletes points that are this much older than the newest; by default none.")
      .range(0, 365 * 24 * 3600)
      .expecting("seconds, from 0s to 365d (--keep)");
  field("delete_unreadable", delete_unreadable, "Also deletes points that cannot be read, and the data kept for them.");
  field("dry_run", dry_run, "Only counts what would be deleted.");
}

void DamagedPoint::describe(fields::Table& field) {
  field.response("DamagedPoint", "A recovery point that cannot be restored.");
  field("sequence", sequence, "Its number.");
  field("time", time, "Null if it is unknown.");
  field("problem", problem, "The first defect that was found.");
}

void GuestMaintenance::describe(fields::Table& field) {
  field.response("GuestMaintenance", "What a check or pruning did with one guest's archive.");
  field("uuid", uuid, "Guest UUID.");
  field("guest", guest, "Guest name.");
  field("point_count", point_count, "Recovery points that passed the check, or that remain after pruning.");
  field("damaged", damaged, "What a check has found, oldest first.");
  field("deleted_points", deleted_points, "By a pruning.");
  field("deleted_packs", deleted_packs, "By a pruning. A pack holds up to about 16 MiB of disk data.");
  field("notes", notes, "Repairs, and other remarks.");
  field("problem", problem, "Why the work on this guest is incomplete.");
}

void BucketMaintenance::describe(fields::Table& field) {
  field.response("BucketMaintenance", "A job that checks or prunes a bucket. Its agent forgets it in a restart.");
  field("id", id, "Job ID.");
  field("host", host, "Where it runs.");
  field("action", action, "A check, the default, reads every point. A pruning deletes, and needs the role admin.");
  field("url", url, "The bucket.");
  field("quick", quick, "As requested.");
  field("dry_run", dry_run, "As requested.");
  field("state", state, "It fails if any guest has a damaged point or a problem.");
  field("done_points", done_points, "Progress through the recovery points.");
  field("total_points", total_points, "The recovery points at the start.");
  field("downloaded_bytes", downloaded, "Disk data read from the bucket.");
  field("took_s", took, "0 until it has ended.");
  field("guests", guests, "Those that are done, by name.");
  field("notes", notes, "What was repaired in the bucket as a whole.");
  field("detail", detail, "Why the job could not read the bucket.");
}

}  // namespace dwcp::api::v1
