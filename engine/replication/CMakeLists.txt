dwcp_component(replication
  SOURCES batch.cpp batch_log.cpp block_set.cpp cache_lookup.cpp digests.cpp link.cpp loop.cpp receiver.cpp replica.cpp replica_files.cpp round.cpp snapshot_pass.cpp upload.cpp
    digest_index.cpp digest_upgrade.cpp mirrored_file.cpp replica_images.cpp replica_index.cpp scrubber.cpp undo_log.cpp zero_ranges.cpp
  PUBLIC dwcp::amst dwcp::cache dwcp::hde dwcp::platform dwcp::security)
dwcp_warm(dwcp_replication)
