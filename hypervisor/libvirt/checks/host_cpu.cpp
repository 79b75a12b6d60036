#include "hypervisor/libvirt/checks/host_cpu.hpp"

#include "hypervisor/libvirt/daemon/cpu_baseline.hpp"
#include "hypervisor/libvirt/host/objections.hpp"

namespace dwcp::libvirt {

CpuFeatures passed_through_cpu(virConnectPtr connection, const std::string& domain_xml) {
  const DomainFacts facts = read_domain(domain_xml).value();
  if (facts.cpu_mode != "host-passthrough" && facts.cpu_mode != "maximum") return {};
  return without_disabled(read_cpu_features(expanded_host_cpu(connection, facts)), domain_xml);
}

void check_host_cpu(virConnectPtr connection, const std::string& domain_xml, const CpuFeatures& used) {
  if (used.names.empty()) return;
  const DomainFacts facts = read_domain(domain_xml).value();
  const std::string own = expanded_host_cpu(connection, facts);
  const auto is_known = [&](const std::string& name) { return knows_cpu_feature(connection, facts, own, name); };
  if (const std::string why = cpu_objection(used, read_cpu_features(own), is_known); !why.empty())
    refuse("the guest uses its host's CPU (" + facts.cpu_mode + "), and " + why +
           "; restart it with a common model (dwcp cluster cpu-baseline), or accept the risk of a crash with "
           "libvirt.compare_cpus: false on its source");
}

}  // namespace dwcp::libvirt
