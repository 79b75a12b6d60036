dwcp_component(scenario_import
  SOURCES capacity.cpp cells.cpp columns.cpp evacuation.cpp fleet.cpp host_names.cpp inventory.cpp json_tables.cpp latency.cpp
    markdown.cpp network.cpp platforms.cpp pools.cpp rvtools.cpp scenario_text.cpp sheet.cpp sources.cpp workbook.cpp xml.cpp
  PUBLIC dwcp::base
  PRIVATE dwcp::scenario_format nlohmann_json::nlohmann_json PkgConfig::libzip PkgConfig::pugixml)
dwcp_cold(dwcp_scenario_import)
