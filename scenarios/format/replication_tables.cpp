// The keys of replication, failover and drills.
#include "scenarios/format/table.hpp"

#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/known_names.hpp"

namespace dwcp::config {

using namespace scenarios;

namespace {

template <class T>
ObjectTable<T> with_replication_keys(ObjectTable<T> table) {
  return table
      .required("to", &T::to, "The host or site of the replica, or the URL of one of `agent.buckets`.",
                StandsFor{a_host_or_site})
      .optional("rpo", &T::rpo, "Recovery point objective: the age that the newest recovery point should not exceed.")
      .optional("keep", &T::keep, "How long earlier recovery points are kept.")
      .optional("keep_space", &T::keep_space, "The space for earlier recovery points.")
      .optional("quiesce", &T::quiesce, "Freeze the guest's file systems for each recovery point.")
      .optional("max_data_loss", &T::max_data_loss, "Fail over automatically if no more than this is lost.")
      .optional("start_order", &T::start_order, "Lower numbers start first in a failover.")
      .optional("hook", &T::hook, "The entry of `agent.hooks` that runs after a failover.");
}

template <class T>
ObjectTable<T> with_recovery_keys(ObjectTable<T> table) {
  return table.optional("vm", &T::vm, "The VM.", StandsFor{a_vm})
      .optional("site", &T::site, "Instead of `vm`: all replicated VMs of this site.", StandsFor{a_site})
      .optional("point", &T::point, "Use the newest recovery point up to this time, from the start of the run.",
                OrTimeOfDay{})
      .optional("sequence", &T::sequence, "Instead of `point`: the number of a recovery point. The first one is 1.")
      .optional("from", &T::from,
                "With `vm`: download the point from this bucket to the host `via`, as `dwcp restore` does.")
      .exactly_one_of({"vm", "site"})
      .shorthand("vm");
}

}  // namespace

DWCP_TABLE(ReplicationKeys) {
  static const auto table =
      with_replication_keys(
          ObjectTable<ReplicationKeys>("replication", "The options of `dwcp replicate`, with its defaults."))
          .shorthand("to");
  return table;
}

DWCP_TABLE(ReplicateEvent) {
  static const auto table =
      with_replication_keys(ObjectTable<ReplicateEvent>("replicate", "Starts replication, or changes its settings.")
                                .required("vm", &ReplicateEvent::vm, "The VM.", StandsFor{a_vm}))
          .optional("wait", &ReplicateEvent::wait, "The event ends only when there is a recovery point.");
  return table;
}

DWCP_TABLE(BucketFault) {
  static const auto table =
      ObjectTable<BucketFault>("buckets", "Requests to all buckets fail, or get wrong responses.")
          .optional("errors", &BucketFault::errors, "Share of requests that get status 503.")
          .optional("cuts", &BucketFault::cuts,
                    "Share of requests whose connection is cut. Half still take effect, some seconds later at most.")
          .optional("wrong_reads", &BucketFault::wrong_reads,
                    "Share of downloads that have a wrong bit, are short or empty, return another object, or get "
                    "status 404. The stored object is intact.")
          .optional("denied_deletes", &BucketFault::denied_deletes, "Share of deletions that are denied.")
          .optional("immutable", &BucketFault::immutable, "No object can be replaced or deleted.")
          .optional("full", &BucketFault::full, "Uploads fail, because the quota is reached.")
          .optional("host", &BucketFault::host, "Only the requests of this host are affected.", StandsFor{a_host})
          .optional("for", &BucketFault::lasting, "The duration; until the end by default.");
  return table;
}

DWCP_TABLE(TamperFault) {
  static const auto table =
      ObjectTable<TamperFault>("tamper", "Stored data changes without the agents being told.")
          .required("vm", &TamperFault::vm, "The VM. Nothing happens while it has no replica or objects.",
                    StandsFor{a_vm})
          .optional("how", &TamperFault::how,
                    "`replace`: with old contents; `cut`: to half the size; `delete`; `change`: one block, in place; "
                    "`misread`: the next read is wrong, and the data stays intact.")
          .optional("bucket", &TamperFault::bucket,
                    "Hits one of its packs or points in a bucket, instead of its replica's images.")
          .shorthand("vm");
  return table;
}

DWCP_TABLE(ReturningWriterFault) {
  static const auto table =
      ObjectTable<ReturningWriterFault>(
          "returning_writer",
          "A host loses its links and its buckets, and its guests keep running. It reaches the buckets again before "
          "the cluster. A guest that a `failover` event starts meanwhile runs twice until the host rejoins.")
          .required("host", &ReturningWriterFault::host, "The host.", StandsFor{a_host})
          .optional("for", &ReturningWriterFault::lasting, "The time until it reaches the buckets again.")
          .optional("rejoin_after", &ReturningWriterFault::rejoin_after, "The time from then until its links are back.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(FailoverEvent) {
  static const auto table =
      with_recovery_keys(
          ObjectTable<FailoverEvent>("failover", "Starts VMs from their replicas, and waits until they run."))
          .optional("confirm_lost", &FailoverEvent::confirm_lost, "Confirm that their hosts are off, as `lost` does.")
          .optional("accept_damage", &FailoverEvent::accept_damage, "Start the VM even if its replica is damaged.")
          .optional("no_undo", &FailoverEvent::no_undo, "Do not keep the other recovery points.")
          .optional("power_off", &FailoverEvent::power_off, "For an undo: power the running VM off first.");
  return table;
}

DWCP_TABLE(DrillEvent) {
  static const auto table =
      with_recovery_keys(
          ObjectTable<DrillEvent>("drill", "Boots and checks replicas. A failed drill counts as a refused request."))
          .optional("check", &DrillEvent::check, "The entry of `agent.hooks` that checks the guest.")
          .optional("timeout", &DrillEvent::timeout, "Time limit of the check.");
  return table;
}

}  // namespace dwcp::config
