// What a domain's XML shows of the refusals that libvirt and QEMU make only once a migration has begun. QEMU's own list
// of blockers needs a QMP command, which would taint the guest.
#pragma once

#include <string>
#include <vector>

namespace dwcp::libvirt {

// Why no host can take this guest, with a remedy; empty if the XML shows no reason.
std::string migration_blocker(const std::string& xml);

// Why QEMU's stream will have a section that hides the guest's pages; empty if the XML shows no reason.
std::string encoding_blocker(const std::string& xml);

// Why a migration that waits for its switchover would harm the guest's network; empty if the XML shows no reason.
std::string staging_blocker(const std::string& xml);

// Whether a NIC is on OVN's default integration bridge. Only the live XML names the bridge of a libvirt network.
bool has_ovn_port(const std::string& live_xml);

struct RequiredSecret {
  std::string user;         // "disk vda"
  std::string type;         // as in the XML: "ceph", "iscsi" or "passphrase"
  std::string uuid, usage;  // one of them is set
};
// The libvirt secrets without which QEMU cannot start.
std::vector<RequiredSecret> required_secrets(const std::string& xml);

// The host's network devices that libvirt does not create: the parents of macvtap NICs, and unmanaged tap devices.
std::vector<std::string> required_host_nics(const std::string& xml);

}  // namespace dwcp::libvirt
