# What must hold for any bytes; the tests use it with a seeded mutator, libFuzzer with coverage.
if(NOT TARGET dwcp_libvirt)
  return()
endif()
dwcp_test_part(libvirt_check SOURCES check.cpp LIBS dwcp::libvirt)

dwcp_fuzz(libvirt
  SOURCES fuzz_libvirt.cpp check.cpp
  PARTS engine/base/error engine/base/units hypervisor/libvirt/description hypervisor/libvirt/rpc_frames
        hypervisor/libvirt/approval hypervisor/libvirt/disk_choice hypervisor/libvirt/domain_xml hypervisor/libvirt/image_header
        hypervisor/libvirt/next_definition hypervisor/libvirt/xml_resources hypervisor/libvirt/nbd_requests hypervisor/libvirt/write_behind
        engine/base/bytes engine/cache/messages hypervisor/libvirt/difference/frames hypervisor/libvirt/difference/mirror_splitter
  LIBS PkgConfig::pugixml nlohmann_json::nlohmann_json)
