// Takes a guest's marks along in a live migration, so that the next round needs no comparison. Blocking.
//
// The destination starts to track writes before the guest resumes. The source reads its marks after the guest has
// paused for good, and sends them. Their union becomes the destination's marks. A mark that misses any step does not
// appear there, and its disk is compared.
#pragma once

#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt::replicas {

constexpr Bytes transferred_marks_max = MiB(32);

// The file exists while the guest may have marks. A QMP command would taint any other guest.
fs::path marks_flag(const Context& context, const VmId& vm);

// What a guest had when its marks were exported.
struct DepartedGuest {
  std::string uuid;
  replication::Mark mark = 0;  // of the replica's series; 0: none
  std::vector<Disk> disks;     // with their capacities
};

// On the source.
ByteVector export_marks(virConnectPtr connection, Context& context, const VmId& vm, DepartedGuest& departed);
// On the destination: before the guest resumes, and then with what the source has exported. The second throws
// Error(protocol_error) for invalid bytes.
void begin_arrival_tracking(virConnectPtr connection, const VmId& vm);
void import_marks(virConnectPtr connection, Context& context, const VmId& vm, ByteSpan exported);

}  // namespace dwcp::libvirt::replicas
