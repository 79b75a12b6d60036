dwcp_component(acp_succession
  SOURCES legacy.cpp reign.cpp successor.cpp
  PUBLIC dwcp::acp_core dwcp::acp_simplex)
dwcp_warm(dwcp_acp_succession)
