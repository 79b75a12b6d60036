// Reads a guest's memory from its QEMU process, without a libvirt job. Blocking; throws Error(storage_failed).
#pragma once

#include <sys/types.h>

#include "engine/lookup/keys.hpp"
#include "engine/lookup/port.hpp"
#include "engine/migration/ram_access.hpp"
#include "hypervisor/libvirt/replication/files.hpp"

namespace dwcp::libvirt {

// The mappings in /proc/PID/maps that may be guest RAM: large, writable, not executable, and of no device.
std::vector<lookup::Range> ram_mappings(const std::string& maps);

// The address of the only such mapping of exactly `size`.
std::uint64_t address_of_ram(const std::string& maps, Bytes size);

// Its calls fail unless the guest has all its memory in one RAM block, which QEMU then sends first.
migration::RamReader reader_of_ram(VmId vm, Bytes memory);

// Only resident pages are read, so nothing is allocated or swapped in.
class GuestMemory {
 public:
  // `sample`: about so many pages are read; 0: all.
  GuestMemory(pid_t process, std::size_t sample);

  // Adds the keys of the next nonzero pages. False at the end.
  bool read_on(std::vector<lookup::Key>& keys);

 private:
  void read_run(lookup::Range run, std::vector<lookup::Key>& keys);

  const pid_t process_;
  const std::filesystem::path directory_;
  const replicas::Descriptor memory_, page_map_;
  std::vector<lookup::Range> unread_;
  std::uint64_t stride_ = 0;
  ByteVector buffer_;
};

}  // namespace dwcp::libvirt
