dwcp_component(cli_history
  SOURCES evidence.cpp period.cpp slo.cpp
  PUBLIC dwcp::cli_agent
  PRIVATE dwcp::evidence)
dwcp_cold(dwcp_cli_history)
