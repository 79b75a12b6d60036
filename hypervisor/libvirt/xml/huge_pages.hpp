// Which huge pages back the NUMA nodes of a guest.
#pragma once

#include <map>

#include "engine/base/units.hpp"

namespace pugi {
class xml_node;
}

namespace dwcp::libvirt {

// Of a <page> element; 0 if it names no usable size.
Bytes huge_page_size(const pugi::xml_node& page);

// Memory by page size, of the nodes and memory devices that have huge pages. Empty unless <hugepages> names nodes.
std::map<Bytes, Bytes> huge_memory_of_nodes(const pugi::xml_node& domain);

}  // namespace dwcp::libvirt
