# Part of dwcp::libvirt, compiled as a unit of its own.
add_library(dwcp_libvirt_lookups OBJECT
  direct_reads.cpp guest_memory.cpp host_lookups.cpp image_chain.cpp image_layer.cpp nbd_reader.cpp network_disks.cpp readable_disks.cpp)
target_link_libraries(dwcp_libvirt_lookups PRIVATE dwcp_options dwcp::platform PkgConfig::libvirt PkgConfig::pugixml nlohmann_json::nlohmann_json)
dwcp_unity(dwcp_libvirt_lookups)
dwcp_warm(dwcp_libvirt_lookups)
target_sources(dwcp_libvirt PRIVATE $<TARGET_OBJECTS:dwcp_libvirt_lookups>)
