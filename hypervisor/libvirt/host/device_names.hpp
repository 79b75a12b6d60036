// What a block device is called by all hosts that see it: a SAN's LUN has the same name everywhere, another host's own
// disk has another. Read from sysfs, never from the device.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "hypervisor/libvirt/host/shared_marks.hpp"

namespace dwcp::libvirt {

struct DeviceFacts {
  std::vector<std::string> names;  // "wwid naa.6001405...", "dm LVM-..."; what comes before the space is their kind
  std::string network;             // "iscsi", "fc", "rbd"; empty: plugged into this host, as far as can be seen
};

// `proc` and `sys`: where those file systems are.
DeviceFacts device_facts(dev_t device, const std::filesystem::path& sys = "/sys",
                         const std::filesystem::path& proc = "/proc");
// The same, of what lies at `path`; nothing where that is no block device.
DeviceFacts device_facts_of(const std::filesystem::path& path);

// Whether two hosts that call a device so mean the same one.
Sharing compare_names(const std::vector<std::string>& here, const std::vector<std::string>& there);
// The same, but a device-mapper UUID counts only on the same storage: a clone of a disk has its volumes' UUIDs.
Sharing compare_devices(DeviceFacts here, const DeviceFacts& there);

}  // namespace dwcp::libvirt
