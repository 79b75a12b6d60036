#include "hypervisor/libvirt/daemon/qemu_process.hpp"

#include <grp.h>
#include <pwd.h>

#include <charconv>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <pugixml.hpp>
#include <string_view>

#include "hypervisor/libvirt/daemon/host.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::string_view version_mark = "QEMU emulator version ";
constexpr std::size_t number_max = 16;                  // "123.456.789"
constexpr std::size_t program_max = 512 * 1024 * 1024;  // bytes that are looked at
const std::filesystem::path process_files = "/run/libvirt/qemu";

std::optional<unsigned long> number_after_mark(std::string_view text) {
  unsigned major = 0, minor = 0, patch = 0;
  if (std::sscanf(std::string(text.substr(0, number_max)).c_str(), "%3u.%3u.%3u", &major, &minor, &patch) != 3)
    return std::nullopt;
  return (major * 1000ul + minor) * 1000ul + patch;
}

std::optional<unsigned> plain_number(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  unsigned number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

std::string dac_label(const pugi::xml_node& domain) {
  for (const auto& label : domain.children("seclabel"))
    if (label.attribute("model").as_string() == std::string_view("dac")) return label.child_value("label");
  return {};
}

}  // namespace

std::optional<QemuProcess> process_of(const VmId& vm) {
  QemuProcess process;
  if (!(std::ifstream(process_files / (vm.text + ".pid")) >> process.id)) return std::nullopt;
  std::ifstream status("/proc/" + std::to_string(process.id) + "/status");
  bool user = false, group = false;
  for (std::string line; std::getline(status, line);) {
    user |= std::sscanf(line.c_str(), "Uid:\t%*u\t%u", &process.user) == 1;
    group |= std::sscanf(line.c_str(), "Gid:\t%*u\t%u", &process.group) == 1;
  }
  return user && group ? std::optional(process) : std::nullopt;
}

std::optional<QemuProcess> user_in(const std::string& label) {
  const auto colon = label.find(':');
  if (colon == std::string::npos) return std::nullopt;
  const std::string user = label.substr(0, colon), group = label.substr(colon + 1);
  std::optional<unsigned> uid = plain_number(user), gid = plain_number(group);
  if (!uid)
    if (const passwd* entry = getpwnam(user.c_str())) uid = entry->pw_uid;
  if (!gid)
    if (const ::group* entry = getgrnam(group.c_str())) gid = entry->gr_gid;
  if (!uid || !gid) return std::nullopt;
  return QemuProcess{.id = 0, .user = *uid, .group = *gid};
}

std::optional<QemuProcess> user_of_qemu(const Capabilities& host, const std::string& domain_xml) {
  pugi::xml_document domain;
  domain.load_buffer(domain_xml.data(), domain_xml.size());
  const std::string own = dac_label(domain.child("domain"));
  return user_in(own.empty() ? host.qemu_label : own);
}

std::optional<unsigned long> version_in(std::istream& program) {
  std::string window;
  std::string block(1024 * 1024, '\0');
  for (std::size_t read = 0; read < program_max && program; read += block.size()) {
    program.read(block.data(), static_cast<std::streamsize>(block.size()));
    window.append(block, 0, static_cast<std::size_t>(program.gcount()));
    for (std::size_t at = window.find(version_mark); at != std::string::npos; at = window.find(version_mark, at + 1)) {
      if (at + version_mark.size() + number_max > window.size() && program)
        break;  // the rest comes with the next block
      if (const auto version = number_after_mark(std::string_view(window).substr(at + version_mark.size())))
        return version;
    }
    const std::size_t kept = std::min(window.size(), version_mark.size() + number_max);
    window.erase(0, window.size() - kept);
  }
  return std::nullopt;
}

unsigned long qemu_version_of(virConnectPtr connection, const VmId& vm) {
  int pid = 0;
  if (std::ifstream(process_files / (vm.text + ".pid")) >> pid) {
    std::ifstream program("/proc/" + std::to_string(pid) + "/exe", std::ios::binary);
    if (const auto version = version_in(program)) return *version;
  }
  return default_qemu_version(connection);
}

}  // namespace dwcp::libvirt
