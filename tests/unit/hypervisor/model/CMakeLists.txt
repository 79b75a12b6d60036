dwcp_test(model SOURCES content_test.cpp daemon_test.cpp dirty_trace_mutation_test.cpp dirty_trace_test.cpp dirtying_test.cpp disk_test.cpp host_test.cpp
    namesake_test.cpp post_copy_test.cpp stream_test.cpp
  LIBS dwcp::model dwcp::native dwcp_dirty_trace_check PkgConfig::zstd)
