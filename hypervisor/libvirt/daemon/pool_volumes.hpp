// Disks that a domain names by a volume of libvirt's storage pools: where those lie on this host.
#pragma once

#include <string>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

// Empty: there is no such volume, or it has no path.
std::string volume_path(virConnectPtr connection, const std::string& pool, const std::string& volume);

// At the source: makes disks with a path of the guest's volumes; those in the network become remote disks. Throws
// Error(hypervisor_failed) where a pool does not tell.
void find_volumes(virConnectPtr connection, DomainFacts& facts);

// At the destination: empty when libvirt will look for the volume at `disk.path`, else what is in the way.
std::string volume_objection(virConnectPtr connection, const Disk& disk);
// libvirt is told of a file that was made in a pool's folder.
void refresh_pool(virConnectPtr connection, const std::string& pool);

// Sets the path that the volume has, or will have, on this host.
void locate_volume(virConnectPtr connection, Disk& disk);

}  // namespace dwcp::libvirt
