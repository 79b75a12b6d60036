#include "hypervisor/libvirt/guest/host_start.hpp"

#include <fstream>
#include <optional>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"

namespace dwcp::libvirt {
namespace {

struct Waiting {
  std::string boot, vm;  // when its host had started last; libvirt lets no name have a line break
};

std::string text_of_waiting(const Waiting& guest) { return guest.boot + "\n" + guest.vm + "\n"; }

std::optional<Waiting> read(const std::filesystem::path& path) {
  std::ifstream file(path);
  Waiting guest;
  if (!std::getline(file, guest.boot) || !std::getline(file, guest.vm)) return std::nullopt;
  return guest;
}

void start_with_host(virDomainPtr domain, bool it_does) {
  require(set_autostart(domain, it_does),
          it_does ? "enabling autostart for a guest" : "disabling autostart for an outgoing guest");
}

}  // namespace

HostStart::HostStart(std::filesystem::path folder, std::string boot)
    : folder_(std::move(folder)), boot_(std::move(boot)) {
  std::error_code failed;
  std::filesystem::create_directories(folder_, failed);
  if (failed) throw Error(Errc::storage_failed, "creating directory " + folder_.string() + ": " + failed.message());
}

void HostStart::suspend(virConnectPtr connection, const VmId& vm) const {
  const Domain domain = must_find(connection, vm);
  if (!has_autostart(domain.get())) return;
  replace_file(file_of(uuid_of(domain.get())), text_of_waiting({boot_, vm.text}));
  start_with_host(domain.get(), false);
}

void HostStart::expect(const VmId& vm, const std::string& uuid, bool starts_with_host) const {
  if (starts_with_host)
    replace_file(file_of(uuid), text_of_waiting({boot_, vm.text}));
  else
    remove_file(file_of(uuid));
}

void HostStart::settle(virConnectPtr connection, const VmId& vm) const {
  const Domain domain = look_up(connection, vm);
  if (!domain || !is_persistent(domain.get())) return;
  const std::filesystem::path path = file_of(uuid_of(domain.get()));
  const std::optional<Waiting> guest = read(path);
  if (!guest) return;
  start_with_host(domain.get(), true);
  if (guest->boot != boot_ && state_of(domain.get()) == migration::GuestState::absent)
    require(start_domain(domain.get(), 0), "autostarting guest '" + vm.text + "'");
  remove_file(path);
}

void HostStart::forget(const VmId& vm) const {
  for (const auto& entry : std::filesystem::directory_iterator(folder_))
    if (const auto guest = read(entry.path()); guest && guest->vm == vm.text) remove_file(entry.path());
}

std::vector<std::string> HostStart::recover(virConnectPtr connection) const {
  std::vector<std::string> failures;
  for (const auto& entry : std::filesystem::directory_iterator(folder_)) {
    const auto guest = read(entry.path());
    try {
      const Domain domain = guest ? look_up(connection, VmId(guest->vm)) : nullptr;
      if (domain && state_of(domain.get()) == migration::GuestState::running) settle(connection, VmId(guest->vm));
    } catch (const Error& error) {
      failures.push_back("guest '" + guest->vm + "': " + error.what());
    }
  }
  return failures;
}

}  // namespace dwcp::libvirt
