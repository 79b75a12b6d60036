# Not a ctest case: it needs QEMU 9 or newer. tests/lab/qemu_stream_roundtrip/run.py says how to run it.
add_executable(qemu_stream_rewrite rewrite.cpp)
target_link_libraries(qemu_stream_rewrite PRIVATE dwcp_options dwcp::qemu_stream)
dwcp_lab_program(qemu_stream_rewrite)
