dwcp_component(acp_core
  SOURCES alone.cpp answered.cpp cells.cpp commands.cpp decisions.cpp groups.cpp registry.cpp rules.cpp verdicts.cpp words.cpp
  PUBLIC dwcp::platform)
dwcp_warm(dwcp_acp_core)
