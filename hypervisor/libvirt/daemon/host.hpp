// Requests about the host, its networks, secrets and storage. None takes a domain's job. Blocking: for Calls.
#pragma once

#include <optional>
#include <string>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/daemon/refusal.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

bool is_connected(virConnectPtr connection);

// Versions are major * 1,000,000 + minor * 1,000 + release. These throw Error(hypervisor_failed).
unsigned long daemon_version(virConnectPtr connection);
unsigned long client_version();
unsigned long default_qemu_version(virConnectPtr connection);

// What this host's QEMU offers to a guest of that emulator, architecture and machine type. Throws Error(not_supported)
// if it has no such machine.
std::string machine_capabilities(virConnectPtr connection, const DomainFacts& facts);
bool has_active_network(virConnectPtr connection, const std::string& name);

// A secret is named by its UUID or, if that is empty, by its volume. After none, last_error() says why.
std::optional<std::string> secret_uuid(virConnectPtr connection, const std::string& uuid, const std::string& volume);
// Throws Error(not_enabled), beginning with `what`, if the secret is missing, private or empty.
std::string secret_value(virConnectPtr connection, const std::string& uuid, const std::string& volume,
                         const std::string& what);
// The same for the secret of a Ceph user, or else of an iSCSI user. A secret of another usage counts as missing.
std::string storage_secret(virConnectPtr connection, bool is_ceph, const std::string& uuid, const std::string& usage,
                           const std::string& what);
// True only if libvirt says that there is none. `type` is that of a <secret> in a domain's XML.
bool lacks_secret(virConnectPtr connection, const std::string& type, const std::string& uuid, const std::string& usage);
Refusal define_secret(virConnectPtr connection, const std::string& xml, const std::string& value);

// A transient storage pool, which exists as long as this object. A pool of the same name is destroyed first.
class TransientPool {
 public:
  // Throws Error(not_enabled), beginning with `what`.
  TransientPool(virConnectPtr connection, const std::string& name, const std::string& xml, const std::string& what);
  ~TransientPool();
  TransientPool(const TransientPool&) = delete;
  TransientPool& operator=(const TransientPool&) = delete;

  Refusal create_volume(const std::string& xml);

 private:
  void destroy();

  virStoragePoolPtr pool_;
};

}  // namespace dwcp::libvirt
