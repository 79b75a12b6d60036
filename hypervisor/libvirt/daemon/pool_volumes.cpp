#include "hypervisor/libvirt/daemon/pool_volumes.hpp"

#include <filesystem>
#include <pugixml.hpp>

namespace dwcp::libvirt {
namespace {

struct FreePool {
  void operator()(virStoragePoolPtr pool) const { virStoragePoolFree(pool); }
};
struct FreeVolume {
  void operator()(virStorageVolPtr volume) const { virStorageVolFree(volume); }
};
using Pool = std::unique_ptr<virStoragePool, FreePool>;
using Volume = std::unique_ptr<virStorageVol, FreeVolume>;

Pool look_up_pool(virConnectPtr connection, const std::string& name) {
  return Pool(virStoragePoolLookupByName(connection, name.c_str()));
}

// The folder of a pool of files; empty for others.
std::string folder_of(virStoragePoolPtr pool) {
  pugi::xml_document document;
  const std::string xml = text_of(virStoragePoolGetXMLDesc(pool, 0));
  document.load_buffer(xml.data(), xml.size());
  return document.child("pool").child("target").child_value("path");
}

}  // namespace

std::string volume_path(virConnectPtr connection, const std::string& pool, const std::string& volume) {
  const Pool found = look_up_pool(connection, pool);
  const Volume it(found ? virStorageVolLookupByName(found.get(), volume.c_str()) : nullptr);
  return it ? text_of(virStorageVolGetPath(it.get())) : "";
}

void find_volumes(virConnectPtr connection, DomainFacts& facts) {
  for (Disk& disk : facts.volumes) {
    const std::string name = "disk " + disk.target + " (volume " + disk.volume + " of pool " + disk.pool + ")";
    const Pool pool = look_up_pool(connection, disk.pool);
    const Volume volume(pool ? virStorageVolLookupByName(pool.get(), disk.volume.c_str()) : nullptr);
    virStorageVolInfo info{};
    if (!volume || virStorageVolGetInfo(volume.get(), &info) < 0) throw_last(Errc::hypervisor_failed, name);
    if (info.type != VIR_STORAGE_VOL_FILE && info.type != VIR_STORAGE_VOL_BLOCK) {
      facts.remote_disks.push_back({disk.target, "a volume of pool " + disk.pool, disk.use});
      continue;
    }
    disk.path = text_of(virStorageVolGetPath(volume.get()));
    disk.file = info.type == VIR_STORAGE_VOL_FILE;
    facts.disks.push_back(disk);
  }
  facts.volumes.clear();
}

std::string volume_objection(virConnectPtr connection, const Disk& disk) {
  const std::string name = "disk " + disk.target + " is volume " + disk.volume + " of pool " + disk.pool;
  const Pool pool = look_up_pool(connection, disk.pool);
  if (!pool || virStoragePoolIsActive(pool.get()) != 1) return name + ", and there is no active pool of that name here";
  if (const std::string path = volume_path(connection, disk.pool, disk.volume); !path.empty())
    return path == disk.path ? "" : name + ", which is " + path + " here and " + disk.path + " at the source";
  const std::string folder = folder_of(pool.get());
  if (std::filesystem::path(disk.path) == std::filesystem::path(folder) / disk.volume) return {};
  return name + ", which lies in " + folder + " here and at " + disk.path + " at the source";
}

void refresh_pool(virConnectPtr connection, const std::string& pool) {
  const Pool found = look_up_pool(connection, pool);
  if (!found || virStoragePoolRefresh(found.get(), 0) < 0) throw_last(Errc::hypervisor_failed, "pool " + pool);
}

void locate_volume(virConnectPtr connection, Disk& disk) {
  const Pool pool = disk.volume.empty() ? nullptr : look_up_pool(connection, disk.pool);
  if (!pool || !disk.path.starts_with('/')) return;
  disk.path = volume_path(connection, disk.pool, disk.volume);
  if (disk.path.empty()) disk.path = folder_of(pool.get()) + "/" + disk.volume;
}

}  // namespace dwcp::libvirt
