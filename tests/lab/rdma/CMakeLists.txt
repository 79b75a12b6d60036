# Not ctest cases: they need two RDMA devices. tests/lab/rdma/run makes them in a guest and runs these there.
function(lab_rdma_program name)
  add_executable(${name} content.cpp pair.cpp ${ARGN})
  dwcp_unity(${name})
  dwcp_lab_program(${name})
  target_link_libraries(${name} PRIVATE dwcp_options dwcp::native GTest::gmock GTest::gtest GTest::gtest_main)
  target_compile_definitions(${name} PRIVATE DWCP_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endfunction()

lab_rdma_program(test_lab_rdma carry_test.cpp end.cpp fail_test.cpp limits_test.cpp)
lab_rdma_program(test_amst_rdma breakable.cpp session_test.cpp two_sides.cpp)
target_link_libraries(test_amst_rdma PRIVATE dwcp::amst dwcp::security)
