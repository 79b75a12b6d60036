dwcp_fuzz(edge
  SOURCES fuzz_edge.cpp
  COMPONENTS base
  PARTS engine/edge/messages
  LIBS dwcp::boost PkgConfig::xxhash PkgConfig::zstd)
