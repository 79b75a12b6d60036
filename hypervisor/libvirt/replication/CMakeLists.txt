# Part of dwcp::libvirt, compiled as a unit of its own.
add_library(dwcp_libvirt_replication OBJECT
  backup.cpp context.cpp definition.cpp direct_backup.cpp disk_files.cpp drills.cpp files.cpp firmware.cpp guest_state.cpp host_replication.cpp image_scan.cpp images.cpp keys.cpp
  local_guest.cpp mark_handover.cpp mark_transfer.cpp monitor.cpp nbd_client.cpp preserved.cpp records.cpp replica.cpp scratch.cpp snapshots.cpp spool_storage.cpp
  host_paths.cpp image_copy.cpp stopped_guests.cpp tool.cpp)
set(libraries PkgConfig::libvirt PkgConfig::libnbd PkgConfig::pugixml PkgConfig::zstd PkgConfig::libcrypto)
target_link_libraries(dwcp_libvirt_replication PRIVATE dwcp_options dwcp::platform nlohmann_json::nlohmann_json ${libraries})
dwcp_unity(dwcp_libvirt_replication)
dwcp_warm(dwcp_libvirt_replication)
target_sources(dwcp_libvirt PRIVATE $<TARGET_OBJECTS:dwcp_libvirt_replication>)
target_link_libraries(dwcp_libvirt PRIVATE ${libraries})
