// Forwarding header: keeps the released include path working.
#pragma once

#include "hypervisor/libvirt/xml/domain_xml.hpp"
