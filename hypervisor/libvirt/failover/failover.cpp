#include "hypervisor/libvirt/failover/failover.hpp"

#include "hypervisor/libvirt/daemon/drill_name.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/orphaned_qemu.hpp"
#include "hypervisor/libvirt/failover/restart.hpp"

namespace dwcp::libvirt {
namespace {

DomainStatus identify_domain(virDomainPtr domain) {
  return {.name = domain_name(domain), .uuid = uuid_of(domain), .id = domain_id(domain)};
}

// One call for all domains. The state needs no QEMU monitor, so a hung guest does not block it.
std::vector<DomainStatus> domain_statuses(virConnectPtr connection) {
  std::vector<DomainStatus> all = all_domain_states(connection);
  std::erase_if(all, [](const DomainStatus& domain) { return replicas::is_drill_name(domain.name); });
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
    const std::string xml = read_xml(domain.get(), VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE);
    history_.set_migrating(vm, false);
    start_anew(connection, vm, xml, FirmwareState::local);
    mark_active(connection, vm, GuestHistory::Mark::ran);
  });
}

Task<std::optional<std::string>> Failover::objection(VmId vm, std::string definition) {
  return start_objection(calls(), vm, definition);
}

void Failover::mark(const DomainStatus& domain, GuestHistory::Mark mark) {
  const std::lock_guard lock(observing_);
  ++observations_;
  history_.mark(domain, mark);
}

void Failover::mark_active(virConnectPtr connection, const VmId& vm, GuestHistory::Mark mark) {
  const Domain domain = look_up(connection, vm);
  if (domain && state_of(domain.get()) != migration::GuestState::absent)
    this->mark(identify_domain(domain.get()), mark);
}

void Failover::end_orphan(const GuestProcess& orphan) {
  kill_guest_process(orphan);
  mark({.name = orphan.vm.text, .uuid = orphan.uuid}, GuestHistory::Mark::fenced);
}

Task<void> Failover::cut_off(VmId vm) {
  return calls().insist(host_, [this, vm](virConnectPtr connection) {
    if (const auto orphan = find_orphan(connection, vm)) return end_orphan(*orphan);
    mark_active(connection, vm, GuestHistory::Mark::fenced);
    cut_off_guest(connection, vm);
  });
}

Task<void> Failover::power_off(VmId vm) {
  return calls().insist(host_, [vm](virConnectPtr connection) { cut_off_guest(connection, vm); });
}

// None: something newer was recorded meanwhile.
std::optional<migration::HostSurvey> Failover::try_survey(virConnectPtr connection) {
  std::unique_lock lock(observing_);
  const std::uint64_t before = observations_;
  lock.unlock();
  std::vector<DomainStatus> domains = domain_statuses(connection);
  lock.lock();
  if (observations_ != before) return std::nullopt;
  ++observations_;
  for (DomainStatus& domain : domains) {
    if (!held_.is_off(VmId(domain.name))) continue;
    if (domain.state == VIR_DOMAIN_RUNNING) held_.set(VmId(domain.name), Hold::none);  // an operator has resumed it
    if (domain.state != VIR_DOMAIN_PAUSED) continue;
    domain.state = VIR_DOMAIN_SHUTOFF;  // a failover must not start it
    domain.reason = VIR_DOMAIN_SHUTOFF_SHUTDOWN;
  }
  return migration::HostSurvey{history_.update(domains), host_is_shutting_down()};
}

Task<std::optional<migration::HostSurvey>> Failover::survey() {
  return calls().run([this](virConnectPtr connection) {
    constexpr int surveys_max = 100;
    for (int attempt = 0; attempt < surveys_max; ++attempt)
      if (auto survey = try_survey(connection)) return survey;
    throw Error(ErrorKind::changed, "this host's guests kept changing while their states were read");
  });
}

Task<void> Failover::quarantine(VmId vm) {
  return calls().insist(host_, [this, vm](virConnectPtr connection) {
    if (const auto orphan = find_orphan(connection, vm)) return end_orphan(*orphan);  // it cannot be paused
    const Domain domain = must_find(connection, vm);
    require(suspend_domain(domain.get()), "pausing guest '" + vm.text + "'");
    mark_active(connection, vm, GuestHistory::Mark::quarantined);
  });
}

}  // namespace dwcp::libvirt
