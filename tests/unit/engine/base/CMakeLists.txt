dwcp_test(base
  SOURCES assert_test.cpp base64_test.cpp bytes_test.cpp checksum_test.cpp error_test.cpp http_parser_test.cpp plain_blanks_test.cpp plain_text_test.cpp printable_test.cpp random_test.cpp units_test.cpp wildcard_test.cpp
  LIBS dwcp::base)
