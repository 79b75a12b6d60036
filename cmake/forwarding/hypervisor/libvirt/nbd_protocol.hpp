// Forwarding header: keeps the released include path working.
#pragma once

#include "hypervisor/libvirt/relay/nbd_protocol.hpp"
