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
      ObjectTable<BucketFault>("buckets", "Requests to all buckets fail at random.")
          .optional("errors", &BucketFault::errors, "Share of requests that get status 503.")
          .optional("cuts", &BucketFault::cuts,
                    "Share of requests whose connection is cut. Half still take effect, some seconds later at most.")
          .optional("for", &BucketFault::lasting, "The duration; until the end by default.");
  return table;
}

DWCP_TABLE(FailoverEvent) {
  static const auto table =
      with_recovery_keys(
          ObjectTable<FailoverEvent>("failover", "Starts VMs from their replicas, and waits until they run."))
          .optional("confirm_lost", &FailoverEvent::confirm_lost, "Confirm that their hosts are off, as `lost` does.")
          .optional("accept_damage", &FailoverEvent::accept_damage, "Start the VM even if its replica is damaged.")
          .optional("no_undo", &FailoverEvent::no_undo, "Do not keep the other recovery points.");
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
