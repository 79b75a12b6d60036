# With those of engine/acp/domain, which link the same.
dwcp_test(acp_council
  SOURCES conformance_test.cpp disk_test.cpp distances_test.cpp electorate_test.cpp orders_test.cpp ../domain/conformance_test.cpp
  LIBS dwcp::acp_council dwcp::acp_domain dwcp::native)
dwcp_test(acp_conformance CASES_IN ../core/conformance.hpp LIBS dwcp::acp_domain dwcp::acp_etcd dwcp::native)
