#include "hypervisor/libvirt/replication/keys.hpp"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include "engine/base/hex.hpp"
#include "hypervisor/libvirt/daemon/host.hpp"
#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr int key_size = 32;
// A spool must not make guessing the passphrase much cheaper than the LUKS header does.
constexpr int key_iterations = 2'000'000;
constexpr std::size_t derived_keys_max = 4096;
constexpr const char* temporary_secret_uuid = "64776370-7465-4d70-8f72-6172796b6579";

std::string sha256_hex(std::string_view text) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  return to_hex(std::as_bytes(std::span(digest)));
}

}  // namespace

std::string passphrase_of(virConnectPtr connection, const Disk& disk) {
  if (!is_encrypted(disk)) return {};
  const std::string &uuid = disk.encryption.secret_uuid, &usage = disk.encryption.secret_usage;
  return secret_value(connection, uuid, usage,
                      "disk " + disk.target + " is encrypted with secret '" + (uuid.empty() ? usage : uuid) +
                          "', which replication must read; define it on both hosts with private='no' and the "
                          "same value (virsh secret-define, virsh secret-set-value)");
}

Keys::Keys() : temporary_(random_hex(key_size)) {}

ByteVector Keys::spool_key(const std::string& uuid, const std::string& passphrase) {
  const std::string salt = "dwcp spool " + uuid, name = sha256_hex(temporary_ + salt + passphrase);
  if (const std::lock_guard lock(mutex_); derived_.contains(name)) return derived_[name];
  ByteVector key(key_size);
  if (PKCS5_PBKDF2_HMAC(passphrase.data(), static_cast<int>(passphrase.size()),
                        reinterpret_cast<const unsigned char*>(salt.data()), static_cast<int>(salt.size()),
                        key_iterations, EVP_sha256(), key_size, reinterpret_cast<unsigned char*>(key.data())) != 1)
    throw Error(Errc::internal, "OpenSSL could not derive a spool key");
  const std::lock_guard lock(mutex_);
  if (derived_.size() >= derived_keys_max) derived_.clear();
  return derived_[name] = key;
}

std::string Keys::identity(const std::string& uuid, const std::string& passphrase) {
  if (passphrase.empty()) return {};
  return "luks-" + sha256_hex("dwcp identity " + to_hex(spool_key(uuid, passphrase))).substr(0, 8);
}

DiskEncryption Keys::define_temporary_secret(virConnectPtr connection) const {
  const std::string xml = std::string("<secret ephemeral='yes' private='yes'><uuid>") + temporary_secret_uuid +
                          "</uuid><description>dwcp scratch files and drills</description></secret>";
  require(define_secret(connection, xml, temporary_), "defining a temporary libvirt secret");
  return {.format = "luks", .secret_uuid = temporary_secret_uuid};
}

}  // namespace dwcp::libvirt::replicas
