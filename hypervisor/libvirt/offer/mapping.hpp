// Renames a guest's bridges, networks, pools and paths for the destination. Pure.
#pragma once

#include "engine/migration/name_map.hpp"
#include "hypervisor/libvirt/offer/description.hpp"

namespace dwcp::libvirt {

// Returns `domain_xml` unchanged if no rule matches.
std::string mapped_xml(const std::string& domain_xml, const migration::NameMap& map);
void apply_map(Description& description, const migration::NameMap& map);

}  // namespace dwcp::libvirt
