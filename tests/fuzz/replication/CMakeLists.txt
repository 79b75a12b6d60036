dwcp_fuzz(replication
  SOURCES fuzz_replication.cpp
  COMPONENTS base hde
  PARTS engine/platform/asio_impl engine/platform/compute engine/replication/batch
    engine/replication/block_set engine/replication/replica_index engine/replication/zero_ranges
  LIBS dwcp::boost PkgConfig::lz4 PkgConfig::xxhash PkgConfig::zstd)
