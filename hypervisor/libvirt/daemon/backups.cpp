#include "hypervisor/libvirt/daemon/backups.hpp"

#include <libvirt/libvirt-qemu.h>

#include <span>

namespace dwcp::libvirt {

std::string backup_xml(virDomainPtr domain) {
  std::string xml = text_of(virDomainBackupGetXMLDesc(domain, 0));
  if (xml.empty() && virGetLastErrorCode() != VIR_ERR_NO_DOMAIN_BACKUP && !last_is_no_domain())
    throw_last(Errc::hypervisor_failed, "reading a guest's backup job");
  return xml;
}

std::vector<std::string> checkpoints_of(virDomainPtr domain) {
  virDomainCheckpointPtr* list = nullptr;
  const int count = virDomainListAllCheckpoints(domain, &list, VIR_DOMAIN_CHECKPOINT_LIST_TOPOLOGICAL);
  if (count < 0) throw_last(Errc::hypervisor_failed, "listing the guest's checkpoints");
  std::vector<std::string> all;
  for (virDomainCheckpointPtr one : std::span(list, static_cast<std::size_t>(count))) {
    std::string xml = text_of(virDomainCheckpointGetXMLDesc(one, VIR_DOMAIN_CHECKPOINT_XML_NO_DOMAIN));
    if (!xml.empty()) all.push_back(std::move(xml));  // else it was deleted meanwhile
    virDomainCheckpointFree(one);
  }
  std::free(static_cast<void*>(list));
  return all;
}

std::string monitor_command(virDomainPtr domain, const std::string& request, const std::string& what) {
  require_not_migrating_in(domain);
  char* raw = nullptr;
  virDomainQemuMonitorCommand(domain, request.c_str(), &raw, 0);
  std::string reply = text_of(raw);
  if (reply.empty()) throw_last(Errc::hypervisor_failed, what);
  return reply;
}

std::string agent_command(virDomainPtr domain, const std::string& request, std::chrono::seconds timeout,
                          const std::string& what) {
  std::string reply = text_of(virDomainQemuAgentCommand(domain, request.c_str(), static_cast<int>(timeout.count()), 0));
  if (reply.empty()) throw_last(Errc::hypervisor_failed, what);
  return reply;
}

std::chrono::nanoseconds read_guest_time(virDomainPtr domain) {
  long long seconds = 0;
  unsigned nanoseconds = 0;
  require(refusal_of(virDomainGetTime(domain, &seconds, &nanoseconds, 0)), "the guest agent");
  return std::chrono::seconds(seconds) + std::chrono::nanoseconds(nanoseconds);
}

AgentTimeout::AgentTimeout(virDomainPtr domain, std::chrono::seconds timeout) : domain_(domain) {
  require(refusal_of(virDomainAgentSetResponseTimeout(domain_, static_cast<int>(timeout.count()), 0)),
          "setting the guest agent timeout");
}

AgentTimeout::~AgentTimeout() { virDomainAgentSetResponseTimeout(domain_, VIR_DOMAIN_AGENT_RESPONSE_TIMEOUT_BLOCK, 0); }

Refusal set_guest_time(virDomainPtr domain, std::chrono::nanoseconds since_epoch) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(since_epoch);
  const auto nanoseconds = static_cast<unsigned>((since_epoch - seconds).count());
  return refusal_of(virDomainSetTime(domain, seconds.count(), nanoseconds, 0));
}

Refusal begin_backup(virDomainPtr domain, const std::string& xml) {
  return refusal_of(virDomainBackupBegin(domain, xml.c_str(), nullptr, VIR_DOMAIN_BACKUP_BEGIN_REUSE_EXTERNAL));
}

Refusal redefine_checkpoint(virDomainPtr domain, const std::string& xml) {
  virDomainCheckpointPtr defined =
      virDomainCheckpointCreateXML(domain, xml.c_str(), VIR_DOMAIN_CHECKPOINT_CREATE_REDEFINE);
  if (defined == nullptr) return last_error();
  virDomainCheckpointFree(defined);
  return std::nullopt;
}

}  // namespace dwcp::libvirt
