if(NOT TARGET dwcp_libvirt)
  return()
endif()
dwcp_fuzz(libvirt_manifest
  SOURCES fuzz_libvirt_manifest.cpp
  PARTS engine/base/bytes engine/base/error engine/base/units hypervisor/libvirt/xml/domain_xml hypervisor/libvirt/xml/huge_pages hypervisor/libvirt/xml/xml_resources
        hypervisor/libvirt/replication/definition hypervisor/libvirt/replication/guest_state
  LIBS PkgConfig::pugixml PkgConfig::zstd)
