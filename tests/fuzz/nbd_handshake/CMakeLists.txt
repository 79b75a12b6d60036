if(NOT TARGET dwcp_libvirt)
  return()
endif()
dwcp_fuzz(nbd_handshake
  SOURCES fuzz_nbd_handshake.cpp
  COMPONENTS base
  PARTS engine/platform/asio_impl hypervisor/libvirt/relay/nbd_handshake
  LIBS dwcp::boost PkgConfig::libcrypto PkgConfig::libssl PkgConfig::xxhash)
