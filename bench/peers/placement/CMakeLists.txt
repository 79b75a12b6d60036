# GLPK is not looked for: it is installed when a bench is asked for, which may be long after this folder was configured.
dwcp_bench(peers/placement
  SOURCES bound.cpp cluster.cpp evacuation.cpp fewest.cpp instance.cpp main.cpp shapes.cpp table.cpp
  LIBS dwcp::itp dwcp::pba CLI11::CLI11 glpk)
