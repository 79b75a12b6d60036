# What must hold for any bytes; the tests use it with a seeded mutator, libFuzzer with coverage.
if(NOT TARGET dwcp_libvirt)
  return()
endif()
dwcp_test_part(libvirt_check SOURCES check.cpp LIBS dwcp::libvirt)

dwcp_fuzz(libvirt
  SOURCES fuzz_libvirt.cpp check.cpp
  PARTS engine/base/error engine/base/units hypervisor/libvirt/offer/description hypervisor/libvirt/relay/rpc_frames hypervisor/libvirt/relay/source_calls
        hypervisor/libvirt/relay/approval hypervisor/libvirt/disks/disk_choice hypervisor/libvirt/xml/domain_xml hypervisor/libvirt/host/image_header
        hypervisor/libvirt/host/as_owner
        hypervisor/libvirt/xml/next_definition hypervisor/libvirt/xml/huge_pages hypervisor/libvirt/xml/xml_resources hypervisor/libvirt/relay/nbd_requests hypervisor/libvirt/relay/write_behind
        engine/base/bytes engine/cache/messages hypervisor/libvirt/difference/frames hypervisor/libvirt/difference/mirror_splitter
  LIBS PkgConfig::pugixml nlohmann_json::nlohmann_json)
