# Not a ctest case: it needs a watchdog. tests/lab/watchdog/run makes one in a guest, and runs this there.
add_executable(test_lab_watchdog device_test.cpp)
target_link_libraries(test_lab_watchdog PRIVATE dwcp_options dwcp::cli_agent GTest::gmock GTest::gtest GTest::gtest_main)
dwcp_lab_program(test_lab_watchdog)
