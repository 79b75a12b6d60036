#include "hypervisor/libvirt/daemon/domain.hpp"

#include <span>

#include "hypervisor/libvirt/daemon/guests.hpp"

namespace dwcp::libvirt {
namespace {

std::string guest_label(virDomainPtr domain) { return "guest '" + domain_name(domain) + "'"; }

bool is_true(int answer, virDomainPtr domain) {
  if (answer < 0 && !last_is_no_domain()) {
    const DaemonError error = last_error();
    require(error, "reading the state of " + guest_label(domain));
  }
  return answer > 0;
}

}  // namespace

DaemonError last_error() {
  const virError* last = virGetLastError();
  if (last == nullptr) return {VIR_ERR_INTERNAL_ERROR, "libvirt gave no reason"};
  return {last->code, last->message != nullptr ? last->message : "libvirt gave no reason"};
}

void require(const Refusal& refusal, const std::string& what) {
  if (refusal) throw Error(Errc::hypervisor_failed, what + ": " + with_remedy(refusal->code, refusal->message));
}

DomainState read_state(virDomainPtr domain) {
  DomainState state;
  if (virDomainGetState(domain, &state.state, &state.reason, 0) == 0) return state;
  if (!last_is_no_domain()) throw_last(Errc::hypervisor_failed, "reading a guest's state");
  return {};
}

std::vector<Domain> list_domains(virConnectPtr connection, unsigned flags) {
  virDomainPtr* list = nullptr;
  const int count = virConnectListAllDomains(connection, &list, flags);
  if (count < 0) throw_last(Errc::hypervisor_failed, "listing this host's guests");
  std::vector<Domain> domains;
  for (virDomainPtr domain : std::span(list, static_cast<std::size_t>(count))) domains.emplace_back(domain);
  std::free(static_cast<void*>(list));
  return domains;
}

Domain find_by_uuid(virConnectPtr connection, const std::string& uuid) {
  Domain domain(virDomainLookupByUUIDString(connection, uuid.c_str()));
  if (!domain && !last_is_no_domain() && virGetLastErrorCode() != VIR_ERR_INVALID_ARG)
    throw_last(Errc::hypervisor_failed, "looking up guest " + uuid);
  return domain;
}

std::string domain_name(virDomainPtr domain) { return virDomainGetName(domain); }
unsigned domain_id(virDomainPtr domain) { return virDomainGetID(domain); }
virConnectPtr connection_of(virDomainPtr domain) { return virDomainGetConnect(domain); }

bool is_active(virDomainPtr domain) { return is_true(virDomainIsActive(domain), domain); }
bool is_persistent(virDomainPtr domain) { return is_true(virDomainIsPersistent(domain), domain); }
bool has_managed_save(virDomainPtr domain) { return is_true(virDomainHasManagedSaveImage(domain, 0), domain); }

bool has_autostart(virDomainPtr domain) {
  int enabled = 0;
  const int result = virDomainGetAutostart(domain, &enabled);
  return is_true(result < 0 ? result : enabled, domain);
}

unsigned snapshot_count(virDomainPtr domain) {
  const int count = virDomainSnapshotNum(domain, 0);
  return is_true(count, domain) ? static_cast<unsigned>(count) : 0;
}

Bytes max_memory(virDomainPtr domain) { return KiB(virDomainGetMaxMemory(domain)); }

bool is_job_taken(virDomainPtr domain) {
  virDomainControlInfo control{};
  // libvirt refuses the question for a domain that is off.
  return virDomainGetControlInfo(domain, &control, 0) == 0 && control.state != VIR_DOMAIN_CONTROL_OK;
}

Domain define_domain(virConnectPtr connection, const std::string& xml, const std::string& what) {
  Domain domain(virDomainDefineXML(connection, xml.c_str()));
  if (!domain) throw_last(Errc::hypervisor_failed, what);
  return domain;
}

bool may_be_migrating(const DomainState& state) {
  if (state.state == VIR_DOMAIN_RUNNING)
    return state.reason == VIR_DOMAIN_RUNNING_POSTCOPY || state.reason == VIR_DOMAIN_RUNNING_POSTCOPY_FAILED;
  return state.is_paused_for(VIR_DOMAIN_PAUSED_STARTING_UP) || state.is_paused_for(VIR_DOMAIN_PAUSED_MIGRATION) ||
         state.is_paused_for(VIR_DOMAIN_PAUSED_POSTCOPY) || state.is_paused_for(VIR_DOMAIN_PAUSED_POSTCOPY_FAILED);
}

// libvirt refuses the statistics of an incoming migration before it takes a job (qemuDomainGetJobStatsInternal).
bool is_migrating_in(virDomainPtr domain) {
  if (!may_be_migrating(read_state(domain))) return false;
  const Refusal refusal = job_info(domain).refusal;
  return refusal && refusal->code == VIR_ERR_OPERATION_UNSUPPORTED;
}

void require_not_migrating_in(virDomainPtr domain) {
  if (is_migrating_in(domain))
    throw Error(ErrorKind::busy, guest_label(domain) + " is migrating to this host; try again when it has arrived");
}

std::string read_xml(virDomainPtr domain, unsigned flags) {
  require_not_migrating_in(domain);
  const std::string what = "reading the definition of " + guest_label(domain);
  std::string xml = text_of(virDomainGetXMLDesc(domain, flags));
  if (xml.empty()) throw_last(Errc::hypervisor_failed, what);
  return xml;
}

DiskSize disk_size(virDomainPtr domain, const std::string& target, const std::string& what) {
  require_not_migrating_in(domain);
  virDomainBlockInfo info{};
  if (virDomainGetBlockInfo(domain, target.c_str(), &info, 0) < 0) throw_last(Errc::hypervisor_failed, what);
  return {Bytes(info.capacity), Bytes(info.allocation)};
}

JobInfo job_info(virDomainPtr domain) {
  virDomainJobInfo job{};
  if (virDomainGetJobInfo(domain, &job) < 0) return {false, last_error()};
  return {job.type != VIR_DOMAIN_JOB_NONE, std::nullopt};
}

Refusal suspend_domain(virDomainPtr domain) { return refusal_of(virDomainSuspend(domain)); }
Refusal abort_job(virDomainPtr domain) { return refusal_of(virDomainAbortJob(domain)); }
Refusal destroy_domain(virDomainPtr domain) { return refusal_of(virDomainDestroy(domain)); }

Refusal start_domain(virDomainPtr domain, unsigned flags) {
  return refusal_of(virDomainCreateWithFlags(domain, flags));
}

void start_transient_domain(virConnectPtr connection, const std::string& xml, const std::string& what) {
  if (!Domain(virDomainCreateXML(connection, xml.c_str(), 0))) throw_last(Errc::hypervisor_failed, what);
}

Refusal undefine_domain(virDomainPtr domain) { return refusal_of(virDomainUndefineFlags(domain, undefine_flags)); }

Refusal set_autostart(virDomainPtr domain, bool enabled) {
  return refusal_of(virDomainSetAutostart(domain, enabled ? 1 : 0));
}

Refusal update_device(virDomainPtr domain, const std::string& xml) {
  unsigned flags = VIR_DOMAIN_AFFECT_LIVE;
  if (is_persistent(domain)) flags |= VIR_DOMAIN_AFFECT_CONFIG;
  return refusal_of(virDomainUpdateDeviceFlags(domain, xml.c_str(), flags));
}

}  // namespace dwcp::libvirt
