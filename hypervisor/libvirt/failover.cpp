#include "hypervisor/libvirt/failover.hpp"

#include "hypervisor/libvirt/guests.hpp"
#include "hypervisor/libvirt/orphaned_qemu.hpp"
#include "hypervisor/libvirt/replication/drill_name.hpp"
#include "hypervisor/libvirt/restart.hpp"

namespace dwcp::libvirt {
namespace {

DomainStatus identify_domain(virDomainPtr domain) {
  return {.name = virDomainGetName(domain), .uuid = uuid_of(domain), .id = virDomainGetID(domain)};
}

// One call for all domains. The state needs no QEMU monitor, so a hung guest does not block it.
std::vector<DomainStatus> domain_statuses(virConnectPtr connection) {
  virDomainStatsRecordPtr* records = nullptr;
  const int count = virConnectGetAllDomainStats(connection, VIR_DOMAIN_STATS_STATE, &records, 0);
  if (count < 0) throw_last(Errc::hypervisor_failed, "reading the states of this host's guests");
  const std::unique_ptr<virDomainStatsRecordPtr, decltype(&virDomainStatsRecordListFree)> owner(
      records, virDomainStatsRecordListFree);
  std::vector<DomainStatus> all;
  for (const virDomainStatsRecord* record : std::span(records, static_cast<std::size_t>(count))) {
    if (replicas::is_drill_name(virDomainGetName(record->dom))) continue;
    DomainStatus& domain = all.emplace_back(identify_domain(record->dom));
    virTypedParamsGetInt(record->params, record->nparams, "state.state", &domain.state);
    virTypedParamsGetInt(record->params, record->nparams, "state.reason", &domain.reason);
  }
  for (const GuestProcess& orphan : orphaned_guests(connection)) {
    if (replicas::is_drill_name(orphan.vm.text)) continue;
    std::erase_if(all, [&](const DomainStatus& domain) { return domain.uuid == orphan.uuid; });
    all.push_back({.name = orphan.vm.text, .uuid = orphan.uuid, .state = VIR_DOMAIN_RUNNING});
  }
  return all;
}

// systemd blocks logins with this file from the start of a shutdown until the next boot has finished.
bool host_is_shutting_down() {
  std::error_code ignored;
  return std::filesystem::exists("/run/nologin", ignored);
}

}  // namespace

Task<std::string> Failover::definition(VmId vm) { return definition_of(calls(), vm); }

Task<void> Failover::start(VmId vm, std::string definition) {
  return calls().run([this, vm, definition](virConnectPtr connection) {
    history_.set_migrating(vm, false);
    start_anew(connection, vm, definition);
    mark_active(connection, vm, GuestHistory::Mark::ran);
  });
}

Task<void> Failover::start_local(const VmId& vm, const std::string& uuid) {
  return calls().run([this, vm, uuid](virConnectPtr connection) {
    const Domain domain = must_find(connection, vm);
    if (uuid_of(domain.get()) != uuid)
      throw Error(ErrorKind::cannot_start, "another guest called '" + vm.text + "' is defined here");
    const std::string xml = text_of(virDomainGetXMLDesc(domain.get(), VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE));
    if (xml.empty()) throw_last(Errc::hypervisor_failed, "reading the definition of guest '" + vm.text + "'");
    history_.set_migrating(vm, false);
    start_anew(connection, vm, xml, FirmwareState::local);
    mark_active(connection, vm, GuestHistory::Mark::ran);
  });
}

Task<std::optional<std::string>> Failover::objection(VmId vm, std::string definition) {
  return start_objection(calls(), vm, definition);
}

void Failover::mark_active(virConnectPtr connection, const VmId& vm, GuestHistory::Mark mark) {
  const Domain domain = look_up(connection, vm);
  if (domain && state_of(domain.get()) != migration::GuestState::absent)
    history_.mark(identify_domain(domain.get()), mark);
}

void Failover::end_orphan(const GuestProcess& orphan) {
  kill_guest_process(orphan);
  const std::lock_guard lock(observing_);
  history_.mark({.name = orphan.vm.text, .uuid = orphan.uuid}, GuestHistory::Mark::fenced);
}

Task<void> Failover::cut_off(VmId vm) {
  return calls().insist(host_, [this, vm](virConnectPtr connection) {
    if (const auto orphan = find_orphan(connection, vm)) return end_orphan(*orphan);
    mark_active(connection, vm, GuestHistory::Mark::fenced);
    cut_off_guest(connection, vm);
  });
}

Task<std::optional<migration::HostSurvey>> Failover::survey() {
  return calls().run([this](virConnectPtr connection) -> std::optional<migration::HostSurvey> {
    const std::lock_guard lock(observing_);
    std::vector<DomainStatus> domains = domain_statuses(connection);
    for (DomainStatus& domain : domains) {
      if (!held_.is_off(VmId(domain.name))) continue;
      if (domain.state == VIR_DOMAIN_RUNNING) held_.set(VmId(domain.name), Hold::none);  // an operator has resumed it
      if (domain.state != VIR_DOMAIN_PAUSED) continue;
      domain.state = VIR_DOMAIN_SHUTOFF;  // a failover must not start it
      domain.reason = VIR_DOMAIN_SHUTOFF_SHUTDOWN;
    }
    return migration::HostSurvey{history_.update(domains), host_is_shutting_down()};
  });
}

Task<void> Failover::quarantine(VmId vm) {
  return calls().insist(host_, [this, vm](virConnectPtr connection) {
    if (const auto orphan = find_orphan(connection, vm)) return end_orphan(*orphan);  // it cannot be paused
    const Domain domain = must_find(connection, vm);
    if (virDomainSuspend(domain.get()) < 0) throw_last(Errc::hypervisor_failed, "pausing guest '" + vm.text + "'");
    const std::lock_guard lock(observing_);
    mark_active(connection, vm, GuestHistory::Mark::quarantined);
  });
}

}  // namespace dwcp::libvirt
