// Guests whose host may be lost for good: how another host starts them anew, from disks that both reach. Blocking: for
// Calls.
#pragma once

#include <functional>
#include <string>

#include "hypervisor/libvirt/daemon/calls.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {

// How hosts reach the storage of a disk ("nfs", "iscsi"); empty: it is one host's own, as far as can be seen.
using NetworkOf = std::function<std::string(const Disk&)>;
std::string network_of_disk(const Disk& disk);

// What ties a guest to its host; empty: nothing. Media in drives may be missing elsewhere.
std::string tie_of(const std::string& vm, const DomainFacts& facts, const NetworkOf& network_of);
// Without the media in its drives that other hosts do not reach.
std::string without_own_media(const std::string& xml, const NetworkOf& network_of);

// Whether a start failed because another host, or process, has a disk of the guest: what libvirt said, and its number.
bool says_locked(int code, std::string_view why);

// The guest's XML, with the passwords of its displays. Throws Error(refused) naming what ties it to this host.
std::string definition_of(virConnectPtr connection, const VmId& vm);
// Where UEFI variables and TPM state are expected. Replication copies them.
enum class FirmwareState : std::uint8_t { shared, local };
// Defined and started, unless it runs here. Throws Error: then it is as it was.
void start_anew(virConnectPtr connection, const VmId& vm, const std::string& definition,
                FirmwareState firmware = FirmwareState::shared);
// What start_anew() would refuse; empty: nothing.
std::string start_objection(virConnectPtr connection, const VmId& vm, const std::string& definition,
                            FirmwareState firmware = FirmwareState::shared);
// The same three, off the control executor.
Task<std::string> definition_of(Calls& calls, const VmId& vm);
Task<void> start_anew(Calls& calls, const VmId& vm, const std::string& definition);
Task<std::optional<std::string>> start_objection(Calls& calls, const VmId& vm, const std::string& definition);
// Ended, whatever it does.
void cut_off_guest(virConnectPtr connection, const VmId& vm);

}  // namespace dwcp::libvirt
