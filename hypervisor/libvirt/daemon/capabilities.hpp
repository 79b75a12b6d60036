// What a daemon says of its host, and says alike until it is restarted.
#pragma once

#include <string>

namespace dwcp::libvirt {

struct Capabilities {
  std::string host_uuid;   // by which libvirt tells hosts apart
  std::string qemu_label;  // user and group of QEMU, as the security model "dac" has them; empty without that model
};

// From the XML of virConnectGetCapabilities.
Capabilities read_capabilities(const std::string& xml);

}  // namespace dwcp::libvirt
