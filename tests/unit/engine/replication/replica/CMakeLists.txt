dwcp_test(replica SOURCES digest_index_test.cpp disk_changes_test.cpp full_spool_test.cpp metadata_sweep_test.cpp replica_index_test.cpp replica_test.cpp
  LIBS dwcp::model dwcp::native dwcp::replication)
