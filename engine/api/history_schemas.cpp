#include "engine/api/history_handlers.hpp"

namespace dwcp::api {
namespace {

Key nullable_key(std::string_view name, Kind kind, std::string_view says) { return {name, kind, says, {}, true}; }

constexpr Key period_start{"from", Kind::time, "The start of the period."}, period_end{"to", Kind::time, "Its end."};

std::vector<Schema> slo_schemas() {
  return {{"SloQuery",
           "By default, all guests during history.window.",
           {period_start,
            period_end,
            {"guest", Kind::text, "A name, a UUID, or a pattern with an asterisk."},
            {"objective", Kind::number, "Overrides history.objective, such as 0.999."},
            {"timeline", Kind::flag, "Include each guest's periods."}},
           true},
          {"Slo",
           "Availability and incidents during a period.",
           {period_start,
            period_end,
            nullable_key("history_from", Kind::time, "The first observation in the period."),
            {"objective", Kind::number, "The availability objective."},
            {"total", Kind::object, "The sum over the guests.", "Availability"},
            nullable_key("mttd_s", Kind::number, "Mean time to detect."),
            nullable_key("mttr_s", Kind::number, "Mean time to recover, over the incidents that have ended."),
            {"guests", Kind::objects, "By name.", "GuestSlo"},
            {"incidents", Kind::objects, "Oldest first.", "Incident"},
            {"missing", Kind::texts, "Hosts that did not answer, with the reason. Copies of their history are used."}}},
          {"Availability",
           "Service time and error budget.",
           {nullable_key("availability", Kind::number, "up / (up + pause + outage)."),
            nullable_key("availability_min", Kind::number, "The same if all unknown time was an outage."),
            {"up_s", Kind::number, "Observed running."},
            {"pause_s", Kind::number, "Paused for migrations."},
            {"outage_s", Kind::number, "Down for any other reason."},
            {"unknown_s", Kind::number, "Not observed."},
            {"stopped_s", Kind::number, "Shut down or deleted on purpose."},
            {"presumed_s", Kind::number, "The part of outage_s before a failure was confirmed."},
            {"budget_s", Kind::number, "The downtime that the objective allows for the observed time."},
            nullable_key("budget_left", Kind::number, "The unspent share; negative if the objective is missed."),
            {"alert", Kind::text, "The most severe burn-rate alert.", "none|warning|critical"},
            {"burn_rates", Kind::objects, "At the end of the period.", "BurnRate"}}},
          {"BurnRate",
           "How fast the error budget is spent.",
           {{"window_s", Kind::number, "The window."},
            {"rate", Kind::number, "1 spends exactly the budget."},
            {"threshold", Kind::number, "Of its alert."},
            {"firing", Kind::flag, "The window and its last twelfth both exceed the threshold."}}},
          {"GuestSlo",
           "One guest's availability.",
           {{"guest", Kind::text, "Its name."},
            {"uuid", Kind::text, "Its UUID."},
            {"service", Kind::object, "Its figures.", "Availability"},
            {"periods", Kind::objects, "Empty without the parameter timeline.", "ServicePeriod"}}},
          {"ServicePeriod",
           "A part of a guest's timeline.",
           {period_start,
            period_end,
            {"state", Kind::text, "How it counts.", "up|pause|outage|unknown|stopped"},
            {"host", Kind::text, "Where the guest was last active."},
            {"cause", Kind::text, "Of downtime, such as crashed or host_lost."},
            {"presumed", Kind::flag, "The guest may have run unobserved for a part of this downtime."}}},
          {"Incident",
           "An outage, or a fault of a host.",
           {{"kind", Kind::text, "host, guest, unreachable, or a health check such as quorum."},
            {"hosts", Kind::texts, "Affected hosts."},
            {"guests", Kind::texts, "Guests that were down."},
            {"started_at", Kind::time, "Its start, or the last good observation."},
            nullable_key("ended_at", Kind::time, "Null while it lasts."),
            {"detect_s", Kind::number, "From its start until an agent noticed it."},
            nullable_key("recover_s", Kind::number, "From its start to its end."),
            {"timeline", Kind::objects, "Oldest first.", "IncidentStep"}}},
          {"IncidentStep",
           "One step of an incident.",
           {{"time", Kind::time, "When."}, {"text", Kind::text, "What happened."}}}};
}

std::vector<Schema> evidence_schemas() {
  return {
      {"PeriodQuery", "A period.", {period_start, period_end}, true},
      {"Evidence",
       "An evidence bundle. Save its files in one directory, unchanged.",
       {{"signer", Kind::text, "The host that signed it; empty if that has no certificate."},
        {"cluster", Kind::text, "The cluster's name."},
        period_start,
        period_end,
        {"findings", Kind::objects, "What the records show to be wrong.", "EvidenceNote"},
        {"gaps", Kind::objects, "What they cannot show.", "EvidenceNote"},
        {"files", Kind::objects, "The bundle.", "EvidenceFile"}}},
      {"EvidenceNote",
       "A finding or a gap.",
       {{"item", Kind::text, "Its topic, such as residency."}, {"text", Kind::text, "Its description."}}},
      {"EvidenceFile", "A file of a bundle.", {{"name", Kind::text, "Its name."}, {"content", Kind::text, "UTF-8."}}},
      {"HostEvidence",
       "One host's audit log and software.",
       {{"damage", Kind::text, "Where the log's hash chain is broken; empty if it is intact."},
        {"rotated_until", Kind::text, "Rotation has deleted the entries before this time; empty if none."},
        {"entries", Kind::objects, "Those of the period, up to 50001.", "AuditEntry"},
        {"software", Kind::objects, "The agent's libraries, and the hypervisor.", "Software"}}},
      {"AuditEntry",
       "A line of the audit log.",
       {{"entry", Kind::whole, "Its number."},
        {"time", Kind::time, "When."},
        {"who", Kind::text, "The user."},
        {"role", Kind::text, "Empty on the control socket."},
        {"from", Kind::text, "The client's address."},
        {"what", Kind::text, "The request or event."},
        {"about", Kind::text, "Its details."},
        {"status", Kind::whole, "The HTTP status; 0 for an event."},
        {"digest", Kind::text, "Its link in the hash chain."}}},
      {"Software",
       "A package or library.",
       {{"type", Kind::text, "library or application."},
        {"name", Kind::text, "Its name."},
        {"version", Kind::text, "Empty if unknown."},
        {"purl", Kind::text, "Its package URL; empty if unknown."}}}};
}

std::vector<Schema> segment_schemas() {
  return {
      {"HistoryIndex",
       "The history segments that one host stores.",
       {{"time", Kind::time, "The host's clock."}, {"segments", Kind::objects, "Including copies.", "HistorySegment"}}},
      {"HistorySegment",
       "What one agent observed without interruption.",
       {{"id", Kind::text, "Unique in the cluster."},
        {"host", Kind::text, "The observer."},
        {"start", Kind::time, "Its first observation."},
        {"until", Kind::time, "Its last one so far."},
        {"size_bytes", Kind::whole, "Of its text."}}},
      {"HistoryTextQuery", "A part of a segment.", {{"offset", Kind::whole, "Bytes to skip."}}, true},
      {"HistoryText",
       "The lines of a segment.",
       {{"segment", Kind::object, "The segment.", "HistorySegment"}, {"text", Kind::text, "From the offset on."}}}};
}

}  // namespace

std::vector<Schema> history_schemas() {
  std::vector<Schema> all;
  for (const auto& part : {slo_schemas(), evidence_schemas(), segment_schemas()})
    all.insert(all.end(), part.begin(), part.end());
  return all;
}

}  // namespace dwcp::api
