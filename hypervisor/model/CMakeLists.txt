dwcp_component(model
  SOURCES blueprint.cpp content.cpp daemon.cpp device_state.cpp dirty_trace.cpp dirtying.cpp disk.cpp disk_mirror.cpp extent_scanner.cpp sample_library.cpp
          guest.cpp host.cpp
          host_state.cpp image.cpp incoming.cpp late_memory.cpp outgoing.cpp papers.cpp pipe_messages.cpp port.cpp port_pre_copy.cpp
          post_copy_destination.cpp post_copy_source.cpp trace_lines.cpp trouble.cpp zipf.cpp port_restart.cpp port_looks.cpp
          cached_copy.cpp cached_disk.cpp port_cache.cpp port_replication.cpp replica_access.cpp replica_image.cpp tampering.cpp
  PUBLIC dwcp::cache dwcp::platform dwcp::qemu_stream
  PRIVATE dwcp::migration)
