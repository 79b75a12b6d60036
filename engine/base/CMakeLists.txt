dwcp_component(base
  SOURCES base64.cpp bytes.cpp checksum.cpp crc32c_fold.cpp error.cpp hash_avx2.cpp http_parser.cpp percent.cpp plain_blanks.cpp plain_text.cpp random.cpp units.cpp wildcard.cpp printable.cpp
  PUBLIC dwcp::boost
  PRIVATE PkgConfig::xxhash)
if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
  # Called only where the processor has it (checksum.cpp).
  set_source_files_properties(hash_avx2.cpp PROPERTIES COMPILE_OPTIONS "-mavx2")
endif()
