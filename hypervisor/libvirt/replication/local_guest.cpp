#include "hypervisor/libvirt/replication/local_guest.hpp"

#include <unistd.h>

#include "hypervisor/libvirt/daemon/pool_volumes.hpp"
#include "hypervisor/libvirt/failover/restart.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/offer/mapping.hpp"
#include "hypervisor/libvirt/replication/firmware.hpp"

namespace dwcp::libvirt::replicas {

std::vector<Disk> located_disks(virConnectPtr connection, const Definition& definition) {
  std::vector<Disk> disks = definition.writable_disks();
  for (Disk& disk : disks) {
    if (!disk.volume.empty()) disk.path = volume_path(connection, disk.pool, disk.volume);
    if (!disk.path.starts_with('/')) disk.path.clear();
    if (disk.path.starts_with("/dev/")) disk.file = false;
  }
  return disks;
}

QemuProcess qemu_user(virConnectPtr connection, Context& context, const Definition& definition) {
  return user_of_qemu(context.calls.capabilities(connection), definition.xml())
      .value_or(QemuProcess{0, geteuid(), getegid()});
}

void give_to_qemu(const fs::path& file, const QemuProcess& qemu) {
  if (::lchown(file.c_str(), qemu.user, qemu.group) != 0 && errno != EPERM)
    throw_io_error("changing the owner of " + file.string(), errno);
}

ReplicatedGuest localize(const Context& context, const Manifest& manifest) {
  ReplicatedGuest guest = decode_manifest(manifest);
  const migration::NameMap map(context.config.map);
  guest.definition = mapped_xml(guest.definition, map);
  for (Disk& disk : guest.disks) disk.path = map.apply("path", disk.path);
  return guest;
}

void eject_missing_media(virConnectPtr connection, Definition& definition) {
  const DomainFacts facts = read_domain(definition.xml()).value();
  for (const auto* disks : {&facts.disks, &facts.volumes})
    for (const Disk& disk : *disks) {
      if (!disk.removable || disk.use != DiskUse::read_only) continue;
      std::error_code unreadable;
      const std::string path = disk.volume.empty() ? disk.path : volume_path(connection, disk.pool, disk.volume);
      if (!fs::exists(path, unreadable)) definition.eject(disk.target);
    }
}

std::string matching_passphrase(virConnectPtr connection, Context& context, const Manifest& manifest,
                                const Disk& disk) {
  std::string passphrase = passphrase_of(connection, disk);
  const auto layout = std::ranges::find(manifest.disks, disk.target, &replication::DiskLayout::name);
  if (context.keys.identity(manifest.uuid, passphrase) != layout->identity)
    refuse("the secret of disk " + disk.target +
           " has a different value here than at the source; set the same value (virsh secret-set-value)");
  return passphrase;
}

std::string failover_obstacle(virConnectPtr connection, Context& context, const Manifest& manifest) {
  const ReplicatedGuest guest = localize(context, manifest);
  const Domain namesake = look_up(connection, manifest.vm);
  if (namesake && uuid_of(namesake.get()) != manifest.uuid)
    return "another guest called '" + manifest.vm.text + "' is defined here; rename one of them (virsh domrename)";
  Definition definition(guest.definition);
  if (std::string obstacle = definition.replication_obstacle(); !obstacle.empty()) return obstacle;
  if (std::string obstacle = firmware_obstacle(connection, definition, guest); !obstacle.empty()) return obstacle;
  for (const Disk& disk : guest.disks) {
    try {
      matching_passphrase(connection, context, manifest, disk);
    } catch (const Error& error) {
      return error.detail();
    }
    definition.remove_disk(disk.target);
  }
  eject_missing_media(connection, definition);
  return start_objection(connection, manifest.vm, definition.xml(), FirmwareState::local);
}

}  // namespace dwcp::libvirt::replicas
