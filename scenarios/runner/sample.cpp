#include "scenarios/runner/sample.hpp"

#include <algorithm>
#include <map>

namespace dwcp::scenarios {
namespace {

constexpr unsigned streams_least = 2;   // of a session
constexpr unsigned patience_most = 10;  // times as long; more would be an outage that nobody notices

Bytes pages_of(Bytes memory, unsigned one_in) {
  const std::uint64_t pages = memory.value / page_size.value;
  return page_size * std::max<std::uint64_t>(1, (pages + one_in / 2) / one_in);
}

BitRate part_of(BitRate rate, unsigned one_in) { return std::max(rate / one_in, BitRate(1)); }

// Of the host that has most: each is a path.
unsigned links_of_a_host(const Topology& topology) {
  std::map<std::string, unsigned> links;
  unsigned most = 0;
  for (const Link& link : topology.links)
    for (const std::string& end : link.between)
      if (topology.hosts.contains(end)) most = std::max(most, ++links[end]);
  return most;
}

void multiply(hde::ClassStats& stats, unsigned by) {
  for (hde::ClassTotals& totals : stats.by_class) {
    totals.pages *= by;
    totals.in = totals.in * by;
    totals.out = totals.out * by;
  }
  stats.overhead = stats.overhead * by;
  stats.matched = stats.matched * by;
}

}  // namespace

Scenario sample_of(const Scenario& scenario) {
  Scenario sample = scenario;
  const unsigned one_in = scenario.one_page_in;
  if (one_in == 1) return sample;
  for (auto& [name, vm] : sample.vms) {
    vm.memory = pages_of(vm.memory, one_in);
    vm.dirty.working_set = pages_of(vm.dirty.working_set, one_in);
    if (vm.dirty.rate.value > 0) vm.dirty.rate = part_of(vm.dirty.rate, one_in);
  }
  for (auto& [name, host] : sample.topology.hosts) host.memory = host.memory / one_in;
  for (Bytes* cache : {&sample.engine.encoding.delta_cache, &sample.engine.encoding.match_window})
    *cache = *cache / one_in;
  amst::SessionConfig& session = sample.engine.session;
  // To each its part: what is left of a line for one of many streams would be less than the engine is made for.
  const unsigned enough = std::max(streams_least, links_of_a_host(sample.topology));
  // Of the few packets that a sample loses nobody can tell what suits the path: far ones take BBR, as they do at first.
  if (session.congestion == amst::CongestionControl::by_path) session.congestion = amst::CongestionControl::bbr;
  // Only connections that name their congestion control are weighted; CUBIC is the default of simulated hosts.
  if (session.congestion == amst::CongestionControl::platform_default)
    session.congestion = amst::CongestionControl::cubic;
  session.streams = std::min(session.streams, enough);
  session.streams_min = std::min(session.streams_min, session.streams);
  if (session.rate_limit.value > 0) session.rate_limit = part_of(session.rate_limit, one_in);
  for (Traffic& traffic : sample.traffic)
    if (traffic.rate) traffic.rate = part_of(*traffic.rate, one_in);
  return sample;
}

void wait_longer(amst::SessionConfig& session, unsigned one_page_in) {
  const int times = static_cast<int>(std::min(one_page_in, patience_most));
  session.recovery_grace *= times;
  session.stream_timeout *= times;
}

migration::Report whole(migration::Report report, unsigned one_page_in) {
  for (Bytes* bytes : {&report.bytes_guest, &report.bytes_wire, &report.bytes_resent, &report.bytes_acknowledged})
    *bytes = *bytes * one_page_in;
  multiply(report.classes, one_page_in);
  return report;
}

migration::Progress whole(migration::Progress progress, unsigned one_page_in) {
  for (Bytes* bytes :
       {&progress.sent, &progress.remaining, &progress.wire, &progress.disk_total, &progress.disk_copied})
    *bytes = *bytes * one_page_in;
  for (BitRate* rate : {&progress.goodput, &progress.dirty_rate, &progress.link}) *rate = *rate * one_page_in;
  for (amst::StreamInfo& stream : progress.streams) {
    stream.sent = stream.sent * one_page_in;
    stream.received = stream.received * one_page_in;
  }
  return progress;
}

}  // namespace dwcp::scenarios
