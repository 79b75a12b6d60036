// QMP and guest agent commands through libvirt, and the dirty bitmaps that implement marks. Blocking.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/calls.hpp"
#include "hypervisor/libvirt/replication/definition.hpp"

namespace dwcp::libvirt::replicas {

// Both return the command's result, or throw Error(hypervisor_failed).
nlohmann::json qmp(virDomainPtr domain, const std::string& command, const nlohmann::json& arguments);
nlohmann::json ask_guest_agent(virDomainPtr domain, const std::string& command, std::chrono::seconds timeout);

// Both throw Error(ownership_conflict): the first if the guest has a libvirt job or a block job.
void require_no_job(virDomainPtr domain);
void require_no_block_job(virDomainPtr domain);

// The top image of a disk in QEMU's block graph.
struct TrackedNode {
  std::string name;
  Bytes size{0};
  std::string since_bitmap = {};  // empty: writes since SnapshotOptions::since are not known
  friend bool operator==(const TrackedNode&, const TrackedNode&) = default;
};

// One node for each writable disk.
std::vector<TrackedNode> find_nodes(virDomainPtr domain, const Definition& live, replication::Mark since);
// Adds the new mark to `nodes`, and removes the marks that are obsolete or on other nodes.
void update_marks(virDomainPtr domain, const std::vector<TrackedNode>& nodes,
                  const replication::SnapshotOptions& options);
// Exports the backup's `scratch_node` as `name`, with a copy of the node's since_bitmap under the same name.
void export_snapshot(virDomainPtr domain, const TrackedNode& node, const std::string& scratch_node,
                     const std::string& name);

}  // namespace dwcp::libvirt::replicas
