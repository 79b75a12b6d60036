dwcp_component(qemu_stream
  SOURCES compose.cpp format.cpp reader.cpp reader_prefix.cpp reader_side.cpp side_section.cpp writer.cpp
  PUBLIC dwcp::base)
