// The parts of this host's libvirt configuration that its API does not report. `root` is the file system's root.
#pragma once

#include <filesystem>

namespace dwcp::libvirt {

// Such a hook may create a guest's volumes and network devices just before QEMU starts.
bool has_qemu_hook(const std::filesystem::path& root = "/");

// Whether the running daemon has read `migrate_tls_force = 1`. False if qemu.conf is unreadable or has changed since.
bool forces_migration_tls(const std::filesystem::path& root = "/");

}  // namespace dwcp::libvirt
