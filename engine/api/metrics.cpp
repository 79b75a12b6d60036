#include "engine/api/metrics.hpp"

#include <algorithm>
#include <charconv>

#include "engine/api/handlers.hpp"
#include "engine/api/history_service.hpp"
#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/node/cache/host_cache.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/messages/control_reply.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::api {
namespace {

std::string number(double value) {
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value).ptr};
}

// Names of guests are people's.
std::string label(std::string_view value) {
  std::string text = "\"";
  for (const char c : value) {
    if (c == '\\' || c == '"') text += '\\';
    text += c == '\n' ? std::string("\\n") : std::string(1, c);
  }
  return text + "\"";
}

class Page {
 public:
  void begin(const std::string& name, const char* type, const char* help) {
    name_ = name;
    text_ += "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n";
  }
  void add(double value, const std::string& labels = "") {
    text_ += name_ + (labels.empty() ? "" : "{" + labels + "}") + " " + number(value) + "\n";
  }
  void gauge(const std::string& name, const char* help, double value) {
    begin(name, "gauge", help);
    add(value);
  }
  void counter(const std::string& name, const char* help, double value) {
    begin(name, "counter", help);
    add(value);
  }
  void histogram(const std::string& name, const char* help, const Histogram& values) {
    begin(name, "histogram", help);
    text_ += values.text(name);
  }
  std::string take() { return std::move(text_); }

 private:
  std::string name_, text_;
};

template <class List, class Member, class Value>
double count(const List& list, Member member, Value value) {
  return static_cast<double>(std::ranges::count(*list, value, member));
}

double count_hosts(const node::ClusterState& whole, node::Presence presence, bool edge = false) {
  return static_cast<double>(std::ranges::count_if(*whole.hosts, [&](const node::ClusterHost& host) {
    return host.presence == presence && node::is_edge(host) == edge;
  }));
}

void add_edge(Page& page, platform::Platform& platform, const node::ClusterState& whole) {
  if (const edge::Uplink* uplink = edge::uplink_of(platform))
    page.gauge("dwcp_edge_uplinks", "Core hosts that this edge host is connected to.",
               static_cast<double>(uplink->gateways().size()));
  const edge::Gateway* gateway = edge::gateway_of(platform);
  if (gateway == nullptr || gateway->directory().entries().empty()) return;
  page.begin("dwcp_edge_hosts", "gauge", "Edge hosts of the cluster.");
  page.add(count_hosts(whole, node::Presence::alive, true), "state=\"connected\"");
  page.add(count_hosts(whole, node::Presence::suspect, true), "state=\"offline\"");
  page.counter("dwcp_edge_relayed_bytes_total", "Traffic that this host has relayed between edge hosts.",
               static_cast<double>(gateway->relayed().value));
}

void add_host(Page& page, const node::Status& status, const node::ClusterState& here, const node::ClusterState& whole) {
  using node::Presence;
  using node::Running;
  page.begin("dwcp_build_info", "gauge", "Always 1; the version is a label.");
  page.add(1, "version=" + label(status.version));
  page.gauge("dwcp_ready", "Whether the agent accepts migrations.", status.ready);
  page.begin("dwcp_guests", "gauge", "Guests of this host.");
  page.add(count(here.guests, &node::ClusterGuest::state, Running::running), "state=\"running\"");
  page.add(count(here.guests, &node::ClusterGuest::state, Running::paused), "state=\"paused\"");
  page.add(count(here.guests, &node::ClusterGuest::state, Running::off), "state=\"off\"");
  page.begin("dwcp_hosts", "gauge", "Hosts of the cluster, as this agent sees them.");
  page.add(count_hosts(whole, Presence::alive), "state=\"alive\"");
  page.add(count_hosts(whole, Presence::suspect), "state=\"suspect\"");
  page.add(count_hosts(whole, Presence::dead), "state=\"dead\"");
  page.add(count_hosts(whole, Presence::unknown), "state=\"unknown\"");
  page.gauge("dwcp_hand_overs_unsettled", "Hand-overs that are in doubt or not yet acknowledged.",
             static_cast<double>(status.unsettled.size()));
}

void add_running(Page& page, const node::Status& status) {
  std::vector<node::JobPtr> running;
  for (const node::JobPtr& job : status.jobs)
    if (job->state == node::JobState::running) running.push_back(job);
  page.begin("dwcp_migrations_running", "gauge", "Migrations in progress.");
  page.add(static_cast<double>(status.incoming.size()), "direction=\"incoming\"");
  page.add(static_cast<double>(running.size()), "direction=\"outgoing\"");
  page.begin("dwcp_migration_remaining_bytes", "gauge", "Guest memory that is still to be sent.");
  for (const node::JobPtr& job : running)
    page.add(static_cast<double>(job->progress.remaining.value), "guest=" + label(job->order.vm.text));
  page.begin("dwcp_migration_goodput_bits_per_second", "gauge", "Goodput of encoded guest memory.");
  for (const node::JobPtr& job : running)
    if (!node::is_staged(*job) || job->progress.staging->state == migration::StagingState::copying)
      page.add(static_cast<double>(job->progress.goodput.value), "guest=" + label(job->order.vm.text));
  page.begin("dwcp_migration_staged_ready", "gauge", "1 if a staged guest is ready for its switchover, else 0.");
  for (const node::JobPtr& job : running)
    if (node::is_staged(*job))
      page.add(job->progress.staging->state == migration::StagingState::ready ? 1 : 0,
               "guest=" + label(job->order.vm.text));
}

void add_paths(Page& page, const node::Status& status) {
  const auto each = [&](const char* name, const char* help, const auto& value) {
    page.begin(name, "gauge", help);
    for (const node::Status::Path& path : status.paths) page.add(value(path), "peer=" + label(path.peer));
  };
  each("dwcp_path_rtt_seconds", "Round-trip time to another host, excluding self-induced queueing.",
       [](const auto& path) { return to_seconds(path.rtt); });
  each("dwcp_path_rate_bits_per_second", "Payload throughput of the path, or a lower bound.",
       [](const auto& path) { return static_cast<double>(path.rate.value); });
  each("dwcp_path_loss_ratio", "Recent segment loss ratio.", [](const auto& path) { return path.loss; });
  page.begin("dwcp_path_mode", "gauge", "1 for the path's current mode, 0 for the others.");
  for (const node::Status::Path& path : status.paths)
    for (const mode::Mode one : {mode::Mode::datacenter, mode::Mode::hybrid, mode::Mode::internet})
      page.add(path.mode == one, "peer=" + label(path.peer) + ",mode=" + label(mode::name_of(one)));
}

void add_cache(Page& page, const cache::Usage& usage) {
  const auto bytes = [](Bytes size) { return static_cast<double>(size.value); };
  page.gauge("dwcp_cache_capacity_bytes", "Size limit of the content cache; 0 if it is off.", bytes(usage.capacity));
  page.gauge("dwcp_cache_stored_bytes", "Blocks in the content cache.", bytes(usage.stored));
  page.counter("dwcp_cache_hit_bytes_total", "Blocks that transfers found in the cache.", bytes(usage.hits));
  page.counter("dwcp_cache_miss_bytes_total", "Blocks that transfers did not find in the cache.", bytes(usage.misses));
  page.counter("dwcp_cache_damaged_bytes_total", "Cached blocks that failed verification.", bytes(usage.damaged));
  page.counter("dwcp_cache_evicted_bytes_total", "Cached blocks that were dropped for new ones.", bytes(usage.evicted));
}

void add_archives(Page& page, node::Node& node) {
  std::vector<std::pair<std::string, node::ArchiveStatus>> guests;  // with their labels
  if (node.has_registry())
    for (const auto& [uuid, policy] : node.replication().archives().policies().all())
      if (const acp::Guest* entry = node.registry().known().guest(uuid);
          entry && entry->owner == node.config().agent.node)
        guests.emplace_back("guest=" + label(policy.vm.text) + ",uuid=" + label(uuid),
                            node.replication().archives().status(uuid));
  page.begin("dwcp_archive_lag_seconds", "gauge", "Age of the newest recovery point in the bucket.");
  for (const auto& [labels, status] : guests)
    if (status.lag) page.add(to_seconds(*status.lag), labels);
  page.begin("dwcp_archive_rpo_missed", "gauge", "Whether the bucket's RPO is missed now.");
  for (const auto& [labels, status] : guests) page.add(status.rpo_missed ? 1 : 0, labels);
  page.begin("dwcp_archive_stored_bytes", "gauge", "Size of the guest's data in the bucket.");
  for (const auto& [labels, status] : guests) page.add(static_cast<double>(status.stored.value), labels);
}

// Both hosts report lag and RPO, so that an alert outlives either of them.
void add_replications(Page& page, const std::string& self, const node::ClusterState& whole) {
  using One = node::ClusterReplication;
  const auto each = [&](const std::string& name, const char* help,
                        const std::function<std::optional<double>(const One&)>& value) {
    page.begin("dwcp_replication_" + name, name.ends_with("_total") ? "counter" : "gauge", help);
    for (const One& one : *whole.replications)
      if (const auto known = value(one);
          known && one.state != One::State::stopped && (one.from == self || one.to == self))
        page.add(*known, "guest=" + label(one.guest) + ",uuid=" + label(one.uuid));
  };
  const auto when = [](bool known, auto value) {
    return known ? std::optional(static_cast<double>(value)) : std::nullopt;
  };
  each("lag_seconds", "Age of the newest recovery point.",
       [&](const One& one) { return when(one.lag.has_value(), to_seconds(one.lag.value_or(Duration(0)))); });
  each("rpo_seconds", "Recovery point objective.", [](const One& one) { return to_seconds(one.settings.rpo); });
  each("rpo_missed", "Whether the RPO is missed now.", [](const One& one) { return one.rpo_missed ? 1.0 : 0.0; });
  each("failover_ready", "Whether a reachable replica has a recovery point, and no obstacle to a failover.",
       [](const One& one) { return one.replica.point_count > 0 && one.replica.obstacle.empty() ? 1.0 : 0.0; });
  each("rpo_misses_total", "How often the RPO was missed.",
       [&](const One& one) { return when(one.from == self, one.source.rpo_misses); });
  each("resyncs_total", "Resyncs by digests.",
       [&](const One& one) { return when(one.from == self, one.source.resyncs); });
  each("sent_bytes_total", "Encoded bytes sent to the replica.",
       [&](const One& one) { return when(one.from == self, one.source.sent.value); });
  each("history_bytes", "Disk space of earlier recovery points.",
       [&](const One& one) { return when(one.to == self, one.replica.history.value); });
}

}  // namespace

void Histogram::add(double value) {
  ++counts_[static_cast<std::size_t>(std::ranges::lower_bound(limits_, value) - limits_.begin())];
  sum_ += value;
}

std::string Histogram::text(const std::string& name) const {
  std::string text;
  std::uint64_t so_far = 0;
  for (std::size_t i = 0; i < counts_.size(); ++i) {
    so_far += counts_[i];
    const std::string limit = i < limits_.size() ? number(limits_[i]) : "+Inf";
    text += name + "_bucket{le=\"" + limit + "\"} " + std::to_string(so_far) + "\n";
  }
  return text + name + "_sum " + number(sum_) + "\n" + name + "_count " + std::to_string(so_far) + "\n";
}

Metrics::Metrics(node::Node& node)
    : node_(node),
      jobs_(node.jobs()),
      watch_(jobs_,
             [this](const node::Job& job) {
               if (job.state == node::JobState::ended) add(job);
             }),
      durations_({1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600}),
      downtimes_({0.01, 0.03, 0.05, 0.1, 0.2, 0.3, 0.5, 1, 2, 5, 10, 30}) {
  for (const char* outcome : {"completed", "rolled_back", "cancelled", "undecided", "guest_ended", "failed"})
    outcomes_[outcome] = 0;
}

Metrics::~Metrics() = default;

void Metrics::add(const node::Job& ended) {
  ++outcomes_[node::outcome_of(ended)];
  if (!ended.report) return;
  if (ended.report->staged) durations_.add(to_seconds(ended.report->staged->switchover));
  if (!ended.order.stage) durations_.add(to_seconds(ended.report->total_time));
  if (ended.report->outcome == migration::Outcome::completed) downtimes_.add(to_seconds(ended.report->downtime));
  wire_bytes_ += ended.report->bytes_wire.value;
  guest_bytes_ += ended.report->bytes_guest.value;
}

std::string Metrics::text(const node::ClusterState& here, const node::ClusterState& whole,
                          const ProcessFigures* process) const {
  const node::Status status = node_.without_guests();
  Page page;
  add_host(page, status, here, whole);
  add_edge(page, node_.platform(), whole);
  add_running(page, status);
  page.begin("dwcp_migrations_total", "counter", "Migrations from this host that have ended.");
  for (const auto& [outcome, total] : outcomes_)
    page.add(static_cast<double>(total), "outcome=\"" + std::string(outcome) + "\"");
  page.histogram("dwcp_migration_duration_seconds", "Duration of migrations.", durations_);
  page.histogram("dwcp_migration_downtime_seconds", "Downtime of migrated guests.", downtimes_);
  page.counter("dwcp_migration_wire_bytes_total", "Bytes sent by finished migrations.",
               static_cast<double>(wire_bytes_));
  page.counter("dwcp_migration_guest_bytes_total", "Guest memory read by finished migrations, including zero pages.",
               static_cast<double>(guest_bytes_));
  const auto attached = node::cache_of(node_);
  add_cache(page, attached ? attached->usage() : cache::Usage());
  add_paths(page, status);
  add_replications(page, status.node, whole);
  add_archives(page, node_);
  page.begin("dwcp_processor_seconds_total", "counter", "CPU time of the agent, by activity.");
  for (const auto& [stage, time] : status.processor_times) page.add(to_seconds(time), "stage=" + label(stage));
  if (const auto& credentials = node_.config().agent.credentials)
    page.gauge("dwcp_certificate_expiry_timestamp_seconds", "Expiry time of the agent's certificate.",
               static_cast<double>(credentials->current()->valid_until().time_since_epoch().count()));
  page.begin("dwcp_api_requests_total", "counter", "HTTP API responses, by status.");
  for (const auto& [code, total] : requests_)
    page.add(static_cast<double>(total), "code=\"" + std::to_string(code) + "\"");
  if (process) {
    page.gauge("process_start_time_seconds", "Start time of the process.", process->start_time_s);
    page.gauge("process_resident_memory_bytes", "Resident memory of the process.",
               static_cast<double>(process->resident.value));
    page.counter("process_cpu_seconds_total", "CPU time of the process.", to_seconds(process->processor_time));
  }
  return page.take();
}

std::string slo_metrics(Service& service) {
  static const history::Slo none;
  const history::Slo* const report = service.history ? service.history->report_for_metrics() : nullptr;
  const history::Slo& slo = report ? *report : none;
  Page page;
  const auto gauge = [&](const char* name, const char* help, std::optional<double> value) {
    page.begin(name, "gauge", help);
    if (report && value) page.add(*value);
  };
  gauge("dwcp_slo_availability_ratio", "Availability of all guests over the SLO window.", slo.total.availability);
  gauge("dwcp_slo_error_budget_left_ratio", "The unspent share of their error budget.", slo.total.budget_left);
  gauge("dwcp_slo_unknown_seconds", "Their unobserved time.", slo.total.unknown_s);
  page.begin("dwcp_slo_burn_rate", "gauge", "How fast all guests spend their error budget.");
  for (const history::BurnRate& burn : slo.total.burn_rates)
    page.add(burn.rate, "window=" + label(number(to_seconds(burn.window) / 3600) + "h"));
  page.begin("dwcp_slo_alert", "gauge", "1 for each guest that spends its error budget too fast.");
  for (const history::GuestSlo& guest : slo.guests)
    if (guest.service.alert != "none")
      page.add(
          1, "guest=" + label(guest.guest) + ",uuid=" + label(guest.uuid) + ",severity=" + label(guest.service.alert));
  return page.take();
}

std::string Metrics::health_text(const node::Findings& findings) const {
  using node::Finding;
  Page page;
  page.begin("dwcp_health_findings", "gauge",
             "Problems that dwcp doctor reports for this host, or for the whole cluster.");
  for (std::size_t check = 0; check < Finding::check_names.size(); ++check) {
    if (static_cast<Finding::Check>(check) == Finding::Check::redundancy) continue;  // too costly for every scrape
    for (const auto severity : {Finding::Severity::warning, Finding::Severity::error}) {
      const auto matches = [&](const Finding& one) {
        return one.check == static_cast<Finding::Check>(check) && one.severity == severity;
      };
      page.add(static_cast<double>(std::ranges::count_if(findings, matches)),
               "check=" + label(Finding::check_names[check]) +
                   ",severity=" + label(severity == Finding::Severity::error ? "error" : "warning"));
    }
  }
  page.begin("dwcp_registry_quorum", "gauge", "Whether this host reaches a quorum.");
  if (node_.has_registry()) page.add(node_.registry().arbiter().can_decide());
  page.gauge("dwcp_watchdog_armed", "Whether the watchdog would reset this host.",
             node_.has_registry() && node_.registry().restarts().watchdog_armed());
  if (const auto& credentials = node_.config().agent.credentials)
    page.gauge("dwcp_certificate_lifetime_left_ratio", "The share of the certificate's lifetime that is left.",
               credentials->current()->lifetime_left(node_.platform().wall_time()));
  return page.take();
}

}  // namespace dwcp::api
