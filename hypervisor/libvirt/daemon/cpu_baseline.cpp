#include "hypervisor/libvirt/daemon/cpu_baseline.hpp"

#include <pugixml.hpp>
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

std::string host_model(virConnectPtr connection) {
  const std::string xml = text_of(virConnectGetDomainCapabilities(connection, nullptr, nullptr, nullptr, nullptr, 0));
  if (xml.empty()) throw_last(Errc::hypervisor_failed, "this host's domain capabilities");
  pugi::xml_document capabilities, model;
  capabilities.load_string(xml.c_str());
  pugi::xml_node cpu = model.append_child("cpu");
  for (const auto& part :
       capabilities.child("domainCapabilities").child("cpu").find_child_by_attribute("mode", "name", "host-model"))
    cpu.append_copy(part);
  return serialized(model);
}

}  // namespace

migration::CpuModel cpu_baseline_of(virConnectPtr connection, std::vector<std::string> definitions) {
  if (definitions.empty()) definitions.push_back(host_model(connection));
  std::vector<const char*> cpus;
  for (const std::string& one : definitions) cpus.push_back(one.c_str());
  const std::string xml =
      text_of(virConnectBaselineHypervisorCPU(connection, nullptr, nullptr, nullptr, nullptr, cpus.data(),
                                              static_cast<unsigned>(cpus.size()), VIR_CONNECT_BASELINE_CPU_MIGRATABLE));
  if (xml.empty()) throw_last(ErrorKind::not_supported, "the hosts have no CPU model in common");
  pugi::xml_document document;
  document.load_string(xml.c_str());
  return {document.child("cpu").child_value("model"), xml};
}

}  // namespace dwcp::libvirt
