dwcp_test(acp_etcd
  SOURCES address_test.cpp messages_test.cpp decisions_test.cpp restore_test.cpp security_test.cpp trouble_test.cpp
  LIBS dwcp::acp_etcd dwcp::native)
