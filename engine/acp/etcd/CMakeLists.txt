dwcp_component(acp_etcd
  SOURCES address.cpp cache.cpp client.cpp connection.cpp draft.cpp etcd.cpp messages.cpp tls.cpp
  PUBLIC dwcp::acp_core
  PRIVATE nlohmann_json::nlohmann_json PkgConfig::libssl PkgConfig::libcrypto)
# Asio's part for OpenSSL is compiled once, here.
set_source_files_properties(tls.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
dwcp_cold(dwcp_acp_etcd)
