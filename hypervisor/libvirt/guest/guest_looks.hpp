// What can be known of a guest that stays: how much it writes, and what its memory and its disks hold.
#pragma once

#include <optional>
#include <vector>

#include "engine/migration/hypervisor.hpp"
#include "engine/migration/ram_access.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

// How far off QEMU may be, which looks at a sample of pages: `said` changed each second while it looked for `lasts`.
migration::GuestWrites writes_as_sampled(Bytes said, Duration lasts);

// Throws Error as the following calls do. None: this QEMU cannot tell.
Task<std::optional<migration::GuestWrites>> look_at_writes(platform::Platform& platform, Calls& calls, VmId vm,
                                                           Duration lasts);

// The address of a run of a sample in a PC with so much memory: RAM whatever its chipset, and never a device's.
Bytes address_of_run(unsigned number, Bytes memory);

using OpenRamReader = migration::RamReader (*)(VmId vm, Bytes memory);

// Empty: it is no PC, has memory that was plugged in, or libvirt does not let it be read.
Task<migration::MemorySample> look_at_memory(platform::Platform& platform, Calls& calls, VmId vm, Duration apart,
                                             OpenRamReader open_reader = nullptr);

// Those that may travel.
Task<std::vector<migration::HeldDisk>> look_at_disks(Calls& calls, VmId vm);

}  // namespace dwcp::libvirt
