// Media in a guest's drives, taken out for the way and put back when it stays.
#pragma once

#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

// The drives with those targets, each with its medium, as libvirt describes them.
std::vector<std::string> media_in(virDomainPtr domain, const std::vector<std::string>& targets);
// Of a running guest, which may hold a medium fast. Throws Error(hypervisor_failed).
void take_out(virDomainPtr domain, const std::string& drive);
void put_in(virDomainPtr domain, const std::string& drive);

// The drive without its medium.
std::string without_medium(const std::string& drive);

}  // namespace dwcp::libvirt
