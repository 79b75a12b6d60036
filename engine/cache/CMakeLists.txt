dwcp_component(cache
  SOURCES block_index.cpp fingerprint.cpp messages.cpp partition.cpp segment.cpp service.cpp store.cpp
  PUBLIC dwcp::platform dwcp::security)
dwcp_warm(dwcp_cache)
