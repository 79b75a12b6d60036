// What libvirt answers when it does not carry out a request.
#pragma once

#include <libvirt/virterror.h>

#include <optional>
#include <string>

#include "engine/base/error.hpp"

namespace dwcp::libvirt {

struct DaemonError {
  int code = VIR_ERR_OK;  // VIR_ERR_...
  std::string message;
};
// None: the request succeeded.
using Refusal = std::optional<DaemonError>;

// libvirt's last error on this thread.
DaemonError last_error();
// Of a call that returns a negative number when it fails.
inline Refusal refusal_of(int result) { return result < 0 ? Refusal(last_error()) : std::nullopt; }
// Throws a refusal as Error(hypervisor_failed), beginning with `what`.
void require(const Refusal& refusal, const std::string& what);

}  // namespace dwcp::libvirt
