// One question to an agent by a host that has an invitation and no certificate yet.
#pragma once

#include <string>

#include "engine/platform/endpoint.hpp"
#include "engine/security/invitation.hpp"

namespace dwcp::agent {

// Returns the HTTP request, given the local address of the connection.
using JoinRequest = std::function<std::string(const asio::ip::address& local)>;

// Returns the HTTP response, head and body. Each step times out after 10 s. Throws Error: unreachable, timed_out, and
// untrusted if the agent does not know the invitation.
Task<std::string> ask_to_join(platform::Platform& platform, platform::Endpoint at, security::Invitation invitation,
                              JoinRequest request);

}  // namespace dwcp::agent
