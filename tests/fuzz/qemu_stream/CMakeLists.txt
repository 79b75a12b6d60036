# What must hold for any bytes; the tests use it with a seeded mutator, libFuzzer with coverage.
dwcp_test_part(qemu_stream_check SOURCES check.cpp LIBS dwcp::qemu_stream)

dwcp_fuzz(qemu_stream
  SOURCES fuzz_qemu_stream.cpp check.cpp ${PROJECT_SOURCE_DIR}/tests/unit/engine/qemu_stream/streams.cpp
  COMPONENTS base qemu_stream
  PARTS tests/paths
  LIBS PkgConfig::xxhash PkgConfig::zstd)
if(TARGET fuzz_qemu_stream)
  target_compile_definitions(fuzz_qemu_stream PRIVATE DWCP_SOURCE_DIR="${PROJECT_SOURCE_DIR}" DWCP_PROGRAM="")
endif()
