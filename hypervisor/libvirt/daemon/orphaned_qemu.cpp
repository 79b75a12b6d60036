#include "hypervisor/libvirt/daemon/orphaned_qemu.hpp"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <mutex>
#include <set>
#include <sstream>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/host/process_handle.hpp"

namespace dwcp::libvirt {
namespace {

constexpr auto process_scan_lifetime = std::chrono::seconds(1);
constexpr int kill_timeout_ms = 10'000;
constexpr const char* status_directory = "/run/libvirt/qemu";

std::string read_process_file(pid_t id, const char* name) {
  std::ostringstream text;
  text << std::ifstream("/proc/" + std::to_string(id) + "/" + name).rdbuf();
  return std::move(text).str();
}

std::optional<GuestProcess> inspect_process(pid_t id) {
  return parse_qemu_arguments(id, read_process_file(id, "cmdline"));
}

bool is_alive(const GuestProcess& process) {
  const std::optional<GuestProcess> now = inspect_process(process.id);
  return now && now->uuid == process.uuid;
}

// A container may run a libvirtd of its own, with a guest of the same UUID.
bool is_in_other_namespace(const std::filesystem::path& process) {
  std::error_code unreadable;
  const std::filesystem::path other = std::filesystem::read_symlink(process / "ns/pid", unreadable);
  return !unreadable && other != std::filesystem::read_symlink("/proc/self/ns/pid", unreadable);
}

std::vector<GuestProcess> scan_processes() {
  std::vector<GuestProcess> found;
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", unreadable)) {
    const std::string name = entry.path().filename();
    pid_t id = 0;
    if (std::from_chars(name.data(), name.data() + name.size(), id).ec != std::errc()) continue;
    // Reading the arguments waits for a process that is stuck in a page fault. Its name does not.
    const std::string program = read_process_file(id, "comm");
    if (!program.contains("qemu") && !program.contains("kvm")) continue;
    if (auto process = inspect_process(id); process && !is_in_other_namespace(entry.path()))
      found.push_back(std::move(*process));
  }
  return found;
}

// Each guest that is off asks, several times a second. An orphan is older than a restart of libvirtd.
std::vector<GuestProcess> recent_processes() {
  static std::mutex mutex;
  static std::vector<GuestProcess> processes;
  static std::chrono::steady_clock::time_point expires;
  const std::lock_guard lock(mutex);
  if (std::chrono::steady_clock::now() >= expires) {
    processes = scan_processes();
    expires = std::chrono::steady_clock::now() + process_scan_lifetime;
  }
  return processes;
}

std::set<std::string> active_uuids(virConnectPtr connection) {
  std::set<std::string> uuids;
  for (const Domain& domain : list_domains(connection, VIR_CONNECT_LIST_DOMAINS_ACTIVE))
    uuids.insert(uuid_of(domain.get()));
  return uuids;
}

// The process is checked last, because libvirt shows a guest as off only after its process has ended.
bool is_orphan(virConnectPtr connection, const GuestProcess& process) {
  const Domain domain(virDomainLookupByUUIDString(connection, process.uuid.c_str()));
  std::error_code unreadable;
  const std::filesystem::path status = std::filesystem::path(status_directory) / (process.vm.text + ".xml");
  const bool is_lost = domain ? virDomainIsActive(domain.get()) == 0 : std::filesystem::exists(status, unreadable);
  return is_lost && is_alive(process);
}

}  // namespace

std::optional<GuestProcess> parse_qemu_arguments(pid_t id, std::string_view arguments) {
  constexpr std::string_view name_prefix = "guest=";
  GuestProcess process{id, {}, {}};
  for (std::string_view option; !arguments.empty();) {
    std::string_view value = arguments.substr(0, arguments.find('\0'));
    arguments.remove_prefix(std::min(arguments.size(), value.size() + 1));
    if (option == "-uuid") process.uuid = value;
    if (option == "-name" && value.starts_with(name_prefix))
      for (std::size_t at = name_prefix.size(); at < value.size(); ++at) {
        if (value[at] == ',') {  // a name's commas are doubled
          ++at;
          if (at == value.size() || value[at] != ',') break;
        }
        process.vm.text += value[at];
      }
    option = value;
  }
  if (process.uuid.empty() || process.vm.text.empty()) return std::nullopt;
  return process;
}

std::optional<GuestProcess> find_guest_process(const std::string& uuid) {
  for (const GuestProcess& process : recent_processes())
    if (process.uuid == uuid && is_alive(process)) return process;
  return std::nullopt;
}

std::vector<GuestProcess> orphaned_guests(virConnectPtr connection) {
  std::vector<GuestProcess> processes = recent_processes();
  if (processes.empty()) return {};
  const std::set<std::string> active = active_uuids(connection);
  std::erase_if(processes, [&](const GuestProcess& process) {
    return active.contains(process.uuid) || !is_orphan(connection, process);
  });
  return processes;
}

std::optional<GuestProcess> find_orphan(virConnectPtr connection, const VmId& vm) {
  for (const GuestProcess& process : recent_processes())
    if (process.vm == vm && is_orphan(connection, process)) return process;
  return std::nullopt;
}

void kill_guest_process(const GuestProcess& process) {
  const ProcessHandle handle(process.id);  // before the check, in case the number is reused
  if (is_alive(process) && handle.kill()) handle.has_ended(kill_timeout_ms);
  if (is_alive(process))
    throw Error(Errc::hypervisor_failed, "libvirt has lost guest '" + process.vm.text + "', and its QEMU process " +
                                             std::to_string(process.id) + " cannot be ended; kill it as root");
}

}  // namespace dwcp::libvirt
