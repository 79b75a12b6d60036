# The WAN emulator, which is otherwise built only with the tests.
set(wan ${PROJECT_SOURCE_DIR}/tests/lab/wan)
dwcp_bench(peers/replication SOURCES ${wan}/main.cpp ${wan}/tap.cpp ${wan}/link.cpp LIBS dwcp::base CLI11::CLI11)
