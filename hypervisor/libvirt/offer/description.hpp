// What a source says of a guest to the destination's hypervisor, in GuestOffer::description.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/error.hpp"
#include "engine/base/units.hpp"
#include "hypervisor/libvirt/xml/cpu_features.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

struct Description {
  std::string token;               // names the migration's sockets on both hosts: 16 hexadecimal digits
  unsigned long qemu_version = 0;  // as libvirt counts: 10.0.2 is 10'000'002
  std::string xml;
  std::vector<Disk> disks;
  bool autostart = false;  // with its host
  // What follows is told by sources that copy what the destination says. Others copy every disk that `travels`, and
  // with MoveOptions::copy_disks those in the network, too.
  bool destination_decides = false;
  bool copy_storage = false, overwrite = false, eject = false;  // as the user said
  std::string host_uuid = {};                                   // of the source
  // Changes for the next start (next_definition.hpp), and their disks. Older agents neither send nor read them.
  std::string pending_xml = {};
  std::vector<Disk> pending_disks = {};
  // Nor do they know the following.
  bool can_map = false;  // the source applies Agreement::map
  std::vector<std::string> map = {}, checkpoints = {};
  bool was_off = false;
  bool direct = false;        // the source offers the direct path
  Bytes balloon_size{0};      // the guest's memory before its balloon was inflated; 0: it is not
  CpuFeatures host_cpu = {};  // what a guest without a CPU model sees; empty: nothing to compare
};

std::string to_text(const Description&);
// Of foreign bytes. Errors: protocol_error.
Result<Description> parse_description(const std::string& text);

// "10.0.2".
std::string version_text(unsigned long version);

// Whether a disk may lie at `path`: absolute, and within one of `folders` when its links are followed.
bool may_lie_at(const std::filesystem::path& path, const std::vector<std::filesystem::path>& folders);

}  // namespace dwcp::libvirt
