dwcp_fuzz(lookup
  SOURCES fuzz_lookup.cpp
  COMPONENTS base
  PARTS engine/lookup/block_table engine/lookup/keys engine/lookup/messages engine/lookup/resolution engine/lookup/search engine/security/gmac
        engine/security/openssl engine/platform/asio_impl
  LIBS dwcp::boost PkgConfig::libcrypto PkgConfig::libssl PkgConfig::xxhash)
