// The worker pool of the libvirt daemon that runs QEMU guests: its configured size, and its size in the running daemon.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace dwcp::cli {

struct LibvirtDaemon {
  std::string name;  // "virtqemud" or "libvirtd"
  std::filesystem::path configuration;
  bool is_listening = false;
};
// The daemon that listens on the host below `root`. If none does, all that have a configuration file.
std::vector<LibvirtDaemon> libvirt_daemons(const std::filesystem::path& root);

// `max_workers` as libvirt would read it from `text`; none: not set. Throws Error(bad_configuration), with the line, if
// libvirt would reject the value.
std::optional<std::uint32_t> configured_workers(const std::string& text);
// `text` with that value replaced, or with the setting appended. All other bytes stay.
std::string with_workers(std::string text, std::uint32_t workers);

// These two run virt-admin. None: the daemon could not be asked.
std::optional<std::uint32_t> running_workers(const LibvirtDaemon& daemon);
// Throws Error if the daemon does not accept the size.
void set_running_workers(const LibvirtDaemon& daemon, std::uint32_t workers);

}  // namespace dwcp::cli
