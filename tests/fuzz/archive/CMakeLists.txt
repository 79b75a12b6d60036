dwcp_fuzz(archive
  SOURCES fuzz_archive.cpp
  COMPONENTS base
  PARTS engine/platform/asio_impl engine/archive/cipher engine/archive/format engine/archive/url agent/buckets/credentials agent/buckets/replies
  LIBS dwcp::boost PkgConfig::libcrypto PkgConfig::pugixml PkgConfig::xxhash PkgConfig::zstd)
