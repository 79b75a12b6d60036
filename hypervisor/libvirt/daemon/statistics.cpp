#include "hypervisor/libvirt/daemon/statistics.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace dwcp::libvirt {
namespace {

using StatsRecords = std::unique_ptr<virDomainStatsRecordPtr, decltype(&virDomainStatsRecordListFree)>;

// Null if the domain no longer exists.
StatsRecords stats_of_domain(virDomainPtr domain, unsigned groups, unsigned flags, const std::string& what) {
  std::array<virDomainPtr, 2> one{domain, nullptr};
  virDomainStatsRecordPtr* records = nullptr;
  const int count = virDomainListGetStats(one.data(), groups, &records, flags);
  if (count < 0) throw_last(Errc::hypervisor_failed, what);
  StatsRecords owner(records, virDomainStatsRecordListFree);
  if (count == 0) owner.reset();
  return owner;
}

}  // namespace

std::vector<DomainStatus> all_domain_states(virConnectPtr connection) {
  virDomainStatsRecordPtr* records = nullptr;
  const int count = virConnectGetAllDomainStats(connection, VIR_DOMAIN_STATS_STATE, &records, 0);
  if (count < 0) throw_last(Errc::hypervisor_failed, "reading the states of this host's guests");
  const StatsRecords owner(records, virDomainStatsRecordListFree);
  std::vector<DomainStatus> all;
  for (const virDomainStatsRecord* record : std::span(records, static_cast<std::size_t>(count))) {
    DomainStatus status{.name = domain_name(record->dom), .uuid = uuid_of(record->dom), .id = domain_id(record->dom)};
    virTypedParamsGetInt(record->params, record->nparams, "state.state", &status.state);
    virTypedParamsGetInt(record->params, record->nparams, "state.reason", &status.reason);
    all.push_back(std::move(status));
  }
  return all;
}

// Without the job, libvirt leaves out the counters but still reports the paths.
std::vector<std::string> disk_paths(virDomainPtr domain) {
  const unsigned flags = VIR_CONNECT_GET_ALL_DOMAINS_STATS_NOWAIT | VIR_CONNECT_GET_ALL_DOMAINS_STATS_BACKING;
  const StatsRecords records = stats_of_domain(domain, VIR_DOMAIN_STATS_BLOCK, flags,
                                               "listing the disks of guest '" + domain_name(domain) + "'");
  if (!records) return {};
  std::vector<std::string> paths;
  const virDomainStatsRecord& record = **records;
  for (const virTypedParameter& parameter : std::span(record.params, static_cast<std::size_t>(record.nparams)))
    if (parameter.type == VIR_TYPED_PARAM_STRING && std::string_view(parameter.field).ends_with(".path"))
      paths.emplace_back(parameter.value.s);
  return paths;
}

DirtyRate read_dirty_rate(virDomainPtr domain) {
  require_not_migrating_in(domain);
  const std::string what = "measuring the dirty rate of guest '" + domain_name(domain) + "'";
  const StatsRecords records = stats_of_domain(domain, VIR_DOMAIN_STATS_DIRTYRATE, 0, what);
  if (!records) throw Error(Errc::hypervisor_failed, what + ": it no longer exists");
  DirtyRate rate;
  const virDomainStatsRecord& record = **records;
  virTypedParamsGetInt(record.params, record.nparams, "dirtyrate.calc_status", &rate.status);
  long long mebibytes = 0;
  virTypedParamsGetLLong(record.params, record.nparams, "dirtyrate.megabytes_per_second", &mebibytes);
  rate.per_second = MiB(static_cast<std::uint64_t>(std::max(mebibytes, 0LL)));
  return rate;
}

Refusal peek_memory(virDomainPtr domain, Bytes address, MutableByteSpan into) {
  return refusal_of(virDomainMemoryPeek(domain, address.value, into.size(), into.data(), VIR_MEMORY_PHYSICAL));
}

MemoryStatistics memory_statistics(virDomainPtr domain) {
  require_not_migrating_in(domain);
  const std::string what = "the memory statistics of guest '" + domain_name(domain) + "'";
  std::array<virDomainMemoryStatStruct, VIR_DOMAIN_MEMORY_STAT_NR> all{};
  const int count = virDomainMemoryStats(domain, all.data(), all.size(), 0);
  if (count < 0) throw_last(Errc::hypervisor_failed, what);
  MemoryStatistics statistics;
  for (const auto& one : std::span(all).first(static_cast<std::size_t>(count))) {
    if (one.tag == VIR_DOMAIN_MEMORY_STAT_ACTUAL_BALLOON) statistics.size = KiB(one.val);
    if (one.tag == VIR_DOMAIN_MEMORY_STAT_UNUSED) statistics.unused = KiB(one.val);
    if (one.tag == VIR_DOMAIN_MEMORY_STAT_LAST_UPDATE) statistics.updated = one.val;
  }
  return statistics;
}

bool start_dirty_rate(virDomainPtr domain, std::chrono::seconds period) {
  require_not_migrating_in(domain);
  int type = VIR_DOMAIN_JOB_NONE, count = 0, operation = VIR_DOMAIN_JOB_OPERATION_UNKNOWN;
  virTypedParameterPtr job = nullptr;
  if (virDomainGetJobStats(domain, &type, &job, &count, 0) == 0)
    virTypedParamsGetInt(job, count, VIR_DOMAIN_JOB_OPERATION, &operation);
  virTypedParamsFree(job, count);
  if (type != VIR_DOMAIN_JOB_NONE && operation != VIR_DOMAIN_JOB_OPERATION_BACKUP) return false;  // backups let it pass
  return virDomainStartDirtyRateCalc(domain, static_cast<int>(period.count()),
                                     VIR_DOMAIN_DIRTYRATE_MODE_PAGE_SAMPLING) == 0;
}

Refusal set_statistics_period(virDomainPtr domain, int seconds) {
  return refusal_of(virDomainSetMemoryStatsPeriod(domain, seconds, VIR_DOMAIN_AFFECT_LIVE));
}

Refusal set_balloon_size(virDomainPtr domain, Bytes size) {
  return refusal_of(virDomainSetMemoryFlags(domain, size.value >> 10, VIR_DOMAIN_AFFECT_LIVE));
}

}  // namespace dwcp::libvirt
