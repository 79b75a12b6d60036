# What needs no daemon; the rest is shown on real hosts (tests/lab/migration).
if(TARGET dwcp_libvirt)
  dwcp_test(libvirt
    SOURCES relay/approval_test.cpp guest/balloons_test.cpp migration/course_test.cpp offer/mapping_test.cpp migration/direct_test.cpp relay/lanes_test.cpp offer/description_test.cpp disks/disk_choice_test.cpp disks/disk_files_test.cpp
            xml/domain_xml_test.cpp checks/firmware_state_test.cpp failover/guest_history_test.cpp daemon/guests_test.cpp daemon/post_copy_test.cpp disks/host_disks_test.cpp guest/host_start_test.cpp relay/local_strangers_test.cpp
            mutation_test.cpp relay/nbd_requests_test.cpp host/objections_test.cpp daemon/orphaned_qemu_test.cpp failover/restart_test.cpp migration/rounds_test.cpp relay/rpc_frames_test.cpp relay/rpc_tunnel_test.cpp host/sharing_test.cpp relay/sockets_test.cpp
            relay/sparse_pipe_test.cpp relay/round_pacer_test.cpp relay/stream_order_test.cpp relay/switchover_gate_test.cpp guest/guest_clock_test.cpp guest/guest_looks_test.cpp relay/write_behind_test.cpp relay/write_behind_pipe_test.cpp
            daemon/inventory_test.cpp guest/held_guests_test.cpp migration/definition_watch_test.cpp relay/source_calls_test.cpp
            relay/source_relay_test.cpp relay/stalled_stream_test.cpp host/tripwire_test.cpp host/stream_guard_test.cpp xml/blockers_test.cpp
            xml/host_needs_test.cpp host/as_owner_test.cpp host/process_handle_test.cpp relay/nbd_handshake_test.cpp migration/timer_syncs_test.cpp
    LIBS dwcp::libvirt dwcp::native dwcp_libvirt_check nlohmann_json::nlohmann_json)
  dwcp_test(libvirt_lookups SOURCES lookups/guest_memory_test.cpp lookups/image_chain_test.cpp lookups/network_disks_test.cpp
    LIBS dwcp::libvirt dwcp::native nlohmann_json::nlohmann_json)
  dwcp_test(libvirt_replication SOURCES replication/records_test.cpp LIBS dwcp::libvirt dwcp::native dwcp_libvirt_check)
  dwcp_test(libvirt_difference SOURCES difference/difference_test.cpp LIBS dwcp::libvirt dwcp::native dwcp_libvirt_check)
endif()
