#include "engine/api/client_schemas.hpp"

namespace dwcp::api {
namespace {

constexpr bool nullable = true;
constexpr std::string_view outcome_names = "completed|rolled_back|cancelled|undecided|guest_ended|failed";

Schema progress_schema() {
  return {"Progress",
          "The progress of a running migration.",
          {{"phase", Kind::text, "Current phase.", "starting|copying|switching_over|fetching"},
           {"round", Kind::whole, "Pre-copy round."},
           {"bytes_sent", Kind::whole, "Guest memory sent."},
           {"bytes_remaining", Kind::whole, "Guest memory left to send."},
           {"bytes_wire", Kind::whole, "Encoded bytes that the destination has acknowledged."},
           {"disk_bytes_total", Kind::whole, "Size of the disks to copy."},
           {"disk_bytes_copied", Kind::whole, "Disk data copied."},
           {"goodput_bps", Kind::whole, "Payload throughput."},
           {"dirty_rate_bps", Kind::whole, "The rate at which the guest writes memory."},
           {"downtime_predicted_s", Kind::number, "Downtime if the guest were paused now."},
           {"eta_s", Kind::number, "Remaining time; null if unknown.", "", nullable},
           {"throttle_percent", Kind::whole, "Current CPU throttling."},
           {"silent_for_s", Kind::number, "How long the destination has been unreachable."},
           {"note", Kind::text, "The latest decision or obstacle, for people."},
           {"staging", Kind::object, "Null unless the migration awaits its switchover.", "StagingStatus", nullable}}};
}

Schema report_schema() {
  return {"Report",
          "The result of a migration.",
          {{"vm", Kind::text, "Guest name."},
           {"from", Kind::text, "Source host."},
           {"to", Kind::text, "Destination host or ADDRESS:PORT."},
           {"outcome", Kind::text, "The result.", outcome_names},
           {"reason", Kind::text, "Why it was not completed."},
           {"total_time_s", Kind::number, "Duration."},
           {"downtime_s", Kind::number, "How long the guest was paused."},
           {"movement", Kind::text, "The method that was used.", "pre-copy|post-copy|carried"},
           {"rounds", Kind::whole, "Pre-copy rounds."},
           {"throttle_percent", Kind::whole, "Highest CPU throttling."},
           {"forced_stop", Kind::flag, "Whether the policy paused the guest regardless of the downtime limit."},
           {"switchovers_abandoned", Kind::whole, "Switchovers that took too long, so that the guest resumed."},
           {"direct", Kind::flag, "Whether memory went from hypervisor to hypervisor."},
           {"direct_obstacle", Kind::text, "Why a configured direct path was not used."},
           {"security", Kind::text, "TLS version, cipher suite and key exchange."},
           {"path", Kind::text, "The path's mode, with the reason."},
           {"bytes_memory", Kind::whole, "The guest's memory size."},
           {"bytes_guest", Kind::whole, "Memory read from the hypervisor, in all rounds."},
           {"bytes_wire", Kind::whole, "Bytes sent."},
           {"bytes_resent", Kind::whole, "Bytes sent again after a stream failed."},
           {"goodput_bps", Kind::whole, "Payload throughput until the guest was paused."},
           {"bytes_acknowledged", Kind::whole, "Encoded bytes acknowledged until the guest was paused."},
           {"disk_bytes", Kind::whole, "Disk data to copy."},
           {"dirty_rate_bps", Kind::whole, "The last measured dirty rate."},
           {"bandwidth_max_bps", Kind::whole, "The bandwidth limit; 0: none."},
           {"forecast", Kind::object, "What was predicted.", "ReportForecast"},
           {"classes", Kind::object, "Memory by encoding.", "PageClasses"},
           {"staging", Kind::object, "Null unless a staged migration was switched over.", "StagingTotals", nullable}}};
}

Schema paged(std::string_view name, std::vector<Key> keys) {
  keys.push_back({"limit", Kind::whole, "Page size, from 1 to 10000; by default the whole list."});
  keys.push_back({"cursor", Kind::text, "The `next` value of the previous page."});
  return {name, "Filters, which must all match, and paging.", std::move(keys), true};
}

}  // namespace

std::vector<Schema> report_schemas() {
  return {
      progress_schema(),
      report_schema(),
      {"StagingStatus",
       "A staged migration. Its progress has the remainder and the expected downtime.",
       {{"state", Kind::text, "Only `ready` promises a quick switchover.",
         "copying|catching_up|ready|not_ready|interrupted|deferred"},
        {"switchover_in_s", Kind::number, "Null if no switchover is scheduled.", "", nullable},
        {"expires_in_s", Kind::number, "Until it is cancelled; null if a switchover is scheduled.", "", nullable},
        {"warning", Kind::text, "What the guest cannot do while it is staged, for people."}}},
      {"StagingTotals",
       "The two parts of a staged migration.",
       {{"first_pass_s", Kind::number, "Duration of the first copy; 0 if the switchover was requested before its end."},
        {"bytes_wire", Kind::whole, "Bytes sent before the switchover was due."},
        {"switchover_s", Kind::number, "From then until the guest ran at the destination."}}},
      {"ReportForecast",
       "Predictions, for comparison with a migration's result.",
       {{"downtime_s", Kind::number, "Downtime predicted at the switchover."},
        {"downtime_max_s", Kind::number, "The final downtime limit."},
        {"before", Kind::object, "Null if too little was known.", "InitialForecast", nullable}}},
      {"InitialForecast",
       "The forecast at the start of a migration.",
       {{"ends", Kind::text, "Whether the migration converges.", "yes|no|perhaps"},
        {"after_s", Kind::number, "When it was made, from the start of the migration."},
        {"total_time_s", Kind::object, "Duration.", "Range"},
        {"downtime_s", Kind::object, "Downtime.", "Range"},
        {"bytes_wire", Kind::object, "Bytes sent.", "Range"}}},
      {"PageClasses",
       "Memory by encoding.",
       {{"zero", Kind::object, "Pages of zeros.", "ClassBytes"},
        {"unchanged", Kind::object, "Pages that the destination already had.", "ClassBytes"},
        {"delta", Kind::object, "Pages sent as a difference.", "ClassBytes"},
        {"lz4", Kind::object, "Pages compressed with LZ4.", "ClassBytes"},
        {"zstd", Kind::object, "Pages compressed with Zstandard.", "ClassBytes"},
        {"raw", Kind::object, "Pages sent unencoded.", "ClassBytes"},
        {"disk", Kind::object, "Pages that the destination read from the guest's disks.", "ClassBytes"},
        {"overhead", Kind::object, "Headers.", "ClassBytes"}}},
      {"DiskIndex",
       "An index of a guest's shared disks on another host.",
       {{"guest", Kind::text, "Guest name."},
        {"to", Kind::text, "The host."},
        {"state", Kind::text, "Its state.", "unusable|none|building|ready|failed"},
        {"bytes_allocated", Kind::whole, "The data on the disks."},
        {"bytes_indexed", Kind::whole, "Of that."},
        {"problem", Kind::text, "Why it is unusable or has failed; otherwise empty."}}},
      {"ClassBytes",
       "The size of one class of pages.",
       {{"bytes_in", Kind::whole, "Before encoding."}, {"bytes_out", Kind::whole, "After encoding."}}},
      {"Gone",
       "An object that no longer exists.",
       {{"kind", Kind::text, "Its type.", "host|guest|path|migration|plan|replication"},
        {"key", Kind::text, "A host's name, a guest's or replication's UUID, a path's `from>to`, or the ID."}}},
      {"Trace",
       "Identifies a distributed trace.",
       {{"trace_id", Kind::text, "The ID to look up in Jaeger or Zipkin."},
        {"traceparent", Kind::text, "W3C Trace Context of the migration's or plan's span."}}},
      {"StoredRequest",
       "A request with an idempotency key, and its response.",
       {{"digest", Kind::text, "SHA-256 of the request."},
        {"status", Kind::whole, "HTTP status; null while the request is in progress.", "", nullable},
        {"location", Kind::text, "The Location header."},
        {"body", Kind::text, "The response body."}}}};
}

std::vector<Schema> query_schemas() {
  const Key from{"from", Kind::text, "Source host."}, to{"to", Kind::text, "Destination host."};
  return {paged("HostQuery", {{"state", Kind::text, "Reachability.", "alive|suspect|dead|unknown"},
                              {"site", Kind::text, "Site name."},
                              {"rack", Kind::text, "Rack name."}}),
          paged("GuestQuery", {{"name", Kind::text, "Guest name."},
                               {"host", Kind::text, "The owning host."},
                               {"state", Kind::text, "Run state.", "running|paused|off"},
                               {"protected", Kind::flag, "Whether the guest fails over."}}),
          paged("PathQuery", {from, to}),
          paged("MigrationQuery", {{"guest", Kind::text, "Guest name or UUID."},
                                   from,
                                   to,
                                   {"state", Kind::text, "Current state.", "waiting|running|ended"},
                                   {"outcome", Kind::text, "The result.", outcome_names}}),
          paged("PlanQuery", {{"kind", Kind::text, "The kind of plan.", "evacuate|place|rebalance"},
                              {"host", Kind::text, "The host that runs the plan."},
                              {"state", Kind::text, "Current state.", "planned|running|ended|cancelled"}}),
          paged("ReplicationQuery", {from, to, {"rpo_missed", Kind::flag, "Whether the RPO is missed now."}}),
          {"AgentChoice",
           "Selects the host that a request is about.",
           {{"host", Kind::text, "By default the host that receives the request."}},
           true}};
}

}  // namespace dwcp::api
