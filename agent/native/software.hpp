// This machine's part of the software bill of materials.
#pragma once

#include "engine/api/software.hpp"

namespace dwcp::agent {

// The libraries that this process has loaded or was compiled with, and the hypervisor. Versions come from dpkg.
std::vector<api::Software> installed_software();

}  // namespace dwcp::agent
