// Where the sockets of one migration are. QEMU and libvirt use the same path at both ends: each host has its own folder
// of that name.
#pragma once

#include <unistd.h>

#include <filesystem>
#include <string>

#include "hypervisor/libvirt/daemon/qemu_process.hpp"

namespace dwcp::libvirt {

struct Paths {
  Paths(const std::filesystem::path& runtime, const std::string& token) : folder(runtime / "moves" / token) {}
  std::filesystem::path rpc() const { return folder / "libvirt"; }        // at the source: the destination's daemon
  std::filesystem::path source_rpc() const { return folder / "source"; }  // its own daemon
  std::filesystem::path stream() const { return folder / "qemu"; }
  std::filesystem::path disks() const { return folder / "disks"; }

  // Where the agent makes the sockets.
  void make() const {
    std::filesystem::create_directories(folder);
    std::filesystem::permissions(folder.parent_path(), std::filesystem::perms(0711));
    std::filesystem::permissions(folder, std::filesystem::perms(0711));
  }
  // Where QEMU makes them: its user's own. Throws Error(hypervisor_failed).
  void make_for(const QemuProcess& qemu) const {
    make();
    std::filesystem::permissions(folder, std::filesystem::perms(0700));
    if (qemu.user != geteuid() && chown(folder.c_str(), qemu.user, qemu.group) != 0)
      throw Error(Errc::hypervisor_failed, "cannot change the owner of directory " + folder.string() +
                                               " to QEMU's user " + std::to_string(qemu.user));
  }
  void remove() const {
    std::error_code ignored;
    std::filesystem::remove_all(folder, ignored);
  }

  std::filesystem::path folder;
};

}  // namespace dwcp::libvirt
