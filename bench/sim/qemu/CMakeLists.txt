# The lab's WAN emulator, for builds without tests.
set(wan ${PROJECT_SOURCE_DIR}/tests/lab/wan)
dwcp_bench(sim/qemu SOURCES ${wan}/main.cpp ${wan}/tap.cpp ${wan}/link.cpp LIBS dwcp::base CLI11::CLI11)
