// A CPU as a set of libvirt's feature names.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace dwcp::libvirt {

struct CpuFeatures {
  static constexpr std::size_t names_max = 1024;
  std::string vendor = {};
  std::vector<std::string> names = {};
};

// Of a <cpu> element that also lists its model's features.
CpuFeatures read_cpu_features(const std::string& cpu_xml);
// Removes the features that a guest's definition turns off.
CpuFeatures without_disabled(CpuFeatures cpu, const std::string& domain_xml);

// What `own` lacks of `used`; empty: nothing. An older libvirt lists fewer features of the same CPU, so only names for
// which `is_known` holds can be missing.
std::string cpu_objection(const CpuFeatures& used, const CpuFeatures& own,
                          const std::function<bool(const std::string&)>& is_known);

}  // namespace dwcp::libvirt
