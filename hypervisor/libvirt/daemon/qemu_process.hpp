// The QEMU that runs a guest: its process, its user, its version.
#pragma once

#include <sys/types.h>

#include <istream>
#include <optional>
#include <string>

#include "hypervisor/libvirt/daemon/calls.hpp"

namespace dwcp::libvirt {

struct QemuProcess {
  pid_t id = 0;  // 0: any of that user
  uid_t user = 0;
  gid_t group = 0;
};
// Nothing when it does not run, or libvirt keeps no record of it.
std::optional<QemuProcess> process_of(const VmId& vm);

// As whom the daemon starts QEMU for a guest of that XML; nothing when it does not say.
std::optional<QemuProcess> user_of_qemu(const Capabilities& host, const std::string& domain_xml);
// "+64055:+994", or names; in a label of libvirt's security model "dac".
std::optional<QemuProcess> user_in(const std::string& label);

// What a QEMU program says of itself with --version, read in its file; as libvirt counts (10.0.2 is 10'000'002). It is
// never run: what a guest's process has become is not to be trusted.
std::optional<unsigned long> version_in(std::istream& program);

// Of the guest's process, which may be older than the installed QEMU: hosts are updated while guests run. Of the
// installed one when the process does not tell. Throws Error(hypervisor_failed).
unsigned long qemu_version_of(virConnectPtr connection, const VmId& vm);

}  // namespace dwcp::libvirt
