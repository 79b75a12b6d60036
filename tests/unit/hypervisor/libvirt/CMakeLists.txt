# What needs no daemon; the rest is shown on real hosts (tests/lab/migration).
if(TARGET dwcp_libvirt)
  dwcp_test(libvirt
    SOURCES approval_test.cpp balloons_test.cpp course_test.cpp mapping_test.cpp direct_test.cpp lanes_test.cpp description_test.cpp disk_choice_test.cpp disk_files_test.cpp
            domain_xml_test.cpp firmware_state_test.cpp guest_history_test.cpp guests_test.cpp host_disks_test.cpp host_start_test.cpp local_strangers_test.cpp
            mutation_test.cpp nbd_requests_test.cpp objections_test.cpp orphaned_qemu_test.cpp restart_test.cpp rounds_test.cpp rpc_frames_test.cpp rpc_tunnel_test.cpp sharing_test.cpp sockets_test.cpp
            sparse_pipe_test.cpp stream_order_test.cpp switchover_gate_test.cpp guest_clock_test.cpp guest_looks_test.cpp write_behind_test.cpp write_behind_pipe_test.cpp
    LIBS dwcp::libvirt dwcp::native dwcp_libvirt_check nlohmann_json::nlohmann_json)
  dwcp_test(libvirt_difference SOURCES difference_test.cpp LIBS dwcp::libvirt dwcp::native dwcp_libvirt_check)
endif()
