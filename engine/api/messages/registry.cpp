#include "engine/api/messages/registry.hpp"

namespace dwcp::api::v1 {

void RegistryGroup::describe(fields::Table& field) {
  field.response("RegistryGroup", "The consensus group that records guest ownership within one trust domain.");
  field("domain", domain, "The name in registry.domains.");
  field("hosts", hosts, "Group members.");
  field("guests", guests, "Number of guests that the group manages.");
  field("here", here, "Whether the responding host is a member. Only members know the remaining fields.");
  field("leader", leader, "The group's leader.").null_if_empty();
  field("no_majority_s", no_majority, "Time without quorum; null if there is a quorum.");
  field("trouble", trouble, "The error that keeps this host from participating; empty if none.");
}

void RegistryHost::describe(fields::Table& field) {
  field.response("RegistryHost", "A registry member.");
  field("name", name, "Host name.");
  field("part", part, "The host's role: client, learner or voter.").one_of("asks|learns|votes");
  field("witness", witness, "Whether the host is a voter without guests.");
  field("durable", durable, "The last log entry on the disk of a voter or learner.");
  field("silent_s", silent, "Time since the leader last heard from the host.");
  field("domain", domain, "The host's trust domain, if there are several.").null_if_empty();
}

void KeptPlan::describe(fields::Table& field) {
  field.response("KeptPlan", "A plan that another agent resumes if its agent fails.");
  field("id", id, "ID of the original plan.");
  field("host", host, "The host that runs the plan.");
  field("subject", subject, "Human-readable scope of the evacuation or rebalancing.");
  field("by", by, "Deadline; null if none.").timestamp().null_if_empty();
  field("asked_by", asked_by, "The requester, if known.");
  field("asked_at", asked_at, "Request time.").timestamp();
}

void WaitingGuest::describe(fields::Table& field) {
  field.response("WaitingGuest",
                 "A protected guest that awaits a restart because its host is confirmed dead or could not start it.");
  field("name", name, "Guest name.");
  field("uuid", uuid, "Unique in the cluster.");
  field("host", host, "The guest's last host.");
  field("next", next, "The host that will start the guest.").null_if_empty();
  field("text", text, "Which hosts failed to start the guest, why, and the remedy.");
}

void Registry::describe(fields::Table& field) {
  field.response("Registry", "Status of the registry, which resolves guest ownership when a host is unreachable.");
  field("part", part, "The responding host's role: none, client, learner or voter.").one_of("none|asks|learns|votes");
  field("leader", leader, "The current leader.").null_if_empty();
  field("term", term, "Increases with each election.");
  field("decided", decided, "Number of committed entries.");
  field("commit_s", commit, "Commit latency; null before this host's first request.");
  field("no_majority_s", no_majority, "Time without quorum; null if there is a quorum.");
  field("trouble", trouble, "The error that keeps this host from participating; empty if none.");
  field("guests", guests, "Number of guests with a recorded owner.");
  field("protected", protected_guests, "Number of guests that restart elsewhere when their host is confirmed dead.");
  field("fence", fence, "The fence agent that powers off lost hosts and confirms them dead; null if fencing is manual.")
      .null_if_empty();
  field("fence_trouble", fence_trouble, "Why fencing a host failed; empty if it did not.");
  field("protocol", protocol, "The consensus protocol; simplex with several trust domains.")
      .one_of("raft|simplex|etcd");
  field("may_lie", may_lie, "Number of Byzantine voters tolerated, even if they collude.");
  field("passes_on", passes_on, "The pending reconfiguration and what it waits for; empty if none.");
  field("groups", groups, "Trust domains with a consensus group for their own guests.");
  field("lost", lost, "Hosts that are confirmed dead.");
  field("hosts", hosts, "All registry members.");
  field("plans", plans, "Plans in progress.");
  field("waiting", waiting, "Protected guests that are down.");
  field("discarded", discarded, "In the response to a recovery: what it has discarded.");
}

}  // namespace dwcp::api::v1
