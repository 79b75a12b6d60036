// Forwarding header: keeps the released include path working.
#pragma once

#include "hypervisor/libvirt/daemon/capabilities.hpp"
