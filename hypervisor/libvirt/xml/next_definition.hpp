// A guest's definition for its next start, which libvirt copies to the destination unchecked. After `virsh edit` or
// `--config` it can name host resources that the running guest does not have. Pure; the input is untrusted.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace dwcp::libvirt {

// A <domain> with only those elements of `inactive_xml` that name further host resources; empty if there are none.
std::string pending_changes(const std::string& running_xml, const std::string& inactive_xml);

// The first host resource that `inactive_xml` names and neither of the others does; empty if there is none.
std::string first_unoffered(const std::string& running_xml, const std::string& pending_xml,
                            const std::string& inactive_xml);

std::string without_disks(const std::string& domain_xml, const std::vector<std::string>& targets);

struct RestrictedCookie {
  std::string text;
  std::string dropped;  // what was removed, for the log; empty: nothing
};
// Removes from the definition in libvirt's migration cookie what neither `running_xml` nor `approved_pending` names.
// An added disk or a medium is removed alone. Anything else removes the definition, so that libvirt defines the guest
// as it runs. None: the cookie cannot be read.
std::optional<RestrictedCookie> restrict_definition(const std::string& cookie, const std::string& running_xml,
                                                    const std::string& approved_pending);

}  // namespace dwcp::libvirt
