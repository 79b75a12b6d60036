dwcp_test_part(qemu_stream_streams SOURCES streams.cpp LIBS dwcp::qemu_stream PkgConfig::zstd)

dwcp_test(qemu_stream SOURCES reader_test.cpp writer_test.cpp captures_test.cpp mutation_test.cpp side_section_test.cpp
  LIBS dwcp::qemu_stream dwcp_qemu_stream_streams dwcp_qemu_stream_check)
