#include "engine/node/messages/report.hpp"

namespace dwcp::fields {

void describe(Table& field, hde::ClassTotals& totals) {
  field.response("ClassBytes", "The size of one class of pages.");
  field("bytes_in", totals.in, "Before encoding.");
  field("bytes_out", totals.out, "After encoding.");
}

}  // namespace dwcp::fields

namespace dwcp::node::messages {

void StagingStatus::describe(fields::Table& field) {
  field.response("StagingStatus", "A staged migration. Its progress has the remainder and the expected downtime.");
  field("state", state, "Only `ready` promises a quick switchover.");
  field("switchover_in_s", switchover_in, "Null if no switchover is scheduled.");
  field("expires_in_s", expires_in, "Until it is cancelled; null if a switchover is scheduled.");
  field("warning", warning, "What the guest cannot do while it is staged, for people.");
}

void Progress::describe(fields::Table& field) {
  field.response("Progress", "The progress of a running migration.");
  field("phase", phase, "Current phase.").otherwise(migration::Phase::copying);
  field("round", round, "Pre-copy round.");
  field("bytes_sent", bytes_sent, "Guest memory sent.");
  field("bytes_remaining", bytes_remaining, "Guest memory left to send.");
  field("bytes_wire", bytes_wire, "Encoded bytes that the destination has acknowledged.");
  field("disk_bytes_total", disk_bytes_total, "Size of the disks to copy.");
  field("disk_bytes_copied", disk_bytes_copied, "Disk data copied.");
  field("goodput_bps", goodput, "Payload throughput.");
  field("dirty_rate_bps", dirty_rate, "The rate at which the guest writes memory.");
  field("downtime_predicted_s", downtime_predicted, "Downtime if the guest were paused now.");
  field("eta_s", eta, "Remaining time; null if unknown.");
  field("throttle_percent", throttle_percent, "Current CPU throttling.");
  field("silent_for_s", silent_for, "How long the destination has been unreachable.");
  field("note", note, "The latest decision or obstacle, for people.");
  field("staging", staging, "Null unless the migration awaits its switchover.");
}

void StagingTotals::describe(fields::Table& field) {
  field.response("StagingTotals", "The two parts of a staged migration.");
  field("first_pass_s", first_pass, "Duration of the first copy; 0 if the switchover was requested before its end.");
  field("bytes_wire", bytes_wire, "Bytes sent before the switchover was due.");
  field("switchover_s", switchover, "From then until the guest ran at the destination.");
}

void InitialForecast::describe(fields::Table& field) {
  field.response("InitialForecast", "The forecast at the start of a migration.");
  field("ends", ends, "Whether the migration converges.");
  field("after_s", after, "When it was made, from the start of the migration.");
  field("total_time_s", total_time, "Duration.");
  field("downtime_s", downtime, "Downtime.");
  field("bytes_wire", bytes_wire, "Bytes sent.");
}

void ReportForecast::describe(fields::Table& field) {
  field.response("ReportForecast", "Predictions, for comparison with a migration's result.");
  field("downtime_s", downtime, "Downtime predicted at the switchover.");
  field("downtime_max_s", downtime_max, "The final downtime limit.");
  field("before", before, "Null if too little was known.");
}

void PageClasses::describe(fields::Table& field) {
  field.response("PageClasses", "Memory by encoding.");
  field("zero", pages[hde::PageClass::zero], "Pages of zeros.");
  field("unchanged", pages[hde::PageClass::unchanged], "Pages that the destination already had.");
  field("delta", pages[hde::PageClass::delta], "Pages sent as a difference.");
  field("lz4", pages[hde::PageClass::lz4], "Pages compressed with LZ4.");
  field("zstd", pages[hde::PageClass::zstd], "Pages compressed with Zstandard.");
  field("raw", pages[hde::PageClass::raw], "Pages sent unencoded.");
  field("disk", pages[hde::PageClass::disk], "Pages that the destination read from the guest's disks.");
  field("overhead", overhead, "Headers.");
}

void Report::describe(fields::Table& field) {
  field.response("Report", "The result of a migration.");
  field("vm", vm, "Guest name.");
  field("from", from, "Source host.");
  field("to", to, "Destination host or ADDRESS:PORT.");
  field("outcome", outcome, "The result.").one_of(outcomes);
  field("reason", reason, "Why it was not completed.");
  field("total_time_s", total_time, "Duration.");
  field("downtime_s", downtime, "How long the guest was paused.");
  field("movement", movement, "The method that was used.").one_of("pre-copy|post-copy|carried");
  field("rounds", rounds, "Pre-copy rounds.");
  field("throttle_percent", throttle_percent, "Highest CPU throttling.");
  field("forced_stop", forced_stop, "Whether the policy paused the guest regardless of the downtime limit.");
  field("switchovers_abandoned", switchovers_abandoned, "Switchovers that took too long, so that the guest resumed.");
  field("direct", direct, "Whether memory went from hypervisor to hypervisor.");
  field("direct_obstacle", direct_obstacle, "Why a configured direct path was not used.");
  field("security", security, "TLS version, cipher suite and key exchange.");
  field("path", path, "The path's mode, with the reason.");
  field("bytes_memory", bytes_memory, "The guest's memory size.");
  field("bytes_guest", bytes_guest, "Memory read from the hypervisor, in all rounds.");
  field("bytes_wire", bytes_wire, "Bytes sent.");
  field("bytes_resent", bytes_resent, "Bytes sent again after a stream failed.");
  field("goodput_bps", goodput, "Payload throughput until the guest was paused.");
  field("bytes_acknowledged", bytes_acknowledged, "Encoded bytes acknowledged until the guest was paused.");
  field("disk_bytes", disk_bytes, "Disk data to copy.");
  field("dirty_rate_bps", dirty_rate, "The last measured dirty rate.");
  field("bandwidth_max_bps", bandwidth_max, "The bandwidth limit; 0: none.");
  field("forecast", forecast, "What was predicted.");
  field("classes", classes, "Memory by encoding.");
  field("staging", staging, "Null unless a staged migration was switched over.");
  field("downtime_note", downtime_note, "Why the switchover was allowed to exceed the downtime limit, if it was.");
  field("warnings", warnings, "Lost optimisations and failed migration hooks, each with its cause.");
}

}  // namespace dwcp::node::messages
