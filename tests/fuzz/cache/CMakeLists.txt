dwcp_fuzz(cache
  SOURCES fuzz_cache.cpp
  COMPONENTS base hde
  PARTS engine/cache/fingerprint engine/cache/messages engine/cache/segment engine/platform/asio_impl engine/platform/compute
        engine/replication/batch engine/replication/cache_lookup engine/security/digest engine/security/openssl
  LIBS dwcp::boost PkgConfig::libcrypto PkgConfig::libssl PkgConfig::lz4 PkgConfig::xxhash PkgConfig::zstd)
