// Ends a post-copy migration whose Finish call was lost. QEMU continues it, but libvirt would keep the source's copy
// forever. Blocking: for Calls.
#pragma once

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

enum class PostCopyState : std::uint8_t { sending, delivered, other };

// From the source QEMU's replies to query-migrate and query-status, which must agree. QEMU completes only after the
// destination has confirmed the last page.
PostCopyState parse_post_copy_state(const std::string& migration_reply, const std::string& run_state_reply);

// Removes the source's copy if it has delivered all pages. Call it only after the destination has confirmed that it
// runs the guest. Throws Error(hypervisor_failed).
PostCopyState remove_if_delivered(virConnectPtr connection, const VmId& vm);

}  // namespace dwcp::libvirt
