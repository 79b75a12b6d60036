// The parts of this host's libvirt configuration that its API does not report. `root` is the file system's root.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace dwcp::libvirt {

// Such a hook may create a guest's volumes and network devices just before QEMU starts.
bool has_qemu_hook(const std::filesystem::path& root = "/");

// Whether ovn-controller has its control socket on this host.
bool runs_ovn(const std::filesystem::path& root = "/");

// Whether the running daemon has read `migrate_tls_force = 1`. False if qemu.conf is unreadable or has changed since.
bool forces_migration_tls(const std::filesystem::path& root = "/");

// The value of a setting in the text of qemu.conf, or the items of its list. As for libvirt, the first assignment
// counts.
std::vector<std::string> setting_values(const std::string& config, std::string_view name);

}  // namespace dwcp::libvirt
