#include "hypervisor/libvirt/daemon/host.hpp"

#include <array>

namespace dwcp::libvirt {
namespace {

using Secret = std::unique_ptr<virSecret, decltype(&virSecretFree)>;

Secret look_up_secret(virConnectPtr connection, const std::string& uuid, const std::string& usage,
                      int type = VIR_SECRET_USAGE_TYPE_VOLUME) {
  return {uuid.empty() ? virSecretLookupByUsage(connection, type, usage.c_str())
                       : virSecretLookupByUUIDString(connection, uuid.c_str()),
          virSecretFree};
}

std::string read_secret(const Secret& secret, const std::string& what) {
  std::size_t size = 0;
  const std::unique_ptr<unsigned char, decltype(&std::free)> value(
      secret ? virSecretGetValue(secret.get(), &size, 0) : nullptr, std::free);
  if (!value || size == 0) throw_last(ErrorKind::not_enabled, what);
  return {value.get(), value.get() + size};
}

}  // namespace

bool is_connected(virConnectPtr connection) { return virConnectIsAlive(connection) == 1; }

unsigned long daemon_version(virConnectPtr connection) {
  unsigned long version = 0;
  require(refusal_of(virConnectGetLibVersion(connection, &version)), "reading libvirt's version");
  return version;
}

unsigned long client_version() {
  unsigned long version = 0;
  require(refusal_of(virGetVersion(&version, nullptr, nullptr)), "reading libvirt's version");
  return version;
}

unsigned long default_qemu_version(virConnectPtr connection) {
  unsigned long version = 0;
  require(refusal_of(virConnectGetVersion(connection, &version)), "reading QEMU's version");
  return version;
}

std::string machine_capabilities(virConnectPtr connection, const DomainFacts& facts) {
  const auto optional = [](const std::string& text) { return text.empty() ? nullptr : text.c_str(); };
  std::string xml = text_of(virConnectGetDomainCapabilities(connection, optional(facts.emulator), optional(facts.arch),
                                                            optional(facts.machine), optional(facts.virt_type), 0));
  if (xml.empty())
    throw_last(ErrorKind::not_supported, "its QEMU does not support the guest's machine type '" + facts.machine + "'");
  return xml;
}

bool has_active_network(virConnectPtr connection, const std::string& name) {
  const std::unique_ptr<virNetwork, decltype(&virNetworkFree)> network(virNetworkLookupByName(connection, name.c_str()),
                                                                       virNetworkFree);
  return network && virNetworkIsActive(network.get()) == 1;
}

std::optional<std::string> secret_uuid(virConnectPtr connection, const std::string& uuid, const std::string& volume) {
  const Secret secret = look_up_secret(connection, uuid, volume);
  std::array<char, VIR_UUID_STRING_BUFLEN> found{};
  if (!secret || virSecretGetUUIDString(secret.get(), found.data()) < 0) return std::nullopt;
  return found.data();
}

std::string secret_value(virConnectPtr connection, const std::string& uuid, const std::string& volume,
                         const std::string& what) {
  return read_secret(look_up_secret(connection, uuid, volume), what);
}

std::string storage_secret(virConnectPtr connection, bool is_ceph, const std::string& uuid, const std::string& usage,
                           const std::string& what) {
  const int type = is_ceph ? VIR_SECRET_USAGE_TYPE_CEPH : VIR_SECRET_USAGE_TYPE_ISCSI;
  const Secret secret = look_up_secret(connection, uuid, usage, type);
  const int found = secret ? virSecretGetUsageType(secret.get()) : type;
  if (found != type && found != VIR_SECRET_USAGE_TYPE_NONE)
    throw Error(ErrorKind::not_enabled, what + ": it has another usage");
  return read_secret(secret, what);
}

bool lacks_secret(virConnectPtr connection, const std::string& type, const std::string& uuid,
                  const std::string& usage) {
  int kind = VIR_SECRET_USAGE_TYPE_VOLUME;
  if (type == "ceph") kind = VIR_SECRET_USAGE_TYPE_CEPH;
  if (type == "iscsi") kind = VIR_SECRET_USAGE_TYPE_ISCSI;
  return !look_up_secret(connection, uuid, usage, kind) && last_error().code == VIR_ERR_NO_SECRET;
}

Refusal define_secret(virConnectPtr connection, const std::string& xml, const std::string& value) {
  const Secret secret(virSecretDefineXML(connection, xml.c_str(), 0), virSecretFree);
  if (!secret) return last_error();
  return refusal_of(
      virSecretSetValue(secret.get(), reinterpret_cast<const unsigned char*>(value.data()), value.size(), 0));
}

TransientPool::TransientPool(virConnectPtr connection, const std::string& name, const std::string& xml,
                             const std::string& what)
    : pool_(virStoragePoolLookupByName(connection, name.c_str())) {
  destroy();
  pool_ = virStoragePoolCreateXML(connection, xml.c_str(), VIR_STORAGE_POOL_CREATE_WITH_BUILD);
  if (pool_ == nullptr) throw_last(ErrorKind::not_enabled, what);
}

TransientPool::~TransientPool() { destroy(); }

void TransientPool::destroy() {
  if (pool_ == nullptr) return;
  virStoragePoolDestroy(pool_);
  virStoragePoolFree(pool_);
}

Refusal TransientPool::create_volume(const std::string& xml) {
  virStorageVol* const volume = virStorageVolCreateXML(pool_, xml.c_str(), 0);
  if (volume == nullptr) return last_error();
  virStorageVolFree(volume);
  return std::nullopt;
}

}  // namespace dwcp::libvirt
