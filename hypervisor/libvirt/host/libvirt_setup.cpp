#include "hypervisor/libvirt/host/libvirt_setup.hpp"

#include <algorithm>
#include <fstream>
#include <string>

namespace dwcp::libvirt {

bool has_qemu_hook(const std::filesystem::path& root) {
  using std::filesystem::perms;
  std::error_code missing;
  const auto is_executable = [&](const std::filesystem::path& file) {
    const auto status = std::filesystem::status(file, missing);
    return std::filesystem::is_regular_file(status) &&
           (status.permissions() & (perms::owner_exec | perms::group_exec | perms::others_exec)) != perms::none;
  };
  const auto hooks = root / "etc/libvirt/hooks";
  return is_executable(hooks / "qemu") ||
         std::ranges::any_of(std::filesystem::directory_iterator(hooks / "qemu.d", missing), is_executable);
}

bool forces_migration_tls(const std::filesystem::path& root) {
  const auto config = root / "etc/libvirt/qemu.conf";
  std::error_code missing;  // a missing file has the earliest time
  const auto started = std::filesystem::last_write_time(root / "run/libvirt/qemu/driver.pid", missing);
  if (std::filesystem::last_write_time(config, missing) > started) return false;
  std::ifstream lines(config);
  for (std::string line; std::getline(lines, line);) {
    line.resize(std::min(line.size(), line.find('#')));
    std::erase_if(line, [](char c) { return c == ' ' || c == '\t' || c == '\r'; });
    if (line.starts_with("migrate_tls_force=")) return line.ends_with("=1");  // libvirt takes the first
  }
  return false;
}

}  // namespace dwcp::libvirt
