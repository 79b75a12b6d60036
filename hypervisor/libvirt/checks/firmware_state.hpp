// TPM state and UEFI variables: what a guest needs besides its disks to boot on another host. libvirt creates both from
// scratch where they are missing, which loses the guest's sealed keys and boot entries without an error.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

namespace pugi {
class xml_node;
}  // namespace pugi

namespace dwcp::libvirt {

// The defaults of qemu:///system. No libvirt call reports them.
inline constexpr const char* default_tpm_directory = "/var/lib/libvirt/swtpm";
inline constexpr const char* default_nvram_directory = "/var/lib/libvirt/qemu/nvram";

// Empty if the guest stores none on the host.
std::string uefi_variables_path(const pugi::xml_node& domain);
std::string tpm_state_directory(const pugi::xml_node& domain, const pugi::xml_node& backend);

enum class StateStorage { missing, local, shared };
using LocateState = std::function<StateStorage(const std::filesystem::path&)>;

// Whether `shared_filesystems` in the text of libvirt's qemu.conf covers the path.
bool is_declared_shared(const std::filesystem::path& path, const std::string& qemu_conf);

// Shared: on network storage, or declared so in qemu.conf. Blocking. An empty file or directory counts as missing.
StateStorage locate_state(const std::filesystem::path& path);

// Why the guest would lose its firmware state in a failover from or to this host, with the remedy; empty if it would
// not. `transient`: libvirt has no persistent definition of the guest.
std::string firmware_state_error(const std::string& domain_xml, bool transient, const LocateState& locate);

}  // namespace dwcp::libvirt
