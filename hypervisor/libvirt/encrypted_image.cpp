#include "hypervisor/libvirt/encrypted_image.hpp"

#include <sys/stat.h>

#include <array>
#include <pugixml.hpp>

#include "hypervisor/libvirt/objections.hpp"
#include "hypervisor/libvirt/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

constexpr const char* staging_pool_name = "dwcp-new-image";
constexpr const char* staged_volume_name = "image";
// qemu-img's PBKDF benchmark fails at random where the kernel accounts CPU time in coarse ticks.
constexpr int create_attempts_max = 5;

std::string find_secret_uuid(virConnectPtr connection, const Disk& disk) {
  const std::string &uuid = disk.encryption.secret_uuid, &usage = disk.encryption.secret_usage;
  const virSecretPtr secret = uuid.empty()
                                  ? virSecretLookupByUsage(connection, VIR_SECRET_USAGE_TYPE_VOLUME, usage.c_str())
                                  : virSecretLookupByUUIDString(connection, uuid.c_str());
  if (!secret)
    throw_last(ErrorKind::not_enabled, name_of(disk) + " is encrypted with secret '" + (uuid.empty() ? usage : uuid) +
                                           "'; define it on this host (virsh secret-define, virsh secret-set-value)");
  std::array<char, VIR_UUID_STRING_BUFLEN> found{};
  virSecretGetUUIDString(secret, found.data());
  virSecretFree(secret);
  return found.data();
}

std::string encrypted_volume_xml(const Disk& disk, const std::string& secret_uuid) {
  pugi::xml_document document;
  auto volume = document.append_child("volume");
  volume.append_child("name").text() = staged_volume_name;
  volume.append_child("capacity").text() = disk.capacity.value;
  volume.append_child("allocation").text() = 0;
  auto target = volume.append_child("target");
  target.append_child("format").append_attribute("type") = disk.format.c_str();
  if (disk.format == "qcow2") target.append_child("compat").text() = "1.1";
  if (struct stat existing{}; ::stat(disk.path.c_str(), &existing) == 0) {
    auto permissions = target.append_child("permissions");
    permissions.append_child("owner").text() = existing.st_uid;
    permissions.append_child("group").text() = existing.st_gid;
  }
  auto encryption = target.append_child("encryption");
  encryption.append_attribute("format") = "luks";
  auto secret = encryption.append_child("secret");
  secret.append_attribute("type") = "passphrase";
  secret.append_attribute("uuid") = secret_uuid.c_str();
  return serialized(document);
}

// A transient pool. It has a directory of its own, because libvirt allows one pool per directory.
class StagingPool {
 public:
  StagingPool(virConnectPtr connection, fs::path directory)
      : directory_(std::move(directory)), pool_(virStoragePoolLookupByName(connection, staging_pool_name)) {
    remove();  // left by a crash
    pugi::xml_document document;
    auto pool = document.append_child("pool");
    pool.append_attribute("type") = "dir";
    pool.append_child("name").text() = staging_pool_name;
    pool.append_child("target").append_child("path").text() = directory_.c_str();
    pool_ = virStoragePoolCreateXML(connection, serialized(document).c_str(), VIR_STORAGE_POOL_CREATE_WITH_BUILD);
    if (!pool_)
      throw_last(ErrorKind::not_enabled,
                 "an encrypted image needs libvirt's storage driver and a temporary pool in " + directory_.string());
  }
  ~StagingPool() { remove(); }
  StagingPool(const StagingPool&) = delete;
  StagingPool& operator=(const StagingPool&) = delete;

  fs::path create(const Disk& disk, const std::string& volume_xml) {
    for (int attempt = 0; attempt < create_attempts_max; ++attempt) {
      if (const virStorageVolPtr volume = virStorageVolCreateXML(pool_, volume_xml.c_str(), 0)) {
        virStorageVolFree(volume);
        return directory_ / staged_volume_name;
      }
    }
    throw_last(ErrorKind::program_failed, "creating an encrypted image for " + name_of(disk));
  }

 private:
  void remove() {
    if (pool_) {
      virStoragePoolDestroy(pool_);
      virStoragePoolFree(pool_);
    }
    std::error_code ignored;  // the next use tries again
    fs::remove(directory_ / staged_volume_name, ignored);
    fs::remove(directory_, ignored);
  }

  const fs::path directory_;
  virStoragePoolPtr pool_;
};

}  // namespace

void check_encryption(virConnectPtr connection, const Disk& disk) {
  if (!is_encrypted(disk)) {
    if (disk.encryption.in_backing_chain && disk.wish != DiskWish::copy)
      refuse(name_of(disk) + " has an encrypted backing image, whose data its copy would hold unencrypted; " +
             "use shared storage, or accept that with --copy-disk " + disk.target);
    return;
  }
  if (disk.file && disk.encryption.format != "luks")
    refuse(name_of(disk) + " has encryption format '" + disk.encryption.format +
           "', which libvirt cannot create; convert it to 'luks', or use shared storage");
  if (disk.file && disk.capacity.value % KiB(1).value != 0)
    refuse(name_of(disk) + " has " + std::to_string(disk.capacity.value) +
           " bytes, and libvirt creates encrypted images in whole KiB; round its size up (virsh blockresize)");
  find_secret_uuid(connection, disk);
}

void make_encrypted_image(virConnectPtr connection, const Disk& disk) {
  const std::string volume_xml = encrypted_volume_xml(disk, find_secret_uuid(connection, disk));
  try {
    const fs::path path = fs::weakly_canonical(disk.path);
    StagingPool pool(connection, path.parent_path() / (".dwcp-new-" + path.filename().string()));
    fs::rename(pool.create(disk, volume_xml), path);
  } catch (const fs::filesystem_error& error) {
    refuse("creating an encrypted image for " + name_of(disk) + ": " + error.what());
  }
}

}  // namespace dwcp::libvirt
