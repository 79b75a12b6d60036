// Which disks the guests of this host use: those that are off, and files beneath their images, too.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/inventory.hpp"
#include "hypervisor/libvirt/host/image_header.hpp"

namespace dwcp::libvirt {

struct DiskUser {
  std::string vm;
  std::string path;  // as the guest's definition has it
};

// All guests that libvirt knows, whether they run or not.
std::vector<DiskUser> disk_users(virConnectPtr connection, Inventory& inventory, Freshness freshness);
// The same without a cache.
std::vector<DiskUser> disk_users(virConnectPtr connection);
// The first that uses what lies at `path`, under whatever name.
std::optional<DiskUser> user_of(const std::filesystem::path& path, const std::vector<DiskUser>& users);

}  // namespace dwcp::libvirt
