#include "engine/api/messages/replication.hpp"

namespace dwcp::fields {

void describe(Table& field, node::ClusterPoint& point) {
  field.response("RecoveryPoint", "A guest's disks at one instant.");
  field("time", point.time, "The data is no older than this, by the clock of the replica's host.");
  field("quiesced", point.quiesced, "Whether the guest's file systems were frozen.");
  field("sequence", point.sequence, "The point's number. Numbers give the order, even if a clock was set back.");
}

void describe(Table& field, node::ClusterDrill& drill) {
  field.response("Drill", "A test boot of a replica.");
  field("id", drill.id, "Ascending for each replica.");
  field("state", drill.state, "Current state.").one_of("running|passed|failed");
  field("started_at", drill.started, "When it started.");
  field("recovery_time_s", drill.recovery_time, "From the start until the check ended.");
  field("data_age_s", drill.data_age, "The recovery point's age at the start.").range(-1e9, 1e9);
  field("detail", drill.detail, "What was checked, or why it failed.");
}

void describe(Table& field, node::ClusterFailoverJob& job) {
  field.response("FailoverJob", "A manual failover, an undo or a commit.");
  field("id", job.id, "As in the response to its request.");
  field("state", job.state, "A failed job leaves nothing pending. A running one retries after an `obstacle`.")
      .otherwise(node::ClusterFailoverJob::State::running);
  field("point", job.point, "The time of its recovery point; null while it waits for the guest's last round.");
  field("error", job.error, "Why it failed.");
  field("action", job.action, "What it does. A commit has no point.")
      .otherwise(node::ClusterFailoverJob::Action::failover);
}

void describe(Table& field, node::ClusterPreserved& disks) {
  field.response("PreservedDisks", "Disks with writes that were never replicated.");
  field("host", disks.host, "The host that has them.");
  field("time", disks.time, "When they were set aside.");
  field("paths", disks.paths, "The image files.");
  field("size_bytes", disks.size, "Their total size.");
}

void describe(Table& field, node::ClusterReplication& one) {
  field.response("Replication", "A replicated guest.");
  field("uuid", one.uuid, "Guest UUID.").required();
  field("guest", one.guest, "Guest name.");
  field("from", one.from, "The guest's host; empty once stopped.");
  field("to", one.to, "The replica's host; empty once the replica is deleted.");
  field("state", one.state, "Syncing is the first copy or a resync. Migrations and backups pause it.")
      .otherwise(node::ClusterReplication::State::failing);
  field("problem", one.source.problem, "Why replication makes no progress.");
  field("obstacle", one.replica.obstacle, "Why the guest does not, or could not, fail over.");
  field("hook_error", one.hook_error, "Why the last failover's hook failed. Any PUT clears it.");
  api::v1::add_settings(field, one.settings);
  field("lag_s", one.lag, "Age of the newest recovery point; null if none is known.").range(-1e9, 1e9);
  field("rpo_missed", one.rpo_missed, "Whether the RPO is missed now.");
  field("newest_point", one.replica.newest_point, "Null if none is known.");
  field("oldest_point", one.replica.oldest_point, "Null if none is known.");
  field("point_count", one.replica.point_count, "Recovery points; 0 if their host is unreachable.");
  field("history_bytes", one.replica.history, "Disk space that earlier recovery points use.");
  field("sent_bytes", one.source.sent, "Encoded bytes sent since the source's agent started.");
  field("backlog_bytes", one.source.backlog, "Changed data that has not been read yet.");
  field("compared_bytes", one.source.compared, "Progress while syncing.");
  field("to_compare_bytes", one.source.to_compare, "The total while syncing.");
  field("resyncs", one.source.resyncs, "Resyncs since the source's agent started.");
  field("rpo_misses", one.source.rpo_misses, "RPO misses since the source's agent started.");
  field("verifying", one.source.verifying, "Whether a verification is in progress.");
  field("repaired_bytes", one.source.repaired, "Damage that the last verification repaired.");
  field("preserved", one.preserved, "Disks from before a failover.");
  field("drills", one.replica.drills, "Oldest first. Lists and events have only the last.");
  field("points", one.replica.points, "Oldest first. Empty in lists and events.");
  field("checked_at", one.replica.checked_at, "When the last full check of the replica ended.");
  field("checking", one.replica.checking, "Whether a check of the replica is in progress.");
  field("damaged_bytes", one.replica.damaged, "Damage that a check has found, and that is not repaired yet.");
  field("damage_found_bytes", one.replica.found, "Damage that the latest check has found, repaired or not.");
  field("previous_replica", one.previous_replica,
        "The host that still has recovery points while `to` has none; otherwise empty.");
  field("kept_point_count", one.kept.point_count, "Recovery points from before a failover that is not committed yet.");
  field("kept_until", one.kept.until, "When those are deleted.");
  field("kept_points", one.kept.points, "Those points, oldest first. Empty in lists and events.");
  field("jobs", one.jobs, "The last four manual failovers of each of the two hosts, if it is reachable.");
}

}  // namespace dwcp::fields

namespace dwcp::api::v1 {
namespace {

void add_settings_of(fields::Table& field, auto& settings) {
  field("rpo_s", settings.rpo, "Recovery point objective: the largest acceptable lag. Initially 10.");
  field("keep_s", settings.keep, "How long earlier recovery points are kept. Initially 3600.");
  field("keep_space_bytes", settings.keep_space, "Disk space for earlier recovery points. Initially 1 GiB.");
  field("quiesce", settings.quiesce, "Whether the guest's file systems are frozen for each recovery point.");
  field("max_data_loss_s", settings.max_data_loss,
        "Above 0, the guest fails over automatically if it loses no more than this.");
  field("start_order", settings.start_order, "In a failover, guests with lower numbers start first.");
  field("hook", settings.hook, "A hook of the replica's host that runs after a failover; empty: none.");
}

}  // namespace

void ReplicationRequest::describe(fields::Table& field) {
  field.request("ReplicationRequest", "Settings that are omitted keep their values.");
  field("to", to, "The replica's host, or a site to choose one from. Required the first time.");
  add_settings_of(field, *this);
  field("remove_hook", remove_hook, "The same as an empty hook, for clients that omit empty strings.");
}

void ReplicationQuery::describe(fields::Table& field) {
  field.request("ReplicationQuery", "Filters, which must all match, and paging.");
  field("from", from, "Source host.");
  field("to", to, "Destination host.");
  field("rpo_missed", rpo_missed, "Whether the RPO is missed now.");
  add_paging(field);
}

void StopReplicationOptions::describe(fields::Table& field) {
  field.request("StopReplicationOptions", "Options for stopping replication.");
  field("force", force, "Delete the replica even if the guest's host is unreachable.").otherwise(false);
}

void RecoveryTarget::add_target(fields::Table& field) {
  field("guest", guest, "Guest name or UUID.");
  field("site", site, "Instead of a guest: all guests that are replicated from this site.");
  field("point", point, "Use the newest recovery point at or before this time; by default the newest.");
  field("sequence", sequence, "Instead of `point`: the number of one guest's recovery point.");
}

void FailoverRequest::describe(fields::Table& field) {
  field.request("FailoverRequest", "Starts guests from their replicas.");
  add_target(field);
  field("confirm_lost", confirm_lost, "Confirms that their hosts are powered off. Needs the role admin.");
  field("accept_damage", accept_damage, "Start the guest even if its replica is damaged.");
  field("no_undo", no_undo, "Do not keep the other recovery points. That saves a copy of the images.");
  field("power_off", power_off, "For an undo: power the running guest off, once the point is known to be usable.");
}

void DrillRequest::describe(fields::Table& field) {
  field.request("DrillRequest", "Boots replicas without a network, and checks them.");
  add_target(field);
  field("check", check, "A hook of the replica's host; by default the hypervisor's check.");
  field("timeout_s", timeout, "For the check, from 1 to 3600; by default 300.").range(1, 3600);
}

void GuestFailover::describe(fields::Table& field) {
  field.response("GuestFailover",
                 "The guest runs once `job` has succeeded, and its replication's `from` equals this `to`.");
  field("guest", guest, "Guest name.");
  field("uuid", uuid, "Guest UUID.");
  field("from", from, "The guest's host before the request.");
  field("to", to, "The replica's host.");
  field("point", point, "Null after an error, or if the guest had failed over already.");
  field("error", error, "Why it did not start; empty on success.");
  field("job", job, "An ID in the replication's `jobs`; empty after an automatic failover, and from older agents.");
}

void GuestDrill::describe(fields::Table& field) {
  field.response("GuestDrill", "The drill's result appears in the guest's replication.");
  field("guest", guest, "Guest name.");
  field("uuid", uuid, "Guest UUID.");
  field("from", from, "The guest's host before the request.");
  field("to", to, "The replica's host.");
  field("drill", drill, "Null after an error.");
  field("error", error, "Why it did not start; empty on success.");
}

void Failovers::describe(fields::Table& field) {
  field.response("Failovers", "The failovers of one request.");
  field("guests", guests, "In start order.");
}

void Drills::describe(fields::Table& field) {
  field.response("Drills", "The drills of one request.");
  field("guests", guests, "In start order.");
}

void SyncRequest::describe(fields::Table& field) {
  field.request("SyncRequest", "Asks for a recovery point that holds every write made before the request.");
  field("bucket", bucket, "In the guest's bucket instead of its replica.");
  field("last", last, "Fail unless the guest is shut off, and accept the newest point if nothing has changed since.");
}

void Sync::describe(fields::Table& field) {
  field.response(
      "Sync", "A request for a recovery point. A migration or a restart of the guest's agent ends it with status 404.");
  field("id", id, "Identifies the request.").required();
  field("guest", guest, "Guest name.");
  field("uuid", uuid, "Guest UUID.");
  field("to", to, "The replica's host, or the bucket's URL.");
  field("state", state, "It fails after 30 s of failed rounds.").required();
  field("problem", problem, "Why it makes no progress, or has failed.");
  field("remaining_bytes", remaining, "What the current round has not read or compared yet.");
}

void add_settings(fields::Table& field, node::ReplicationSettings& settings) { add_settings_of(field, settings); }

void ReplicationRequest::apply_to(node::ReplicationSettings& settings) const {
  if (remove_hook) settings.hook.clear();
  settings = {rpo.value_or(settings.rpo),
              keep.value_or(settings.keep),
              keep_space.value_or(settings.keep_space),
              quiesce.value_or(settings.quiesce),
              max_data_loss.value_or(settings.max_data_loss),
              start_order.value_or(settings.start_order),
              hook.value_or(settings.hook)};
}

}  // namespace dwcp::api::v1
