// What matters to a migration in a domain's XML.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/base/error.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {

struct Display {
  std::string type;     // "vnc", "spice"
  std::string address;  // where it listens; empty: where this host's QEMU does by default
};

struct DomainFacts {
  std::string virt_type, arch, machine, emulator, cpu_mode, cpu_model;
  std::vector<Disk> disks;            // with a local source
  std::vector<std::string> bridges;   // of the host, that its network devices need
  std::vector<std::string> networks;  // of libvirt
  std::vector<std::string> immobile;  // devices that cannot leave the host
  std::string uuid = {};
  std::vector<Disk> volumes = {};  // in a pool of libvirt's storage: without a path
  std::vector<RemoteDisk> remote_disks = {};
  std::vector<Display> displays = {};
  bool huge_pages = false;
  Bytes huge_page{0};                  // 0: the host's default
  bool memory_in_files = false;        // which may have held something before
  bool memory_plugged = false;         // some of it is in devices, at addresses of their own
  Bytes memory_unplugged{0};           // of virtio-mem devices: part of <memory>, but not backed by the host
  std::vector<std::string> vfio = {};  // those of `immobile` whose driver may support migration; paths below /sys/bus
  Bytes memory{0};
  std::map<Bytes, Bytes> huge_memory = {};  // by page size, if that depends on the NUMA node
};
Result<DomainFacts> read_domain(const std::string& xml);

// The target of the disk to which libvirt gave that alias ("virtio-disk0"), in the XML of a running guest; empty: none.
std::string disk_with_alias(const std::string& xml, const std::string& alias);

// Whether `block` of a QEMU's memory, named as in its stream, is the guest's main memory: not firmware, nor a device's.
bool is_main_memory(std::string_view block);

// As libvirt writes them: 36 characters.
bool is_uuid(const std::string& text);

}  // namespace dwcp::libvirt
