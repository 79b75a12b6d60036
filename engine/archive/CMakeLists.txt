dwcp_component(archive
  SOURCES bucket.cpp check.cpp chunk_reader.cpp cipher.cpp claims.cpp client.cpp download.cpp draft.cpp format.cpp guests.cpp head.cpp heartbeat.cpp
    housekeeper.cpp keyring.cpp maintenance.cpp pack_writer.cpp pass.cpp pins.cpp prune.cpp repository.cpp restore.cpp retention.cpp takeover.cpp
    timeline.cpp url.cpp writer.cpp
  PUBLIC dwcp::replication
  PRIVATE PkgConfig::libcrypto PkgConfig::zstd)
dwcp_warm(dwcp_archive)
