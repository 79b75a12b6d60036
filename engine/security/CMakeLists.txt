dwcp_component(security
  SOURCES agent_key.cpp authority.cpp credentials.cpp edge_certificate.cpp gmac.cpp invitation.cpp invited.cpp message_cipher.cpp openssl.cpp peer_name.cpp record_bio.cpp record_framing.cpp tls_channel.cpp role.cpp voucher.cpp digest.cpp
    detached_signature.cpp
  PUBLIC dwcp::platform
  PRIVATE PkgConfig::libssl PkgConfig::libcrypto)
