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
          "The whole cluster in a few numbers.",
          {{"cluster", Kind::text, "Its name."},
           {"answered_by", Kind::text, "The host whose agent says this."},
           {"version", Kind::text, "Of that agent."},
           {"you", Kind::object, "Who asks; null on the host's own socket.", "You", null},
           {"time", Kind::time, "Now."},
           {"hosts", Kind::whole, "How many are known."},
           {"hosts_alive", Kind::whole, "How many of them answer."},
           {"guests", Kind::whole, "On all hosts."},
           {"migrations_running", Kind::whole, "On all hosts."}}};
}

Schema state() {
  return {"State",
          "All that is known, at one moment.",
          {{"cluster", Kind::object, "In a few numbers.", "Cluster"},
           {"hosts", Kind::objects, "All hosts.", "Host"},
           {"guests", Kind::objects, "All guests.", "Guest"},
           {"paths", Kind::objects, "The paths between hosts.", "Path"},
           {"migrations", Kind::objects, "The newest first.", "Migration"},
           {"plans", Kind::objects, "The newest first.", "Plan"}}};
}

Schema you() {
  return {"You",
          "Who asks, as the certificate says.",
          {{"name", Kind::text, "A person's, or a host's."},
           {"role", Kind::text, "What it may do.", "viewer|operator|admin|host"}}};
}

Schema host() {
  return {"Host",
          "One host. Of one that is not alive the figures are as last known; what was never known is null.",
          {{"name", Kind::text, "Unique in the cluster."},
           {"state", Kind::text, "Whether it answers.", "alive|suspect|dead|unknown"},
           {"known_s_ago", Kind::number, "How old the figures are.", "", null},
           {"text", Kind::text, "What is wrong with it; empty: nothing."},
           {"version", Kind::text, "Of its agent.", "", null},
           {"ready", Kind::flag, "Whether it takes migrations.", "", null},
           {"uptime_s", Kind::number, "Of its agent.", "", null},
           {"endpoints", Kind::texts, "ADDRESS:PORTs where its agent listens.", "", null},
           {"takes_guests", Kind::flag, "False while it is being emptied, or is to stay empty.", "", null},
           {"processors", Kind::whole, "That it has.", "", null},
           {"processors_used", Kind::number, "How many of them are busy.", "", null},
           {"memory_bytes", Kind::whole, "That it has.", "", null},
           {"memory_free_bytes", Kind::whole, "For more guests.", "", null},
           {"guests", Kind::whole, "That it has.", "", null},
           {"incoming", Kind::whole, "Migrations to it.", "", null},
           {"outgoing", Kind::whole, "Migrations from it.", "", null},
           {"hand_overs_unsettled", Kind::whole, "Guests for which it waits for another host's word.", "", null},
           {"site", Kind::text, "Where it stands; empty: its configuration does not say.", "", null},
           {"rack", Kind::text, "Likewise, of its site.", "", null},
           {"has", Kind::texts, "What rules may ask for, such as gpu.", "", null},
           {"port_bps", Kind::whole, "What its line carries; null: its configuration does not say.", "", null},
           {"uplink_bps", Kind::whole, "Likewise of its rack's.", "", null}}};
}

Schema guest() {
  return {"Guest",
          "One virtual machine, listed once, at the host that owns it.",
          {{"uuid", Kind::text, "Unique in the cluster."},
           {"name", Kind::text, "Several hosts may have guests of one name."},
           {"host", Kind::text, "Where it is."},
           {"state", Kind::text, "What it does.", "running|paused|off"},
           {"memory_bytes", Kind::whole, "That it has."},
           {"vcpus", Kind::whole, "That it has."},
           {"note", Kind::text, "What is waited for, when it is not plainly this host's."},
           {"migration", Kind::text, "Id of the one that is under way.", "", null},
           {"protected", Kind::flag, "It starts elsewhere when its host is lost for good."},
           {"tie", Kind::text, "Why it could not at present, though it is protected; empty: it could."},
           {"duplicates", Kind::texts, "Split brain: hosts with a second copy, running or paused by dwcp."}}};
}

Schema path() {
  return {"Path",
          "What one host knows of its path to another.",
          {{"from", Kind::text, "A host."},
           {"to", Kind::text, "A host."},
           {"mode", Kind::text, "What kind of path it is; null: not known yet.", "datacenter|hybrid|internet", null},
           {"insisted", Kind::flag, "By the configuration, whatever is measured."},
           {"epoch", Kind::whole, "Rises with each change of the mode."},
           {"rtt_s", Kind::number, "Round trip, without a queue of our own."},
           {"rate_bps", Kind::whole, "Payload that it carries; 0: not known."},
           {"rate_is_least", Kind::flag, "It may carry more."},
           {"loss", Kind::number, "Share of segments, of late."},
           {"text", Kind::text, "The same for people."}}};
}

Schema migration() {
  return {"Migration",
          "A guest's way from one host to another.",
          {{"id", Kind::text, "Unique in the cluster."},
           {"guest", Kind::text, "Its name."},
           {"uuid", Kind::text, "The guest's."},
           {"from", Kind::text, "A host."},
           {"to", Kind::text, "A host, or ADDRESS:PORT."},
           {"state", Kind::text, "How far it is.", "waiting|running|ended"},
           {"outcome", Kind::text, "Of an ended one.", "completed|rolled_back|cancelled|undecided|guest_ended|failed",
            null},
           {"reason", Kind::text, "Why it was not completed."},
           {"asked_by", Kind::text, "Who wanted it, as far as it is known."},
           {"asked_at", Kind::time, "When."},
           {"began_at", Kind::time, "Null while it waits.", "", null},
           {"ended_at", Kind::time, "Null until then.", "", null},
           {"movement", Kind::text, "How the guest moves.", "pre_copy|post_copy|carried"},
           {"copy_storage", Kind::flag, "Its disks travel with it."},
           {"cancel_asked", Kind::flag, "It is being called off."},
           {"progress", Kind::object, "While it runs: as `progress` of the control protocol.", "", null},
           {"report", Kind::object, "Of an ended one: as `report` of the control protocol.", "", null}}};
}

Schema plan() {
  return {"Plan",
          "Guests that are to go where there is room, and why there. It stays what it was when it is not run.",
          {{"id", Kind::text, "Unique in the cluster."},
           {"kind", Kind::text, "Of whole hosts, of one guest, or of all.", "evacuate|place|rebalance"},
           {"host", Kind::text, "Whose agent runs it; the guests' own, unless several hosts are meant."},
           {"state", Kind::text, "How far it is.", "planned|running|ended|cancelled"},
           {"asked_by", Kind::text, "Who wanted it, as far as it is known."},
           {"asked_at", Kind::time, "When."},
           {"moves", Kind::objects, "Who goes.", "PlannedMove"},
           {"stay", Kind::objects, "Who does not.", "StayingGuest"},
           {"subject", Kind::text, "What it is about, for people: a host, a guest, 'rack r1', 'the cluster'."},
           {"emptied", Kind::texts, "Hosts that take no guests from its beginning on."},
           {"by", Kind::time, "When all are to have arrived; null: whenever.", "", null},
           {"began_at", Kind::time, "Null until then.", "", null},
           {"over_s", Kind::object, "Until all of it is over; null: not known.", "Range", null},
           {"keeps", Kind::text, "Whether that is in time; null: not known, or no `by`.", "yes|perhaps|no", null},
           {"forecast", Kind::text, "The same in a sentence, with what would help."},
           {"outlives", Kind::flag, "Once it has begun, another agent goes on with it when its own dies."},
           {"instead_of", Kind::text, "Id of a lost agent's plan that this one goes on with.", "", null},
           {"earlier", Kind::objects, "What it was before it was planned again, the first one first.", "EarlierPlan"},
           {"took_s", Kind::number, "From its beginning until it was over; null: it is not.", "", null}}};
}

Schema earlier_plan() {
  return {"EarlierPlan",
          "What a plan was until a move took longer than forecast.",
          {{"until_s", Kind::number, "Since the plan's beginning."},
           {"reason", Kind::text, "Who was late."},
           {"over_s", Kind::object, "As forecast of all of it; null: not known.", "Range", null},
           {"forecast", Kind::text, "The same in a sentence."},
           {"moves", Kind::objects, "That were not over by then.", "EarlierMove"}}};
}

Schema earlier_move() {
  return {"EarlierMove",
          "One guest of an earlier plan.",
          {{"guest", Kind::text, "Its name."},
           {"to", Kind::text, "Where it was to go."},
           {"over_s", Kind::object, "As forecast; null: not known.", "Range", null}}};
}

Schema planned_move() {
  return {"PlannedMove",
          "One guest of a plan.",
          {{"guest", Kind::text, "Its name."},
           {"uuid", Kind::text, "The guest's."},
           {"from", Kind::text, "A host."},
           {"to", Kind::text, "Another, as long as the guest has not moved: one that does not take it is replaced."},
           {"memory_bytes", Kind::whole, "The guest's."},
           {"why", Kind::text, "The room that is there."},
           {"state", Kind::text, "How far it is.", "planned|running|completed|failed|cancelled"},
           {"migration", Kind::text, "Id of the one that carries it; null: none yet.", "", null},
           {"reason", Kind::text, "Why it did not arrive."},
           {"wave", Kind::whole, "From 1: it begins when those of the wave before are over."},
           {"elsewhere", Kind::text, "What speaks against other hosts."},
           {"over_s", Kind::object, "From the plan's beginning until it is over; null: not known.", "Range", null},
           {"arrives", Kind::text, "Whether it does, and in time; null: not known.", "yes|perhaps|no", null},
           {"doubt", Kind::text, "Why that is not sure, and what would help."},
           {"took_s", Kind::number, "From the plan's beginning until it was over; null: it is not.", "", null}}};
}

Schema staying_guest() {
  return {"StayingGuest",
          "One that a plan leaves where it is.",
          {{"guest", Kind::text, "Its name."},
           {"uuid", Kind::text, "The guest's."},
           {"reason", Kind::text, "What is in the way."},
           {"host", Kind::text, "Where it stays."}}};
}

Schema rule() {
  return {"Rule",
          "What must hold of where guests are (docs/placement.md).",
          {{"id", Kind::whole, "By which it is taken back."},
           {"rule", Kind::text, "In words."},
           {"broken", Kind::text, "Who breaks it now; empty: it holds."}}};
}

Schema rule_order() {
  return {"RuleOrder",
          "A rule that is to hold.",
          {{"rule", Kind::text, "In words, such as 'apart db-1 db-2'.", "", false, true}},
          true};
}

Schema registry() {
  return {"Registry",
          "Who decides where guests are, when a host does not answer.",
          {{"part", Kind::text, "Of the host that says this.", "none|asks|learns|votes"},
           {"leader", Kind::text, "The host that puts decisions in order.", "", null},
           {"term", Kind::whole, "Rises with each election."},
           {"decided", Kind::whole, "Decisions so far."},
           {"commit_s", Kind::number, "How long one takes; null: none was asked for here yet.", "", null},
           {"no_majority_s", Kind::number, "Since when too few voters answer; null: there is a majority.", "", null},
           {"trouble", Kind::text, "Why this host takes no part, though it should; empty: it does."},
           {"guests", Kind::whole, "Whose owner is known."},
           {"protected", Kind::whole, "Guests that start elsewhere when their host is confirmed dead."},
           {"fence", Kind::text,
            "The program by which this host switches lost ones off, and confirms them dead; null: only people do.", "",
            null},
           {"fence_trouble", Kind::text, "Why a host that was to be switched off may not be; empty: it is."},
           {"protocol", Kind::text, "How the hosts decide: simplex where they belong to several parties.",
            "raft|simplex|etcd"},
           {"may_lie", Kind::whole, "So many of those that vote, in any way and together."},
           {"passes_on", Kind::text, "To whom the registry goes next, and what that waits for; empty: it stays."},
           {"groups", Kind::objects, "Domains whose hosts decide about their own guests.", "RegistryGroup"},
           {"lost", Kind::texts, "Hosts that are confirmed dead."},
           {"hosts", Kind::objects, "All that take part.", "RegistryHost"},
           {"plans", Kind::objects, "That are being carried out.", "KeptPlan"},
           {"waiting", Kind::objects, "Protected guests that run nowhere.", "WaitingGuest"},
           {"discarded", Kind::texts, "In the response to a recovery: what it has discarded."}}};
}

Schema registry_group() {
  return {"RegistryGroup",
          "Hosts of one domain that decide among themselves which of them has a guest.",
          {{"domain", Kind::text, "As registry.domains names it."},
           {"hosts", Kind::texts, "That have a part in it."},
           {"guests", Kind::whole, "That it decides about."},
           {"here", Kind::flag, "Whether the host that says this is in it; the rest is known there only."},
           {"leader", Kind::text, "The host that puts its decisions in order.", "", null},
           {"no_majority_s", Kind::number, "Since when too few of it answer; null: there is a majority.", "", null},
           {"trouble", Kind::text, "Why this host takes no part, though it should; empty: it does."}}};
}

Schema waiting_guest() {
  return {"WaitingGuest",
          "A protected guest whose host is confirmed dead, or could not start it, and that runs nowhere yet.",
          {{"name", Kind::text, "As its hosts call it."},
           {"uuid", Kind::text, "Unique in the cluster."},
           {"host", Kind::text, "That had it last."},
           {"next", Kind::text, "That is to start it.", "", null},
           {"text", Kind::text, "Which hosts could not start it, why, and what helps."}}};
}

Schema kept_plan() {
  return {"KeptPlan",
          "A plan that another agent goes on with when its own dies.",
          {{"id", Kind::text, "Of the plan that was begun."},
           {"host", Kind::text, "Whose agent carries it out."},
           {"subject", Kind::text, "What is emptied or evened out, for people."},
           {"by", Kind::time, "When all are to have arrived; null: whenever.", "", null},
           {"asked_by", Kind::text, "Who wanted it, as far as it is known."},
           {"asked_at", Kind::time, "When."}}};
}

Schema registry_host() {
  return {"RegistryHost",
          "One host's part in the registry.",
          {{"name", Kind::text, "The host's."},
           {"part", Kind::text, "What it does.", "asks|learns|votes"},
           {"witness", Kind::flag, "It votes, and has no guests."},
           {"durable", Kind::whole, "Of one that votes or learns: the last decision that is on its disk."},
           {"silent_s", Kind::number, "How long its leader has not heard it."},
           {"domain", Kind::text, "The party that runs it, where there are several.", "", null}}};
}

Schema join_request() {
  return {"JoinRequest",
          "A host that wants to join.",
          {{"node", Kind::text, "What it is to be called.", "", false, true},
           {"request", Kind::text, "For a certificate: PKCS #10 in PEM, signed by an Ed25519 key.", "", false, true},
           {"addresses", Kind::texts, "DNS names and IP addresses for its certificate."}},
          true};
}

Schema membership() {
  return {"Membership",
          "What a new member needs.",
          {{"cluster", Kind::text, "Its name."},
           {"node", Kind::text, "The new host's."},
           {"host", Kind::text, "That says this: the first that the new one knows."},
           {"certificate", Kind::text, "PEM."},
           {"authorities", Kind::text, "PEM: whose certificates are trusted."}}};
}

Schema range() {
  return {"Range",
          "Nine of ten truths lie within.",
          {{"least", Kind::number, "Fewer are below."},
           {"likely", Kind::number, "The forecast itself."},
           {"most", Kind::number, "Fewer are above."}}};
}

Schema forecast() {
  return {"Forecast",
          "What moving a guest would take, as far as it is known. Seconds, and bytes on the wire.",
          {{"guest", Kind::text, "Its name."},
           {"uuid", Kind::text, "The guest's."},
           {"from", Kind::text, "The host that has it."},
           {"to", Kind::text, "Where it would go."},
           {"movement", Kind::text, "How it would move.", "pre_copy|post_copy|carried"},
           {"ends", Kind::text, "Whether the migration comes to an end; null: not known.", "yes|no|perhaps", null},
           {"total_time_s", Kind::object, "Until it runs there.", "Range", null},
           {"downtime_s", Kind::object, "How long it stands still.", "Range", null},
           {"bytes_wire", Kind::object, "What travels.", "Range", null},
           {"throttle_percent", Kind::whole, "Processor time that it is likely to lose meanwhile.", "", null},
           {"downtime_max_s", Kind::number, "That is allowed."},
           {"time_max_s", Kind::number, "That it is given; null: as long as it takes.", "", null},
           {"fits", Kind::text, "Whether it keeps to both; null: not known.", "yes|no|perhaps", null},
           {"remedies", Kind::objects, "Options with which it would, or more surely.", "Remedy"},
           {"unknown", Kind::texts, "What is not known, and what would make it known."},
           {"made_of", Kind::objects, "From what this is said.", "Source"},
           {"text", Kind::text, "All of it in a sentence."},
           {"writes_bps", Kind::whole, "Memory that the guest writes anew; null: not measured.", "", null},
           {"memory_blank", Kind::number, "The share of its memory that holds zeros; null: not known.", "", null},
           {"memory_shrinks_to", Kind::number, "The share that is left when it is encoded; null: not known.", "", null},
           {"setup_s", Kind::number, "What the hypervisors take before its first page, and after its downtime."},
           {"switchover_s", Kind::number, "What they take of the downtime."}}};
}

Schema remedy() {
  return {"Remedy",
          "The same migration with another option.",
          {{"option", Kind::text, "As `dwcp migrate` takes it."},
           {"fits", Kind::text, "Whether it keeps to the limits then.", "yes|perhaps"},
           {"total_time_s", Kind::object, "Until it runs there.", "Range"},
           {"downtime_s", Kind::object, "How long it stands still.", "Range"}}};
}

Schema source() {
  return {"Source",
          "One thing that a forecast is made of.",
          {{"what", Kind::text, "Such as memory, or the path."}, {"says", Kind::text, "What is known of it."}}};
}

Schema problem() {
  return {"Problem",
          "What went wrong (RFC 9457).",
          {{"type", Kind::text, "Always about:blank: the status says what kind it is."},
           {"title", Kind::text, "The status in words."},
           {"status", Kind::whole, "As the answer's."},
           {"detail", Kind::text, "What is wrong, with what, and what would be right."},
           {"code", Kind::whole, "Number of the error, as the control protocol has it; 0: none."}}};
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
