dwcp_fuzz(layer_digests
  SOURCES fuzz_layer_digests.cpp
  COMPONENTS base
  PARTS engine/lookup/keys engine/lookup/layer_digests engine/platform/asio_impl
  LIBS dwcp::boost PkgConfig::libcrypto PkgConfig::libssl PkgConfig::xxhash)
