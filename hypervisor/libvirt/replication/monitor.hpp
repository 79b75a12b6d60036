// QMP and guest agent commands through libvirt, and the dirty bitmaps that implement marks. Blocking.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>

#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/replication/definition.hpp"

namespace dwcp::libvirt::replicas {

// Both return the command's result, or throw Error(hypervisor_failed).
nlohmann::json qmp(virDomainPtr domain, const std::string& command, const nlohmann::json& arguments);
nlohmann::json ask_guest_agent(virDomainPtr domain, const std::string& command, std::chrono::seconds timeout);

// Both throw Error(ownership_conflict): the first if the guest has a libvirt job or a block job.
void require_no_job(virDomainPtr domain);
void require_no_block_job(virDomainPtr domain);

constexpr int bitmap_granularity = 4096;
std::string bitmap_name(replication::Mark mark);
// Tracks writes from the end of a migration until its marks have arrived.
constexpr const char* arrival_bitmap = "dwcp-arrival";

// A null device with one bitmap, both of this name. Bits are set by writing to it, and can be merged both ways.
constexpr const char* probe_node = "dwcp-probe";
void add_probe(virDomainPtr domain, Bytes size, bool recording);
// Also stops the NBD server if that exports it. Absence is no error.
void remove_probe(virDomainPtr domain);

// The top image of a disk in QEMU's block graph.
struct TrackedNode {
  std::string name;
  Bytes size{0};
  std::string since_bitmap = {};  // empty: writes since SnapshotOptions::since are not known
  friend bool operator==(const TrackedNode&, const TrackedNode&) = default;
};

// One node for each writable disk.
std::vector<TrackedNode> find_nodes(virDomainPtr domain, const Definition& live, replication::Mark since);
// The valid marks of a node, and whether nothing was written since.
std::map<replication::Mark, bool> marks_of(virDomainPtr domain, const TrackedNode& node);
// Adds the new mark to `nodes`, and removes the marks that are obsolete or on other nodes.
void update_marks(virDomainPtr domain, const std::vector<TrackedNode>& nodes,
                  const replication::SnapshotOptions& options);
// Exports the backup's `scratch_node` as `name`, with a copy of the node's since_bitmap under the same name.
void export_snapshot(virDomainPtr domain, const TrackedNode& node, const std::string& scratch_node,
                     const std::string& name);

}  // namespace dwcp::libvirt::replicas
