dwcp_component(cli_import
  SOURCES files.cpp fleet_input.cpp import_command.cpp live_fleet.cpp
  PRIVATE CLI11::CLI11 dwcp::cli_agent dwcp::scenario_import dwcp::scenarios nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_cli_import)
