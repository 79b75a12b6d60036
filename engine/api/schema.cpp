#include "engine/api/schema.hpp"

#include <algorithm>

#include "engine/api/operation_schemas.hpp"
#include "engine/api/request_schemas.hpp"
#include "engine/base/error.hpp"

namespace dwcp::api {
namespace {

constexpr bool null = true;

Schema cluster() {
  return {"Cluster",
          "Cluster summary.",
          {{"cluster", Kind::text, "The cluster's name."},
           {"answered_by", Kind::text, "The responding host."},
           {"version", Kind::text, "The responding agent's version."},
           {"you", Kind::object, "The caller; null on the local socket.", "You", null},
           {"time", Kind::time, "Current time."},
           {"hosts", Kind::whole, "Number of known hosts."},
           {"hosts_alive", Kind::whole, "Number of reachable hosts."},
           {"guests", Kind::whole, "Number of guests on all hosts."},
           {"migrations_running", Kind::whole, "Number of migrations in progress on all hosts."}}};
}

Schema state() {
  return {"State",
          "A snapshot of the cluster state.",
          {{"cluster", Kind::object, "Cluster summary.", "Cluster"},
           {"hosts", Kind::objects, "All hosts.", "Host"},
           {"guests", Kind::objects, "All guests.", "Guest"},
           {"paths", Kind::objects, "The paths between hosts.", "Path"},
           {"migrations", Kind::objects, "The newest first.", "Migration"},
           {"plans", Kind::objects, "The newest first.", "Plan"},
           {"replications", Kind::objects, "Replicated guests.", "Replication"}}};
}

Schema you() {
  return {"You",
          "The caller, as identified by its certificate.",
          {{"name", Kind::text, "User or host name."},
           {"role", Kind::text, "The caller's role.", "viewer|operator|admin|host"}}};
}

Schema host() {
  return {"Host",
          "One host. An unreachable host shows its last known values; unknown values are null.",
          {{"name", Kind::text, "Unique in the cluster."},
           {"state", Kind::text, "Reachability.", "alive|suspect|dead|unknown"},
           {"known_s_ago", Kind::number, "Age of these values.", "", null},
           {"text", Kind::text, "The host's problem; empty if none."},
           {"version", Kind::text, "Agent version.", "", null},
           {"ready", Kind::flag, "Whether the host accepts migrations.", "", null},
           {"uptime_s", Kind::number, "Agent uptime.", "", null},
           {"endpoints", Kind::texts, "ADDRESS:PORTs where its agent listens.", "", null},
           {"takes_guests", Kind::flag, "False during evacuation and in maintenance mode.", "", null},
           {"processors", Kind::whole, "Number of CPUs.", "", null},
           {"processors_used", Kind::number, "Number of busy CPUs.", "", null},
           {"memory_bytes", Kind::whole, "Total memory.", "", null},
           {"memory_free_bytes", Kind::whole, "Memory available for more guests.", "", null},
           {"guests", Kind::whole, "Number of guests.", "", null},
           {"incoming", Kind::whole, "Number of incoming migrations.", "", null},
           {"outgoing", Kind::whole, "Number of outgoing migrations.", "", null},
           {"hand_overs_unsettled", Kind::whole, "Hand-overs that await another host's response.", "", null},
           {"site", Kind::text, "The host's site; empty if not configured.", "", null},
           {"rack", Kind::text, "The rack within the site; empty if not configured.", "", null},
           {"has", Kind::texts, "Labels that placement rules can require, such as gpu.", "", null},
           {"port_bps", Kind::whole, "The host's link speed; null if not configured.", "", null},
           {"uplink_bps", Kind::whole, "The rack's uplink speed; null if not configured.", "", null},
           {"price", Kind::object, "Null if not configured.", "HostPrice", null}}};
}

Schema guest() {
  return {
      "Guest",
      "One virtual machine, listed once, at the host that owns it.",
      {{"uuid", Kind::text, "Unique in the cluster."},
       {"name", Kind::text, "The guest's name, which need not be unique across hosts."},
       {"host", Kind::text, "The owning host."},
       {"state", Kind::text, "Run state.", "running|paused|off"},
       {"memory_bytes", Kind::whole, "Memory size."},
       {"vcpus", Kind::whole, "Number of vCPUs."},
       {"note", Kind::text, "What is pending while ownership is unresolved."},
       {"migration", Kind::text, "ID of the migration in progress.", "", null},
       {"protected", Kind::flag, "Whether the guest restarts on another host if its host is lost."},
       {"tie", Kind::text, "Why this protected guest cannot fail over now; empty if it can."},
       {"duplicates", Kind::texts, "Split brain: hosts with a second copy, running or paused by dwcp."},
       {"cpu_forecast", Kind::object, "Mean busy CPUs over the next 30 minutes; null until measured.", "Range", null},
       {"indexed_on", Kind::texts, "Hosts that had an index of its shared disks at the last dry run."}}};
}

Schema path() {
  return {"Path",
          "One host's measurements of its path to another.",
          {{"from", Kind::text, "Source host."},
           {"to", Kind::text, "Destination host."},
           {"mode", Kind::text, "The path's mode; null if not yet known.", "datacenter|hybrid|internet", null},
           {"insisted", Kind::flag, "Whether the configuration fixes the mode, regardless of measurements."},
           {"epoch", Kind::whole, "Increases with each mode change."},
           {"rtt_s", Kind::number, "Round-trip time, excluding self-induced queueing."},
           {"rate_bps", Kind::whole, "Payload throughput; 0 if unknown."},
           {"rate_is_least", Kind::flag, "Whether rate_bps is only a lower bound."},
           {"loss", Kind::number, "Recent segment loss ratio."},
           {"text", Kind::text, "Human-readable summary."}}};
}

Schema migration() {
  return {"Migration",
          "A live migration of one guest.",
          {{"id", Kind::text, "Unique in the cluster."},
           {"guest", Kind::text, "Guest name."},
           {"uuid", Kind::text, "Guest UUID."},
           {"from", Kind::text, "Source host."},
           {"to", Kind::text, "Destination host or ADDRESS:PORT."},
           {"state", Kind::text, "Current state.", "waiting|running|ended"},
           {"outcome", Kind::text, "The result, once the migration has ended.",
            "completed|rolled_back|cancelled|undecided|guest_ended|failed", null},
           {"reason", Kind::text, "Why it was not completed."},
           {"asked_by", Kind::text, "The requester, if known."},
           {"asked_at", Kind::time, "Request time."},
           {"began_at", Kind::time, "Start time; null while queued.", "", null},
           {"ended_at", Kind::time, "End time; null until the migration ends.", "", null},
           {"movement", Kind::text, "Migration method.", "pre_copy|post_copy|carried"},
           {"copy_storage", Kind::flag, "Whether disks are copied too."},
           {"cancel_asked", Kind::flag, "Whether cancellation was requested."},
           {"progress", Kind::object, "Null unless the migration runs.", "Progress", null},
           {"report", Kind::object, "Null until the migration ends.", "Report", null}}};
}

Schema plan() {
  return {
      "Plan",
      "A set of migrations, with the reason for each destination. A plan does not change unless it is run.",
      {{"id", Kind::text, "Unique in the cluster."},
       {"kind", Kind::text, "Evacuate hosts, place one guest, or rebalance the cluster.", "evacuate|place|rebalance"},
       {"host", Kind::text, "The host that runs the plan: the source host, unless there are several."},
       {"state", Kind::text, "Current state.", "planned|running|ended|cancelled"},
       {"asked_by", Kind::text, "The requester, if known."},
       {"asked_at", Kind::time, "Request time."},
       {"moves", Kind::objects, "Planned migrations.", "PlannedMove"},
       {"stay", Kind::objects, "Guests that are not migrated.", "StayingGuest"},
       {"subject", Kind::text, "Human-readable scope: a host, a guest, 'rack r1', 'the cluster'."},
       {"emptied", Kind::texts, "Hosts that enter maintenance mode when the plan starts."},
       {"by", Kind::time, "Deadline; null if none.", "", null},
       {"began_at", Kind::time, "Start time; null until the plan starts.", "", null},
       {"over_s", Kind::object, "Forecast total duration; null if unknown.", "Range", null},
       {"keeps", Kind::text, "Whether the plan meets its deadline; null if unknown or without `by`.", "yes|perhaps|no",
        null},
       {"forecast", Kind::text, "Human-readable forecast, with remedies."},
       {"outlives", Kind::flag, "Whether another agent resumes the running plan if its agent fails."},
       {"instead_of", Kind::text, "ID of the failed agent's plan that this plan resumes.", "", null},
       {"consolidate", Kind::flag, "Whether a rebalancing packs the guests onto few hosts."},
       {"staged", Kind::flag, "Whether the migrations wait for the plan's switchover."},
       {"switchover_at", Kind::time, "Null until a switchover is requested.", "", null},
       {"idle_hosts", Kind::texts, "Hosts that a consolidation leaves without running or paused guests."},
       {"summary", Kind::text, "Human-readable notes: the effect of a rebalancing, or hosts of unknown location."},
       {"cost", Kind::object, "As first planned; null if no host has a price.", "PlanCost", null},
       {"earlier", Kind::objects, "Versions before replanning, oldest first.", "EarlierPlan"},
       {"took_s", Kind::number, "Actual duration; null until the plan ends.", "", null}}};
}

Schema earlier_plan() {
  return {"EarlierPlan",
          "A plan version that was replaced because a migration took longer than forecast.",
          {{"until_s", Kind::number, "When it was replaced, from the start of the plan."},
           {"reason", Kind::text, "Which migration was late."},
           {"over_s", Kind::object, "Forecast total duration; null if unknown.", "Range", null},
           {"forecast", Kind::text, "Human-readable forecast."},
           {"moves", Kind::objects, "Migrations that were unfinished at that time.", "EarlierMove"}}};
}

Schema earlier_move() {
  return {"EarlierMove",
          "One guest of an earlier plan.",
          {{"guest", Kind::text, "Guest name."},
           {"to", Kind::text, "Planned destination."},
           {"over_s", Kind::object, "Forecast completion time; null if unknown.", "Range", null}}};
}

Schema planned_move() {
  return {
      "PlannedMove",
      "One guest of a plan.",
      {{"guest", Kind::text, "Guest name."},
       {"uuid", Kind::text, "Guest UUID."},
       {"from", Kind::text, "Source host."},
       {"to", Kind::text, "Destination host. It is replaced if it rejects the guest."},
       {"memory_bytes", Kind::whole, "The guest's memory size."},
       {"why", Kind::text, "Why this destination was chosen: its free capacity."},
       {"state", Kind::text, "Current state.", "planned|running|completed|failed|cancelled"},
       {"migration", Kind::text, "Migration ID; null until the migration starts.", "", null},
       {"reason", Kind::text, "Why the migration did not complete."},
       {"wave", Kind::whole, "Wave number, from 1. A wave starts when the previous one has ended."},
       {"elsewhere", Kind::text, "Why other hosts were not chosen."},
       {"over_s", Kind::object, "Forecast completion time from the start of the plan; null if unknown.", "Range", null},
       {"arrives", Kind::text, "Whether the migration completes in time; null if unknown.", "yes|perhaps|no", null},
       {"doubt", Kind::text, "Why completion is uncertain, with remedies."},
       {"took_s", Kind::number, "Actual completion time from the start of the plan; null until then.", "", null},
       {"staging", Kind::text, "Null unless the migration awaits its switchover.",
        "copying|catching_up|ready|not_ready|interrupted|deferred", null}}};
}

Schema staying_guest() {
  return {"StayingGuest",
          "A guest that the plan does not migrate.",
          {{"guest", Kind::text, "Guest name."},
           {"uuid", Kind::text, "Guest UUID."},
           {"reason", Kind::text, "Why the guest cannot be migrated."},
           {"host", Kind::text, "The guest's current host."}}};
}

Schema rule() {
  return {"Rule",
          "A placement rule (docs/placement.md).",
          {{"id", Kind::whole, "The ID, used to remove the rule."},
           {"rule", Kind::text, "Rule text."},
           {"broken", Kind::text, "The current violation; empty if none."},
           {"warning", Kind::text, "In the response to a new rule that may be a mistake.", "", null}}};
}

Schema rule_order() {
  return {"RuleOrder",
          "A placement rule to add.",
          {{"rule", Kind::text, "Rule text, such as 'apart db-1 db-2'.", "", false, true}},
          true};
}

Schema registry() {
  return {
      "Registry",
      "Status of the registry, which resolves guest ownership when a host is unreachable.",
      {{"part", Kind::text, "The responding host's role: none, client, learner or voter.", "none|asks|learns|votes"},
       {"leader", Kind::text, "The current leader.", "", null},
       {"term", Kind::whole, "Increases with each election."},
       {"decided", Kind::whole, "Number of committed entries."},
       {"commit_s", Kind::number, "Commit latency; null before this host's first request.", "", null},
       {"no_majority_s", Kind::number, "Time without quorum; null if there is a quorum.", "", null},
       {"trouble", Kind::text, "The error that keeps this host from participating; empty if none."},
       {"guests", Kind::whole, "Number of guests with a recorded owner."},
       {"protected", Kind::whole, "Number of guests that restart elsewhere when their host is confirmed dead."},
       {"fence", Kind::text,
        "The fence agent that powers off lost hosts and confirms them dead; null if fencing is manual.", "", null},
       {"fence_trouble", Kind::text, "Why fencing a host failed; empty if it did not."},
       {"protocol", Kind::text, "The consensus protocol; simplex with several trust domains.", "raft|simplex|etcd"},
       {"may_lie", Kind::whole, "Number of Byzantine voters tolerated, even if they collude."},
       {"passes_on", Kind::text, "The pending reconfiguration and what it waits for; empty if none."},
       {"groups", Kind::objects, "Trust domains with a consensus group for their own guests.", "RegistryGroup"},
       {"lost", Kind::texts, "Hosts that are confirmed dead."},
       {"hosts", Kind::objects, "All registry members.", "RegistryHost"},
       {"plans", Kind::objects, "Plans in progress.", "KeptPlan"},
       {"waiting", Kind::objects, "Protected guests that are down.", "WaitingGuest"},
       {"discarded", Kind::texts, "In the response to a recovery: what it has discarded."}}};
}

Schema registry_group() {
  return {"RegistryGroup",
          "The consensus group that records guest ownership within one trust domain.",
          {{"domain", Kind::text, "The name in registry.domains."},
           {"hosts", Kind::texts, "Group members."},
           {"guests", Kind::whole, "Number of guests that the group manages."},
           {"here", Kind::flag, "Whether the responding host is a member. Only members know the remaining fields."},
           {"leader", Kind::text, "The group's leader.", "", null},
           {"no_majority_s", Kind::number, "Time without quorum; null if there is a quorum.", "", null},
           {"trouble", Kind::text, "The error that keeps this host from participating; empty if none."}}};
}

Schema waiting_guest() {
  return {"WaitingGuest",
          "A protected guest that awaits a restart because its host is confirmed dead or could not start it.",
          {{"name", Kind::text, "Guest name."},
           {"uuid", Kind::text, "Unique in the cluster."},
           {"host", Kind::text, "The guest's last host."},
           {"next", Kind::text, "The host that will start the guest.", "", null},
           {"text", Kind::text, "Which hosts failed to start the guest, why, and the remedy."}}};
}

Schema kept_plan() {
  return {"KeptPlan",
          "A plan that another agent resumes if its agent fails.",
          {{"id", Kind::text, "ID of the original plan."},
           {"host", Kind::text, "The host that runs the plan."},
           {"subject", Kind::text, "Human-readable scope of the evacuation or rebalancing."},
           {"by", Kind::time, "Deadline; null if none.", "", null},
           {"asked_by", Kind::text, "The requester, if known."},
           {"asked_at", Kind::time, "Request time."}}};
}

Schema registry_host() {
  return {"RegistryHost",
          "A registry member.",
          {{"name", Kind::text, "Host name."},
           {"part", Kind::text, "The host's role: client, learner or voter.", "asks|learns|votes"},
           {"witness", Kind::flag, "Whether the host is a voter without guests."},
           {"durable", Kind::whole, "The last log entry on the disk of a voter or learner."},
           {"silent_s", Kind::number, "Time since the leader last heard from the host."},
           {"domain", Kind::text, "The host's trust domain, if there are several.", "", null}}};
}

Schema join_request() {
  return {"JoinRequest",
          "A request to join the cluster.",
          {{"node", Kind::text, "The new host's name.", "", false, true},
           {"request", Kind::text, "Certificate signing request: PKCS #10 in PEM, signed by an Ed25519 key.", "", false,
            true},
           {"addresses", Kind::texts, "DNS names and IP addresses for its certificate."},
           {"edge", Kind::flag, "Join as an edge host; it must match the invitation."}},
          true};
}

Schema membership() {
  return {"Membership",
          "Credentials and settings for a new member.",
          {{"cluster", Kind::text, "The cluster's name."},
           {"node", Kind::text, "The new host's name."},
           {"host", Kind::text, "The responding host, which is the new host's first peer."},
           {"certificate", Kind::text, "PEM."},
           {"authorities", Kind::text, "Trusted CA certificates, in PEM."}}};
}

Schema range() {
  return {"Range",
          "A 90% prediction interval.",
          {{"least", Kind::number, "Lower bound."},
           {"likely", Kind::number, "Point estimate."},
           {"most", Kind::number, "Upper bound."}}};
}

Schema forecast() {
  return {
      "Forecast",
      "A migration forecast, in seconds and bytes on the wire.",
      {{"guest", Kind::text, "Guest name."},
       {"uuid", Kind::text, "Guest UUID."},
       {"from", Kind::text, "Source host."},
       {"to", Kind::text, "Destination host."},
       {"movement", Kind::text, "Migration method.", "pre_copy|post_copy|carried"},
       {"ends", Kind::text, "Whether the migration converges; null if unknown.", "yes|no|perhaps", null},
       {"total_time_s", Kind::object, "Time until the guest runs at the destination.", "Range", null},
       {"downtime_s", Kind::object, "Downtime.", "Range", null},
       {"bytes_wire", Kind::object, "Bytes sent.", "Range", null},
       {"throttle_percent", Kind::whole, "Expected CPU throttling.", "", null},
       {"downtime_max_s", Kind::number, "Downtime limit."},
       {"refusal", Kind::text, "Why the source or the destination would refuse the migration.", "", null},
       {"unchecked", Kind::text, "Why the destination did not run its checks.", "", null},
       {"time_max_s", Kind::number, "Time limit; null if none.", "", null},
       {"fits", Kind::text, "Whether the migration meets both limits; null if unknown.", "yes|no|perhaps", null},
       {"remedies", Kind::objects, "Options that make it more likely to meet the limits.", "Remedy"},
       {"unknown", Kind::texts, "Missing inputs, and how to obtain them."},
       {"made_of", Kind::objects, "The forecast's inputs.", "Source"},
       {"text", Kind::text, "Human-readable summary."},
       {"writes_bps", Kind::whole, "Dirty rate; null if not measured.", "", null},
       {"memory_blank", Kind::number, "Fraction of memory that holds zeros; null if unknown.", "", null},
       {"memory_shrinks_to", Kind::number, "Encoded size as a fraction of the original; null if unknown.", "", null},
       {"setup_s", Kind::number, "Hypervisor overhead before the first page and after switchover."},
       {"switchover_s", Kind::number, "Hypervisor overhead within the downtime."}}};
}

Schema remedy() {
  return {"Remedy",
          "The same migration with another option.",
          {{"option", Kind::text, "The option for `dwcp migrate`."},
           {"fits", Kind::text, "Whether the migration meets the limits with this option.", "yes|perhaps"},
           {"total_time_s", Kind::object, "Time until the guest runs at the destination.", "Range"},
           {"downtime_s", Kind::object, "Downtime.", "Range"}}};
}

Schema source() {
  return {"Source",
          "One input of a forecast.",
          {{"what", Kind::text, "The input's name, such as memory or path."},
           {"says", Kind::text, "The input's value, as text."}}};
}

Schema problem() {
  return {"Problem",
          "Error details (RFC 9457).",
          {{"type", Kind::text, "Always about:blank; the status identifies the kind of error."},
           {"title", Kind::text, "HTTP reason phrase."},
           {"status", Kind::whole, "HTTP status code."},
           {"detail", Kind::text, "The error, the offending value and the remedy."},
           {"code", Kind::whole, "The control protocol's error code; 0 if none."}}};
}

}  // namespace

const std::vector<Schema>& schemas() {
  static const std::vector<Schema> all = with_operation_schemas({cluster(),
                                                                 state(),
                                                                 you(),
                                                                 host(),
                                                                 guest(),
                                                                 path(),
                                                                 migration(),
                                                                 order(),
                                                                 plan(),
                                                                 planned_move(),
                                                                 earlier_plan(),
                                                                 earlier_move(),
                                                                 staying_guest(),
                                                                 plan_order(),
                                                                 requested_move(),
                                                                 migration_options(),
                                                                 registry(),
                                                                 registry_host(),
                                                                 waiting_guest(),
                                                                 join_request(),
                                                                 membership(),
                                                                 forecast(),
                                                                 forecast_options(),
                                                                 range(),
                                                                 remedy(),
                                                                 source(),
                                                                 problem(),
                                                                 rule(),
                                                                 rule_order(),
                                                                 kept_plan(),
                                                                 registry_group()});
  return all;
}

const Schema& schema_named(std::string_view name) {
  const auto found = std::ranges::find(schemas(), name, &Schema::name);
  if (found == schemas().end()) throw Error(Errc::internal, "no schema '" + std::string(name) + "'");
  return *found;
}

}  // namespace dwcp::api
