dwcp_component(hde
  SOURCES acknowledge.cpp base_cache.cpp codec.cpp codec_chooser.cpp decoder.cpp delta.cpp digest.cpp encode.cpp
    encoder.cpp format_parse.cpp format_write.cpp held_window.cpp kernels.cpp literals.cpp kernels_avx2.cpp kernels_avx512.cpp match_list.cpp memory_bound.cpp
    page.cpp page_cache.cpp pieced_pages.cpp sample.cpp sent_window.cpp under_way.cpp unpack.cpp
  PUBLIC dwcp::base
  PRIVATE PkgConfig::xxhash PkgConfig::zstd PkgConfig::lz4)
if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
  # Called only where the processor has them (kernels.cpp).
  set_source_files_properties(kernels_avx2.cpp PROPERTIES COMPILE_OPTIONS "-mavx2;-mpopcnt")
  set_source_files_properties(kernels_avx512.cpp PROPERTIES COMPILE_OPTIONS "-mavx512f;-mavx512bw")
endif()
