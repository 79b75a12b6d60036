dwcp_component(replication
  SOURCES batch.cpp batch_log.cpp block_set.cpp digests.cpp link.cpp receiver.cpp replica.cpp replica_files.cpp round.cpp upload.cpp
  PUBLIC dwcp::amst dwcp::hde dwcp::platform dwcp::security)
dwcp_cold(dwcp_replication)
