#include "hypervisor/libvirt/lookups/host_lookups.hpp"

#include <algorithm>

#include <sys/stat.h>

#include "hypervisor/libvirt/daemon/pool_volumes.hpp"
#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/lookups/guest_memory.hpp"
#include "hypervisor/libvirt/lookups/image_chain.hpp"
#include "hypervisor/libvirt/lookups/readable_disks.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Bytes worth_an_index = MiB(256);  // a destination scans less during the migration

void keep_readable(std::vector<Disk>& disks) {
  std::erase_if(disks, [](const Disk& disk) {
    return disk.removable || is_encrypted(disk) || disk.encryption.in_backing_chain ||
           (disk.format != "raw" && disk.format != "qcow2");
  });
  disks.resize(std::min(disks.size(), lookup::Disks::disks_max));
}

std::vector<NetworkDisk> network_disks_beside(const std::vector<Disk>& local, const std::string& xml) {
  std::vector<NetworkDisk> disks = network_disks_of(xml);
  disks.resize(std::min(disks.size(), lookup::Disks::disks_max - local.size()));
  return disks;
}

struct FoundLayer {
  ReadableDisk disk;
  std::string revision;
};

struct FoundGuest {
  lookup::IndexableGuest guest;
  std::vector<Disk> disks = {};
  std::vector<FoundLayer> layers = {};
};

std::vector<FoundGuest> active_guests(virConnectPtr connection, Inventory& inventory) {
  std::vector<FoundGuest> guests;
  for (const KnownDomain& domain : inventory.domains(connection, Freshness::cached)) {
    if (domain.definitions.empty() || !process_of(VmId(domain.name))) continue;
    FoundGuest& found = guests.emplace_back(FoundGuest{{VmId(domain.name), {}}});
    try {
      DomainFacts facts = read_domain(domain.definitions.front()).value();
      found.guest.uuid = facts.uuid;
      find_volumes(connection, facts);
      found.disks = std::move(facts.disks);
      keep_readable(found.disks);
      for (const NetworkDisk& disk : network_disks_beside(found.disks, domain.definitions.front()))
        found.layers.push_back({readable(disk, true), {}});
    } catch (const Error& error) {
      found.guest.problem = error.detail();
    }
  }
  return guests;
}

// A block device has no revision, and keeps only the name that the guest's definition gives it.
FoundLayer describe_layer(const ImageLayer& layer, const std::string& target) {
  struct stat status {};
  if (::fstat(layer.descriptor(), &status) != 0) replicas::throw_io_error(layer.name().path.string(), errno);
  FoundLayer found{{{layer.name().path.string(), layer.size(), layer.size(), false, target}, layer.name(), true}, {}};
  if (!S_ISREG(status.st_mode)) return found;
  std::error_code gone;
  found.disk.listed.identity = weakly_canonical(layer.name().path, gone).string() + " " + std::to_string(status.st_ino);
  found.disk.listed.allocated = Bytes(static_cast<std::uint64_t>(status.st_blocks) * 512);
  found.revision = std::to_string(status.st_size) + " " + std::to_string(status.st_mtim.tv_sec) + " " +
                   std::to_string(status.st_mtim.tv_nsec);
  return found;
}

void find_layers(FoundGuest& found) {
  for (const Disk& disk : found.disks) {
    try {
      ImageChain chain({disk.path, disk.format}, true);
      for (const ImageLayer& layer : chain.layers()) found.layers.push_back(describe_layer(layer, disk.target));
    } catch (const Error& error) {
      if (process_of(found.guest.vm)) found.guest.problem = error.detail();
    }
  }
}

}  // namespace

Task<std::vector<lookup::IndexableGuest>> HostLookups::indexable_guests() {
  replicas::Context& context = replication_.context();
  const auto list = [&context](virConnectPtr connection) { return active_guests(connection, context.inventory); };
  std::vector<FoundGuest> active = co_await context.with_libvirt(list);
  std::vector<lookup::IndexableGuest> guests;
  for (FoundGuest& found : active) {
    const std::function<void()> job = [&found] { find_layers(found); };
    if (!found.disks.empty()) co_await context.with_disks(job);
    Bytes allocated{0};
    for (const FoundLayer& layer : found.layers) {
      allocated += layer.disk.network ? worth_an_index : layer.disk.listed.allocated;
      found.guest.layers.push_back({layer.disk.listed.name, layer.disk.listed.identity, layer.revision,
                                    open_for_lookups(context, digest_storage(), {layer.disk})});
    }
    if (allocated >= worth_an_index || !found.guest.problem.empty()) guests.push_back(std::move(found.guest));
  }
  co_return guests;
}

Task<std::vector<std::uint64_t>> HostLookups::memory_keys(VmId vm, std::size_t sample) {
  std::optional<GuestMemory> memory;
  std::vector<lookup::Key> keys;
  bool has_more = true;
  const std::function<void()> job = [&] {
    const std::optional<QemuProcess> qemu = process_of(vm);
    if (!qemu) throw Error(Errc::not_found, "guest '" + vm.text + "' does not run on this host");
    if (!memory) memory.emplace(qemu->id, sample);
    has_more = memory->read_on(keys);
  };
  while (has_more) co_await replication_.context().with_disks(job);
  co_return keys;
}

std::shared_ptr<lookup::Disks> HostLookups::disks_for_lookups(const std::string& xml, std::vector<Disk> disks,
                                                              const std::vector<std::string>& copied) {
  keep_readable(disks);
  std::vector<ReadableDisk> all;
  for (const Disk& disk : disks) {
    const Bytes allocated = disk.beneath.empty() ? disk.allocation : disk.capacity;  // backing files are not counted
    const bool is_copied = std::ranges::contains(copied, disk.target);
    all.push_back(
        {{disk.target + " " + disk.path, disk.capacity, allocated, is_copied, disk.target}, {disk.path, disk.format}});
  }
  for (const NetworkDisk& disk : network_disks_beside(disks, xml)) all.push_back(readable(disk, false));
  if (all.empty()) return nullptr;
  std::ranges::stable_partition(all, [](const ReadableDisk& disk) { return !disk.listed.is_copied; });
  return open_for_lookups(replication_.context(), digest_storage(), all);
}

}  // namespace dwcp::libvirt
