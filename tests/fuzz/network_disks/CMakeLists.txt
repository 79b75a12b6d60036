if(NOT TARGET dwcp_libvirt)
  return()
endif()
dwcp_fuzz(network_disks
  SOURCES fuzz_network_disks.cpp
  PARTS engine/base/error engine/base/units hypervisor/libvirt/lookups/network_disks hypervisor/libvirt/xml/domain_xml
        hypervisor/libvirt/xml/huge_pages hypervisor/libvirt/xml/xml_resources
  LIBS PkgConfig::pugixml nlohmann_json::nlohmann_json)
