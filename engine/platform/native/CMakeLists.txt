dwcp_component(native
  SOURCES child_process.cpp replace_file.cpp compute.cpp files.cpp host_memory.cpp kernel_tcp_info.cpp native_platform.cpp tcp.cpp tcp_tuning.cpp udp.cpp workers.cpp
          rdma/address.cpp rdma/device.cpp rdma/devices.cpp rdma/memory_pool.cpp rdma/pair.cpp rdma/resources.cpp
          rdma/transitions.cpp
  PUBLIC dwcp::platform
  PRIVATE PkgConfig::libibverbs)
# linux/tcp.h and netinet/tcp.h (which Asio includes) exclude each other.
set_source_files_properties(kernel_tcp_info.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
