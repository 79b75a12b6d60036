#include "hypervisor/libvirt/daemon/migration_job.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hypervisor/libvirt/daemon/backups.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"

namespace dwcp::libvirt {
namespace {

struct JobStats {
  int type = VIR_DOMAIN_JOB_NONE, count = 0;
  virTypedParameterPtr list = nullptr;
  JobStats() = default;
  ~JobStats() { virTypedParamsFree(list, count); }
  JobStats(const JobStats&) = delete;
  JobStats& operator=(const JobStats&) = delete;

  std::uint64_t operator[](const char* name) const {
    unsigned long long value = 0;
    if (virTypedParamsGetULLong(list, count, name, &value) == 1) return value;
    int small = 0;
    if (virTypedParamsGetInt(list, count, name, &small) == 1) return static_cast<std::uint64_t>(small);
    return 0;
  }
};

// The migration's own disk counters stop changing once memory travels. Those of a disk's block job go on: its
// end moves with what the guest writes.
void see_copies(virDomainPtr domain, const std::vector<std::string>& disks, migration::OutgoingStatus& status) {
  Bytes total{0}, copied{0};
  for (const std::string& disk : disks) {
    virDomainBlockJobInfo copy{};
    if (virDomainGetBlockJobInfo(domain, disk.c_str(), &copy, 0) < 0)
      throw_last(Errc::hypervisor_failed, "the copy of disk " + disk);
    total += Bytes(copy.end);
    copied += Bytes(copy.cur);
  }
  status.disk_total = total;
  status.disk_copied = copied;
}

}  // namespace

JobSight see_migration(virConnectPtr connection, const VmId& vm, const std::vector<std::string>& disks,
                       unsigned long long set_downtime_ms) {
  JobSight sight;
  const Domain domain = look_up(connection, vm);
  if (!domain) return sight;
  const migration::GuestState state = state_of(domain.get());
  sight.running = state == migration::GuestState::running;
  sight.stopped = state == migration::GuestState::paused;
  sight.resumed_by_libvirt = sight.running && read_state(domain.get()).was_resumed_by_libvirt();
  JobStats stats;
  if (virDomainGetJobStats(domain.get(), &stats.type, &stats.list, &stats.count, 0) < 0) return sight;
  sight.status.rounds = static_cast<unsigned>(stats[VIR_DOMAIN_JOB_MEMORY_ITERATION]);
  const bool active = stats.type == VIR_DOMAIN_JOB_UNBOUNDED || stats.type == VIR_DOMAIN_JOB_BOUNDED;
  sight.copying = active && sight.status.rounds > 0;
  sight.starting = active && !sight.copying;
  sight.written = Bytes(stats[VIR_DOMAIN_JOB_MEMORY_PROCESSED]);
  sight.status.remaining = Bytes(stats[VIR_DOMAIN_JOB_MEMORY_REMAINING]);
  const std::uint64_t page = std::max(stats[VIR_DOMAIN_JOB_MEMORY_PAGE_SIZE], page_size.value);
  sight.sent = Bytes((stats[VIR_DOMAIN_JOB_MEMORY_NORMAL] + stats[VIR_DOMAIN_JOB_MEMORY_CONSTANT]) * page);
  sight.rate = BitRate(stats[VIR_DOMAIN_JOB_MEMORY_BPS] * 8);
  const Bytes whole(stats[VIR_DOMAIN_JOB_MEMORY_NORMAL] * page);
  sight.status.spared = whole - std::min(whole, Bytes(stats[VIR_DOMAIN_JOB_MEMORY_PROCESSED]));
  sight.status.dirty_rate = BitRate(stats[VIR_DOMAIN_JOB_MEMORY_DIRTY_RATE] * page * 8);
  sight.status.throttle_percent = static_cast<unsigned>(stats[VIR_DOMAIN_JOB_AUTO_CONVERGE_THROTTLE]);
  sight.status.disk_total = Bytes(stats[VIR_DOMAIN_JOB_DISK_TOTAL]);
  sight.status.disk_copied = Bytes(stats[VIR_DOMAIN_JOB_DISK_PROCESSED]);
  if (sight.copying && set_downtime_ms > 0 && virDomainMigrateSetMaxDowntime(domain.get(), set_downtime_ms, 0) < 0)
    throw_last(Errc::hypervisor_failed, "setting the migration's downtime limit");
  if (sight.copying && sight.running) see_copies(domain.get(), disks, sight.status);
  return sight;
}

Refusal start_post_copy(virDomainPtr domain) { return refusal_of(virDomainMigrateStartPostCopy(domain, 0)); }

bool is_caused_by_stale_mirror(std::string_view failure) {
  return failure.contains("Duplicate nodes with node-name='migration-");
}

void remove_stale_mirrors(virDomainPtr domain, const std::vector<std::string>& disks) {
  std::string refusals;
  for (const std::string& disk : disks)
    for (const char* layer : {"-format", "-storage"}) {
      const nlohmann::json request{{"execute", "blockdev-del"},
                                   {"arguments", {{"node-name", "migration-" + disk + layer}}}};
      const std::string reply = monitor_command(domain, request.dump(), "removing a stale block node");
      if (reply.contains(R"("error")") && !reply.contains("find node")) refusals += reply;
    }
  if (!refusals.empty()) throw Error(Errc::hypervisor_failed, "QEMU keeps a stale block node: " + refusals);
}

}  // namespace dwcp::libvirt
