#include "engine/history/slo_report.hpp"

namespace dwcp::history {

void BurnRate::describe(fields::Table& field) {
  field.response("BurnRate", "How fast the error budget is spent.");
  field("window_s", window, "The window.");
  field("rate", rate, "1 spends exactly the budget.");
  field("threshold", threshold, "Of its alert.");
  field("firing", firing, "The window and its last twelfth both exceed the threshold.");
}

void Availability::describe(fields::Table& field) {
  field.response("Availability", "Service time and error budget.");
  field("availability", availability, "up / (up + pause + outage).");
  field("availability_min", availability_min, "The same if all unknown time was an outage.");
  field("up_s", up_s, "Observed running.");
  field("pause_s", pause_s, "Paused for migrations.");
  field("outage_s", outage_s, "Down for any other reason.");
  field("unknown_s", unknown_s, "Not observed.");
  field("stopped_s", stopped_s, "Shut down or deleted on purpose.");
  field("presumed_s", presumed_s, "The part of outage_s before a failure was confirmed.");
  field("budget_s", budget_s, "The downtime that the objective allows for the observed time.");
  field("budget_left", budget_left, "The unspent share; negative if the objective is missed.");
  field("alert", alert, "The most severe burn-rate alert.").one_of("none|warning|critical");
  field("burn_rates", burn_rates, "At the end of the period.");
}

void ServicePeriod::describe(fields::Table& field) {
  field.response("ServicePeriod", "A part of a guest's timeline.");
  field("from", from, "The start of the period.");
  field("to", to, "Its end.");
  field("state", state, "How it counts.").one_of("up|pause|outage|unknown|stopped");
  field("host", host, "Where the guest was last active.");
  field("cause", cause, "Of downtime, such as crashed or host_lost.");
  field("presumed", presumed, "The guest may have run unobserved for a part of this downtime.");
}

void GuestSlo::describe(fields::Table& field) {
  field.response("GuestSlo", "One guest's availability.");
  field("guest", guest, "Its name.");
  field("uuid", uuid, "Its UUID.");
  field("service", service, "Its figures.");
  field("periods", periods, "Empty without the parameter timeline.");
}

void IncidentStep::describe(fields::Table& field) {
  field.response("IncidentStep", "One step of an incident.");
  field("time", time, "When.");
  field("text", text, "What happened.");
}

void IncidentReport::describe(fields::Table& field) {
  field.response("Incident", "An outage, or a fault of a host.");
  field("kind", kind, "host, guest, unreachable, or a health check such as quorum.");
  field("hosts", hosts, "Affected hosts.");
  field("guests", guests, "Guests that were down.");
  field("started_at", started_at, "Its start, or the last good observation.");
  field("ended_at", ended_at, "Null while it lasts.");
  field("detect_s", detect_s, "From its start until an agent noticed it.");
  field("recover_s", recover_s, "From its start to its end.");
  field("timeline", timeline, "Oldest first.");
}

void Slo::describe(fields::Table& field) {
  field.response("Slo", "Availability and incidents during a period.");
  field("from", from, "The start of the period.");
  field("to", to, "Its end.");
  field("history_from", history_from, "The first observation in the period.");
  field("objective", objective, "The availability objective.");
  field("total", total, "The sum over the guests.");
  field("mttd_s", mttd_s, "Mean time to detect.");
  field("mttr_s", mttr_s, "Mean time to recover, over the incidents that have ended.");
  field("guests", guests, "By name.");
  field("incidents", incidents, "Oldest first.");
  field("missing", missing, "Hosts that did not answer, with the reason. Copies of their history are used.");
}

}  // namespace dwcp::history
