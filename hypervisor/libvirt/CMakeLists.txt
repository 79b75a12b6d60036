# libvirt and pugixml are found at configure time; without them this target does not exist (CMakeLists.txt of the root).
dwcp_component(libvirt
  SOURCES hypervisor.cpp host_queries.cpp
          xml/blockers.cpp xml/cpu_features.cpp xml/domain_xml.cpp xml/huge_pages.cpp xml/next_definition.cpp xml/xml_resources.cpp
          host/as_owner.cpp host/device_names.cpp host/host_files.cpp host/image_file.cpp host/image_header.cpp host/objections.cpp host/room.cpp
          host/libvirt_setup.cpp host/selinux.cpp host/shared_marks.cpp host/descriptor_passing.cpp host/tripwire.cpp host/stream_guard.cpp
          offer/description.cpp offer/mapping.cpp
          daemon/backups.cpp daemon/calls.cpp daemon/capabilities.cpp daemon/cpu_baseline.cpp daemon/daemon_watch.cpp daemon/domain.cpp
          daemon/events.cpp daemon/guests.cpp daemon/host.cpp daemon/inventory.cpp daemon/migration_call.cpp daemon/migration_job.cpp
          daemon/orphaned_qemu.cpp daemon/pool_volumes.cpp daemon/processors.cpp daemon/qemu_process.cpp daemon/statistics.cpp
          daemon/hand_over_fence.cpp daemon/post_copy.cpp daemon/uris.cpp daemon/workers.cpp
          disks/disk_choice.cpp disks/disk_records.cpp disks/disk_users.cpp disks/encrypted_image.cpp disks/host_disks.cpp disks/media.cpp
          guest/balloons.cpp guest/checkpoints.cpp guest/guest_clock.cpp guest/guest_looks.cpp guest/held_guests.cpp guest/host_start.cpp
          checks/checks.cpp checks/firmware_state.cpp checks/host_cpu.cpp checks/offers.cpp
          failover/failover.cpp failover/guest_history.cpp failover/restart.cpp
          relay/approval.cpp relay/direct_sockets.cpp relay/gated_pipe.cpp relay/lanes.cpp relay/nbd_handshake.cpp relay/nbd_requests.cpp relay/relay.cpp
          relay/rpc_frames.cpp relay/rpc_tunnel.cpp relay/sockets.cpp relay/source_calls.cpp relay/source_relay.cpp relay/sparse_pipe.cpp
          relay/round_pacer.cpp relay/stream_order.cpp relay/stream_spool.cpp relay/switchover_gate.cpp relay/unblock.cpp relay/write_behind.cpp relay/write_behind_pipe.cpp
          difference/frames.cpp difference/local_blocks.cpp difference/mirror_splitter.cpp difference/pipe_end.cpp difference/receiver.cpp
          difference/sender.cpp
          migration/definition_watch.cpp migration/direct_offer.cpp migration/incoming.cpp migration/indexing_pipe.cpp
          migration/negotiation.cpp migration/outgoing.cpp migration/outgoing_end.cpp migration/outgoing_look.cpp migration/outgoing_rpc.cpp
  PUBLIC dwcp::cache dwcp::platform dwcp::native
  PRIVATE dwcp::migration PkgConfig::libvirt PkgConfig::pugixml nlohmann_json::nlohmann_json)
target_include_directories(dwcp_libvirt INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/cmake/forwarding>)
dwcp_warm(dwcp_libvirt)
add_subdirectory(replication)
add_subdirectory(lookups)
