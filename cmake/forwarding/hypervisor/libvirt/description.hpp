// Forwarding header: keeps the released include path working.
#pragma once

#include "hypervisor/libvirt/offer/description.hpp"
