// The names of drill guests, which the agent does not list. Pure.
#pragma once

#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt::replicas {

inline constexpr std::string_view drill_prefix = "dwcp-drill-";

inline std::string drill_name(const std::string& uuid) { return std::string(drill_prefix) + uuid; }
inline bool is_drill_name(const std::string& name) {
  return name.starts_with(drill_prefix) && is_uuid(name.substr(drill_prefix.size()));
}

}  // namespace dwcp::libvirt::replicas
