# libvirt and pugixml are found at configure time; without them this target does not exist (CMakeLists.txt of the root).
dwcp_component(libvirt
  SOURCES approval.cpp balloons.cpp calls.cpp capabilities.cpp checks.cpp description.cpp device_names.cpp disk_choice.cpp disk_records.cpp
          disk_users.cpp domain_xml.cpp guests.cpp host_disks.cpp host_files.cpp host_start.cpp hypervisor.cpp image_file.cpp incoming.cpp media.cpp
          migration_call.cpp nbd_requests.cpp objections.cpp outgoing.cpp outgoing_look.cpp pool_volumes.cpp processors.cpp qemu_process.cpp relay.cpp
          room.cpp rpc_frames.cpp rpc_tunnel.cpp shared_marks.cpp sockets.cpp sparse_pipe.cpp stream_order.cpp switchover_gate.cpp gated_pipe.cpp uris.cpp guest_clock.cpp guest_looks.cpp restart.cpp
          checkpoints.cpp direct_offer.cpp direct_sockets.cpp lanes.cpp cpu_baseline.cpp held_guests.cpp host_queries.cpp mapping.cpp offers.cpp selinux.cpp
          encrypted_image.cpp failover.cpp firmware_state.cpp guest_history.cpp image_header.cpp next_definition.cpp orphaned_qemu.cpp indexing_pipe.cpp xml_resources.cpp write_behind.cpp write_behind_pipe.cpp
          difference/frames.cpp difference/mirror_splitter.cpp difference/pipe_end.cpp difference/receiver.cpp difference/local_blocks.cpp difference/sender.cpp
  PUBLIC dwcp::cache dwcp::platform dwcp::native
  PRIVATE dwcp::migration PkgConfig::libvirt PkgConfig::pugixml nlohmann_json::nlohmann_json)
dwcp_warm(dwcp_libvirt)
add_subdirectory(replication)
