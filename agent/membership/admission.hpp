// Lets hosts join on behalf of the cluster's authority, where this host has its key.
#pragma once

#include <filesystem>

#include "agent/membership/invitations.hpp"
#include "engine/api/admission.hpp"

namespace dwcp::agent {

// `authority`: the folder of ca.pem and ca.key, which is looked at when somebody comes.
api::Admit admission(std::filesystem::path authority, Invitations invitations, std::string cluster,
                     System& system = native_system());

}  // namespace dwcp::agent
