dwcp_component(edge
  SOURCES directory.cpp gateway.cpp link.cpp messages.cpp network.cpp relay.cpp site.cpp tunnel.cpp uplink.cpp
  PUBLIC dwcp::amst dwcp::platform dwcp::security
  PRIVATE PkgConfig::zstd)
dwcp_warm(dwcp_edge)
