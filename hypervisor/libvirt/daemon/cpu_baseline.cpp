#include "hypervisor/libvirt/daemon/cpu_baseline.hpp"

#include <pugixml.hpp>

#include "hypervisor/libvirt/daemon/host.hpp"
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

std::string host_model_in(const std::string& xml) {
  pugi::xml_document capabilities, model;
  capabilities.load_string(xml.c_str());
  pugi::xml_node cpu = model.append_child("cpu");
  for (const auto& part :
       capabilities.child("domainCapabilities").child("cpu").find_child_by_attribute("mode", "name", "host-model"))
    cpu.append_copy(part);
  return serialized(model);
}

std::string host_model(virConnectPtr connection) {
  const std::string xml = text_of(virConnectGetDomainCapabilities(connection, nullptr, nullptr, nullptr, nullptr, 0));
  if (xml.empty()) throw_last(Errc::hypervisor_failed, "this host's domain capabilities");
  return host_model_in(xml);
}

}  // namespace

std::string expanded_host_cpu(virConnectPtr connection, const DomainFacts& guest) {
  if (guest.arch != "x86_64" && guest.arch != "i686") return {};
  const std::string model = host_model_in(machine_capabilities(connection, guest));
  if (!model.contains("<model")) return {};
  const char* cpu = model.c_str();
  std::string xml = text_of(virConnectBaselineHypervisorCPU(
      connection, guest.emulator.c_str(), guest.arch.c_str(), guest.machine.c_str(), guest.virt_type.c_str(), &cpu, 1,
      VIR_CONNECT_BASELINE_CPU_MIGRATABLE | VIR_CONNECT_BASELINE_CPU_EXPAND_FEATURES));
  if (xml.empty()) throw_last(Errc::hypervisor_failed, "reading this host's CPU features for libvirt.compare_cpus");
  return xml;
}

bool knows_cpu_feature(virConnectPtr connection, const DomainFacts& guest, const std::string& host_cpu,
                       const std::string& name) {
  pugi::xml_document document;
  document.load_string(host_cpu.c_str());
  if (document.child("cpu").find_child_by_attribute("feature", "name", name.c_str())) return true;
  pugi::xml_node feature = document.child("cpu").append_child("feature");
  feature.append_attribute("policy") = "require";
  feature.append_attribute("name") = name.c_str();
  const int result =
      virConnectCompareHypervisorCPU(connection, guest.emulator.c_str(), guest.arch.c_str(), guest.machine.c_str(),
                                     guest.virt_type.c_str(), serialized(document).c_str(), 0);
  return result != VIR_CPU_COMPARE_ERROR || !last_error().message.contains(name);
}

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
