// Forwarding header: keeps the released include path working.
#pragma once

#include "hypervisor/libvirt/disks/host_disks.hpp"
