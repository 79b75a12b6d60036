# Not ctest cases: they need two libvirt hosts. tests/lab/migration/case_contract.py runs them.
if(TARGET dwcp_libvirt)
  set(suite ${PROJECT_SOURCE_DIR}/tests/unit/hypervisor/contract)
  add_executable(test_lab_contract libvirt_hosts.cpp messages.cpp port_server.cpp remote_port.cpp ${suite}/contract_test.cpp ${suite}/transfer.cpp)
  target_link_libraries(test_lab_contract PRIVATE dwcp_options dwcp::libvirt dwcp::native PkgConfig::libvirt GTest::gmock GTest::gtest)
  dwcp_cold(test_lab_contract)
  dwcp_unity(test_lab_contract)
  dwcp_lab_program(test_lab_contract)
endif()
