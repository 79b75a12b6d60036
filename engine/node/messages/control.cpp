#include "engine/node/messages/control.hpp"

namespace dwcp::node::messages {

void ControlCall::describe(fields::Table& field) {
  field.request("ControlCall", {});
  field("dwcp", version).exact();
  field("id", id).exact();
  field("do", verb).required().one_of("status|migrate|cancel|follow");
  fields::Field& vm = field("vm", order.vm.text).length(1, name_size_max);
  if (verb != "status") vm.required();
  if (verb != "migrate") return;
  field("to", order.to).required().length(1, name_size_max);
  add_options(field, order);
  field("follow", follow);
}

void ControlJob::describe(fields::Table& field) {
  field("id", id);
  field("vm", vm);
  field("to", to);
  field("movement", movement);
  field("copy_storage", copy_storage);
  field("state", state);
  field("cancel_asked", cancel_asked);
  field("asked_s_ago", asked_ago);
  field("running_for_s", running_for).omit_if_empty();
  field("progress", progress).omit_if_empty();
  field("forecast", forecast).omit_if_empty();
  field("ended_s_ago", ended_ago).omit_if_empty();
  field.add("report", &report, fields::embedded<Report>, {}).omit_if_empty();
}

void ControlStatus::Guest::describe(fields::Table& field) {
  field("vm", vm);
  field("state", state);
  field("memory_bytes", memory);
  field("vcpus", vcpus);
  field("owner_here", owner_here);
  field("note", note);
  field("protected", is_protected);
  field("tie", tie);
}

void ControlStatus::Incoming::describe(fields::Table& field) { field("vm", vm); }

void ControlStatus::HandOver::describe(fields::Table& field) {
  field("vm", vm);
  field("epoch", epoch);
  field("direction", direction);
  field("decided", decided);
  field("peer", peer);
  field("text", text);
}

void ControlStatus::Path::describe(fields::Table& field) {
  field("peer", peer);
  field("mode", mode);
  field("insisted", insisted);
  field("epoch", epoch);
  field("rtt_s", rtt);
  field("rate_bps", rate);
  field("rate_is_least", rate_is_least);
  field("loss", loss);
  field("text", text);
}

void ControlStatus::Replication::describe(fields::Table& field) {
  field("guest", guest);
  field("from", from);
  field("to", to);
  field("state", state);
  field("problem", problem);
  field("lag_s", lag);
  field("rpo_s", rpo);
  field("rpo_missed", rpo_missed);
}

void ControlStatus::describe(fields::Table& field) {
  field("node", node);
  field("cluster", cluster);
  field("version", version);
  field("uptime_s", uptime);
  field("ready", ready);
  field("takes_guests", takes_guests);
  field("processor_time_s", processor_time);
  field("guests", guests);
  field("guests_left_off", guests_left_off);
  field("guests_unknown", guests_unknown).omit_if_empty();
  field("migrations", migrations);
  field("incoming", incoming);
  field("unsettled", unsettled);
  field("paths", paths);
  field("replications", replications).omit_if_empty();
}

void ControlError::describe(fields::Table& field) {
  field("code", code);
  field("detail", detail);
  field("text", text);
  field("kind", kind).omit_if_empty();
}

void ControlReply::describe(fields::Table& field) {
  field("dwcp", version);
  if (event.empty()) {
    field("id", id).exact();
    field("ok", ok);
  }
  field("event", event).omit_if_empty();
  field.add("status", &status, fields::embedded<ControlStatus>, {}).omit_if_empty();
  field.add("job", &job, fields::embedded<ControlJob>, {}).omit_if_empty();
  field("error", error).omit_if_empty();
}

}  // namespace dwcp::node::messages
