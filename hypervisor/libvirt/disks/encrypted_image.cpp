#include "hypervisor/libvirt/disks/encrypted_image.hpp"

#include <sys/stat.h>

#include <pugixml.hpp>

#include "hypervisor/libvirt/daemon/host.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

constexpr const char* staged_volume_name = "image";
// qemu-img's PBKDF benchmark fails at random where the kernel accounts CPU time in coarse ticks.
constexpr int create_attempts_max = 5;

std::string find_secret_uuid(virConnectPtr connection, const Disk& disk) {
  const std::string &uuid = disk.encryption.secret_uuid, &usage = disk.encryption.secret_usage;
  const std::optional<std::string> found = secret_uuid(connection, uuid, usage);
  if (!found)
    throw_last(ErrorKind::not_enabled, name_of(disk) + " is encrypted with secret '" + (uuid.empty() ? usage : uuid) +
                                           "'; define it on this host (virsh secret-define, virsh secret-set-value)");
  return *found;
}

std::string encrypted_volume_xml(const Disk& disk, const std::string& secret_id) {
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
  secret.append_attribute("uuid") = secret_id.c_str();
  return serialized(document);
}

// libvirt allows one pool per directory, so each new image has a directory and a pool of its own.
void create_in_pool(virConnectPtr connection, const Disk& disk, const std::string& volume_xml, const fs::path& path) {
  const fs::path directory = path.parent_path() / (".dwcp-new-" + path.filename().string());
  const auto remove_directory = [&](void*) {
    std::error_code ignored;  // the next use tries again
    fs::remove(directory / staged_volume_name, ignored);
    fs::remove(directory, ignored);
  };
  remove_directory(nullptr);  // left by a crash
  const std::shared_ptr<void> cleanup(nullptr, remove_directory);

  const std::string name = "dwcp-new-image-" + std::to_string(std::hash<std::string>()(directory.string()));
  pugi::xml_document document;
  auto element = document.append_child("pool");
  element.append_attribute("type") = "dir";
  element.append_child("name").text() = name.c_str();
  element.append_child("target").append_child("path").text() = directory.c_str();
  TransientPool pool(connection, name, serialized(document),
                     "an encrypted image needs libvirt's storage driver and a temporary pool in " + directory.string());
  Refusal refusal;
  for (int attempt = 0; attempt < create_attempts_max; ++attempt) {
    refusal = pool.create_volume(volume_xml);
    if (!refusal) return fs::rename(directory / staged_volume_name, path);
  }
  throw Error(ErrorKind::program_failed, "creating an encrypted image for " + name_of(disk) + ": " + refusal->message);
}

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
    create_in_pool(connection, disk, volume_xml, fs::weakly_canonical(disk.path));
  } catch (const fs::filesystem_error& error) {
    refuse("creating an encrypted image for " + name_of(disk) + ": " + error.what());
  }
}

}  // namespace dwcp::libvirt
