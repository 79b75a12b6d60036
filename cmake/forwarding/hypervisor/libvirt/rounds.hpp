// Forwarding header: keeps the released include path working.
#pragma once

#include "hypervisor/libvirt/migration/rounds.hpp"
