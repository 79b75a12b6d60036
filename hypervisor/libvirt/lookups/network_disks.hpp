// Translates a domain's network disks into QEMU's block options, for a reader of their own. Pure.
#pragma once

#include <string>
#include <vector>

namespace dwcp::libvirt {

struct NetworkDisk {
  std::string target;        // "vda"
  std::string protocol;      // "nbd", "rbd" or "iscsi"
  std::string options = {};  // JSON; it names the secret as the object "key0"
  std::string secret_uuid = {}, secret_usage = {};
  std::string obstacle = {};  // why it must not be read; then there are no options

  bool has_secret() const { return !secret_uuid.empty() || !secret_usage.empty(); }
};

// Without removable and encrypted ones. The XML may come from a peer, and the reader is less confined than QEMU, so no
// options give access to this host's files, sockets or default credentials.
std::vector<NetworkDisk> network_disks_of(const std::string& domain_xml);

}  // namespace dwcp::libvirt
