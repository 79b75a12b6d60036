#include "hypervisor/libvirt/xml/cpu_features.hpp"

#include <algorithm>
#include <pugixml.hpp>

namespace dwcp::libvirt {

CpuFeatures read_cpu_features(const std::string& cpu_xml) {
  pugi::xml_document document;
  document.load_buffer(cpu_xml.data(), cpu_xml.size());
  CpuFeatures cpu{.vendor = document.child("cpu").child_value("vendor")};
  for (const auto& found : document.select_nodes("cpu/feature[@policy='require']/@name"))
    cpu.names.emplace_back(found.attribute().value());
  return cpu;
}

CpuFeatures without_disabled(CpuFeatures cpu, const std::string& domain_xml) {
  pugi::xml_document document;
  document.load_buffer(domain_xml.data(), domain_xml.size());
  for (const auto& found : document.select_nodes("domain/cpu/feature[@policy='disable' or @policy='forbid']/@name")) {
    const std::string off = found.attribute().value();
    std::erase_if(cpu.names,
                  [&](const std::string& name) { return name == off || (off == "vmx" && name.starts_with("vmx-")); });
  }
  return cpu;
}

std::string cpu_objection(const CpuFeatures& used, const CpuFeatures& own,
                          const std::function<bool(const std::string&)>& is_known) {
  constexpr std::size_t listed_max = 12;
  if (own.names.empty()) return "libvirt cannot describe this host's CPU";
  if (!used.vendor.empty() && !own.vendor.empty() && used.vendor != own.vendor)
    return "this host's CPU is from " + own.vendor + ", not from " + used.vendor;
  std::string text;
  std::size_t missing = 0;
  for (const std::string& name : used.names) {
    if (std::ranges::contains(own.names, name) || !is_known(name)) continue;
    if (++missing > listed_max) return text + " and more";
    text += (missing == 1 ? "this host's CPU lacks " : ", ") + name;
  }
  return text;
}

}  // namespace dwcp::libvirt
