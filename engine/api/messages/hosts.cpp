#include "engine/api/messages/hosts.hpp"

namespace dwcp::fields {

void describe(Table& field, node::HostPrice& price) {
  field.response("HostPrice", "What a rented host costs, in the operator's currency.");
  field("provider", price.provider, "Who rents it out.");
  field("per_hour", price.per_hour, "Its rent.").range(0, api::v1::money_max);
  field("egress_per_gib", price.egress_per_gib, "For data that leaves its site.").range(0, api::v1::money_max);
}

void describe(Table& field, node::Hold& hold) {
  field.response("Hold", "One reason for a host's maintenance mode.");
  field("owner", hold.owner, "`operator`, `rollout`, `hook`, `plan ID`, or `unknown` after an upgrade.");
  field("asked_by", hold.asked_by, "The requester, if known.");
  field("reason", hold.reason, "Why; may be empty.");
}

void describe(Table& field, node::ClusterGuest& guest) {
  field.response("Guest", "One virtual machine, listed once, at the host that owns it.");
  field("uuid", guest.uuid, "Unique in the cluster.").required();
  field("name", guest.name, "The guest's name, which need not be unique across hosts.").required();
  field("host", guest.host, "The owning host.").required();
  field("state", guest.state, "Run state.");
  field("memory_bytes", guest.memory, "Memory size.");
  field("vcpus", guest.vcpus, "Number of vCPUs.");
  field("note", guest.note, "What is pending while ownership is unresolved.");
  field("migration", guest.migration, "ID of the migration in progress.").null_if_empty();
  field("protected", guest.restarts, "Whether the guest restarts on another host if its host is lost.");
  field("tie", guest.tie, "Why this protected guest cannot fail over now; empty if it can.");
  field("duplicates", guest.duplicates, "Split brain: hosts with a second copy, running or paused by dwcp.");
  field("cpu_forecast", guest.cpu_forecast, "Mean busy CPUs over the next 30 minutes; null until measured.");
  field("indexed_on", guest.indexed_on, "Hosts that had an index of its shared disks at the last dry run.");
  field("disk_index", guest.disk_index, "Its host's index of its disks: `building`, `ready`, `failed`, or empty.");
}

void describe(Table& field, node::ClusterPath& path) {
  field.response("Path", "One host's measurements of its path to another.");
  field("from", path.from, "Source host.").required();
  field("to", path.to, "Destination host.").required();
  field("mode", path.mode, "The path's mode; null if not yet known.");
  field("insisted", path.insisted, "Whether the configuration fixes the mode, regardless of measurements.");
  field("epoch", path.epoch, "Increases with each mode change.");
  field("rtt_s", path.rtt, "Round-trip time, excluding self-induced queueing.");
  field("rate_bps", path.rate, "Payload throughput; 0 if unknown.");
  field("rate_is_least", path.rate_is_least, "Whether rate_bps is only a lower bound.");
  field("loss", path.loss, "Recent segment loss ratio.");
  field("text", path.text, "Human-readable summary.");
}

}  // namespace dwcp::fields

namespace dwcp::api::v1 {
namespace {

constexpr fields::Type price_if_set = [] {
  fields::Type type = fields::Mapping<node::HostPrice>::type();
  type.is_empty = fields::is_default<node::HostPrice>;
  return type;
}();

}  // namespace

void You::describe(fields::Table& field) {
  field.response("You", "The caller, as identified by its certificate.");
  field("name", name, "User or host name.");
  field("role", role, "The caller's role.").one_of("viewer|operator|admin|host");
}

void ClusterSummary::describe(fields::Table& field) {
  field.response("Cluster", "Cluster summary.");
  field("cluster", cluster, "The cluster's name.");
  field("answered_by", answered_by, "The responding host.");
  field("version", version, "The responding agent's version.");
  field("you", you, "The caller; null on the local socket.");
  field("time", time, "Current time.").timestamp();
  field("hosts", hosts, "Number of known hosts.");
  field("hosts_alive", hosts_alive, "Number of reachable hosts.");
  field("guests", guests, "Number of guests on all hosts.");
  field("migrations_running", migrations_running, "Number of migrations in progress on all hosts.");
  field("rollout_revision", rollout_revision, "Rises whenever the rollout changes; 0 if there has been none.");
}

void Host::describe(fields::Table& field) {
  field.response("Host", "One host. An unreachable host shows its last known values; unknown values are null.");
  field("name", name, "Unique in the cluster.").required();
  field("state", state, "Reachability.");
  field("known_s_ago", known_ago, "Age of these values.");
  field("text", text, "The host's problem; empty if none.");
  field("version", figures.version, "Agent version.").null_unless(has_figures);
  field("ready", figures.ready, "Whether the host accepts migrations.").null_unless(has_figures);
  field("uptime_s", figures.uptime, "Agent uptime.").null_unless(has_figures);
  field("endpoints", figures.endpoints, "ADDRESS:PORTs where its agent listens.").null_unless(has_figures);
  field("takes_guests", figures.takes_guests, "False during evacuation and in maintenance mode.")
      .null_unless(has_figures);
  field("processors", figures.processors, "Number of CPUs.").null_unless(has_figures);
  field("processors_used", figures.processors_used, "Number of busy CPUs.").null_unless(has_figures);
  field("memory_bytes", figures.memory, "Total memory.").null_unless(has_figures);
  field("memory_free_bytes", figures.memory_free, "Memory available for more guests.").null_unless(has_figures);
  field("guests", figures.guests, "Number of guests.").null_unless(has_figures);
  field("incoming", figures.incoming, "Number of incoming migrations.").null_unless(has_figures);
  field("outgoing", figures.outgoing, "Number of outgoing migrations.").null_unless(has_figures);
  field("hand_overs_unsettled", figures.unsettled, "Hand-overs that await another host's response.")
      .null_unless(has_figures);
  field("site", figures.place.site, "The host's site; empty if not configured.").null_unless(has_place);
  field("rack", figures.place.rack, "The rack within the site; empty if not configured.").null_unless(has_place);
  field("has", figures.place.has, "Labels that placement rules can require, such as gpu.").null_unless(has_figures);
  field("port_bps", figures.wires.port, "The host's link speed; null if not configured.").null_unless(has_figures);
  field("uplink_bps", figures.wires.uplink, "The rack's uplink speed; null if not configured.")
      .null_unless(has_figures);
  field.add("price", &figures.price, price_if_set, "Null if not configured.").null_unless(has_figures).null_if_empty();
  field("holds", figures.holds, "Who holds it in maintenance mode.").null_unless(has_figures);
}

void HoldOptions::describe(fields::Table& field) {
  field.request("HoldOptions", "Who holds a host in maintenance mode, and why.");
  field("owner", owner, "For agents only: the plan or rollout whose hold this is.").length(0, 512);
  field("reason", reason, "Shown with the host's status.").length(0, 256);
}

void HostQuery::describe(fields::Table& field) {
  field.request("HostQuery", "Filters, which must all match, and paging.");
  field("state", state, "Reachability.").one_of("alive|suspect|dead|unknown");
  field("site", site, "Site name.");
  field("rack", rack, "Rack name.");
  add_paging(field);
}

void GuestQuery::describe(fields::Table& field) {
  field.request("GuestQuery", "Filters, which must all match, and paging.");
  field("name", name, "Guest name.");
  field("host", host, "The owning host.");
  field("state", state, "Run state.").one_of("running|paused|off");
  field("protected", is_protected, "Whether the guest fails over.");
  add_paging(field);
}

void PathQuery::describe(fields::Table& field) {
  field.request("PathQuery", "Filters, which must all match, and paging.");
  field("from", from, "Source host.");
  field("to", to, "Destination host.");
  add_paging(field);
}

void HostCpu::describe(fields::Table& field) {
  field.response("HostCpu", "A host's own best CPU model.");
  field("host", host, "Host name.");
  field("model", model, "Model name.");
}

void CpuBaseline::describe(fields::Table& field) {
  field.response("CpuBaseline", "The best CPU model that all hosts can run.");
  field("model", model, "Its name; empty if no host reports a CPU.").required();
  field("definition", definition, "A <cpu> element for the domain XML.").required();
  field("hosts", hosts, "The hosts that can run it.");
  field("missing", missing, "Hosts that did not answer, with the reason.");
}

void RemedyOperation::describe(fields::Table& field) {
  field.response("RemedyOperation", "A request that resolves a problem.");
  field("label", label, "A short name, for a button.");
  field("consequence", consequence, "What to tell the operator before the request is sent.");
  field("command", command, "The same operation on the command line.");
  field("method", method, "The HTTP method.");
  field("path", path, "The request's path.");
  field("body", body, "The request's body as JSON text; empty if it has none.");
  field("role", role, "The least role that may send it.");
  field("destructive", destructive, "Whether it deletes data, or relies on the operator's word that a host is off.");
}

void Finding::describe(fields::Table& field) {
  field.response("Finding", "One problem.");
  field("check", check, "The check that found it, such as quorum or fence.");
  field("severity", severity, "An error needs action now.");
  field("host", host, "The affected host; empty for the whole cluster.");
  field("message", message, "What is wrong.");
  field("remedy", remedy, "What to do.");
  field("operation", operation, "The remedy as a request; null if it needs work outside dwcp, or a choice.");
}

void Health::describe(fields::Table& field) {
  field.response("Health", "Problems, with their remedies.");
  field("healthy", healthy, "No finding is an error.");
  field("ca_hosts", ca_hosts, "Reachable hosts that have the CA's key.");
  field("findings", findings, "Errors first.").required();
}

void Gone::describe(fields::Table& field) {
  field.response("Gone", "An object that no longer exists.");
  field("kind", kind, "Its type.").one_of("host|guest|path|migration|plan|replication");
  field("key", key, "A host's name, a guest's or replication's UUID, a path's `from>to`, or the ID.");
}

void Trace::describe(fields::Table& field) {
  field.response("Trace", "Identifies a distributed trace.");
  field("trace_id", trace_id, "The ID to look up in Jaeger or Zipkin.");
  field("traceparent", traceparent, "W3C Trace Context of the migration's or plan's span.");
}

void StoredRequest::describe(fields::Table& field) {
  field.response("StoredRequest", "A request with an idempotency key, and its response.");
  field("digest", digest, "SHA-256 of the request.").required();
  field("status", status, "HTTP status; null while the request is in progress.");
  field("location", location, "The Location header.");
  field("body", body, "The response body.");
}

Host host_message(const node::ClusterHost& host, TimePoint now) {
  return {host.name,
          host.presence,
          host.known ? std::optional(now - *host.known) : std::nullopt,
          host.text,
          host.figures.has_value(),
          host.figures.value_or(node::HostFigures{.version = {}, .place = host.recorded_place}),
          host.figures || host.recorded_place != node::HostPlace()};
}

node::ClusterHost host_of(Host message, TimePoint now) {
  node::ClusterHost host{.name = std::move(message.name), .presence = message.state, .text = std::move(message.text)};
  if (message.known_ago) host.known = now - *message.known_ago;
  if (message.has_figures)
    host.figures = std::move(message.figures);
  else
    host.recorded_place = std::move(message.figures.place);
  return host;
}

}  // namespace dwcp::api::v1
