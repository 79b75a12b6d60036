dwcp_fuzz(replication
  SOURCES fuzz_replication.cpp
  COMPONENTS base hde
  PARTS engine/platform/asio_impl engine/platform/compute engine/replication/batch
  LIBS dwcp::boost PkgConfig::lz4 PkgConfig::xxhash PkgConfig::zstd)
