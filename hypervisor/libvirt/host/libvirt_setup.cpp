#include "hypervisor/libvirt/host/libvirt_setup.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>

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

bool runs_ovn(const std::filesystem::path& root) {
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(root / "run/ovn", missing))
    if (entry.path().extension() == ".ctl" && entry.path().filename().string().starts_with("ovn-controller"))
      return true;
  return false;
}

bool forces_migration_tls(const std::filesystem::path& root) {
  const auto config = root / "etc/libvirt/qemu.conf";
  std::error_code missing;  // a missing file has the earliest time
  const auto started = std::filesystem::last_write_time(root / "run/libvirt/qemu/driver.pid", missing);
  if (std::filesystem::last_write_time(config, missing) > started) return false;
  std::string text;
  std::getline(std::ifstream(config), text, '\0');
  return setting_values(text, "migrate_tls_force") == std::vector<std::string>{"1"};
}

std::vector<std::string> setting_values(const std::string& config, std::string_view name) {
  std::vector<std::string> values;
  std::istringstream text(config);
  std::string word, comment;
  bool is_wanted = false, in_list = false;
  for (char c = 0; text >> c;) {
    if (c == '#') {
      std::getline(text, comment);
    } else if (c == '=') {
      is_wanted = word == name;
    } else if (c == '[' || c == ']') {
      in_list = c == '[';
      if (is_wanted && !in_list) break;
    } else if (const bool is_quote = c == '"' || c == '\'';
               is_quote || std::isalnum(static_cast<unsigned char>(c)) != 0) {
      word.assign(1, c);
      if (is_quote) std::getline(text, word, c);
      while (!is_quote && (std::isalnum(text.peek()) != 0 || text.peek() == '_')) word += static_cast<char>(text.get());
      if (is_wanted) values.push_back(word);
      if (is_wanted && !in_list) break;
    }
  }
  return values;
}

}  // namespace dwcp::libvirt
