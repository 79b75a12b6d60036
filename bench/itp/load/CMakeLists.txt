dwcp_bench(itp/load SOURCES main.cpp LIBS dwcp::itp dwcp::pba CLI11::CLI11)
