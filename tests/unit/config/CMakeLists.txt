dwcp_test(config
  SOURCES anchors_test.cpp document_test.cpp table_test.cpp typed_text_test.cpp
  LIBS dwcp::config)
