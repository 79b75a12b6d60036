dwcp_component(archive
  SOURCES chunk_reader.cpp bucket.cpp cipher.cpp client.cpp draft.cpp format.cpp pack_writer.cpp pass.cpp repository.cpp restore.cpp retention.cpp url.cpp writer.cpp
  PUBLIC dwcp::replication
  PRIVATE PkgConfig::libcrypto PkgConfig::zstd)
dwcp_warm(dwcp_archive)
