if(pugixml_FOUND)
  set(xml xml.cpp)
  set(pugixml PkgConfig::pugixml)
else()
  set(xml no_xml.cpp)
endif()
dwcp_component(scenario_import
  SOURCES capacity.cpp cells.cpp columns.cpp evacuation.cpp fleet.cpp inventory.cpp latency.cpp network.cpp scenario_text.cpp sheet.cpp
    sources.cpp ${xml}
  PUBLIC dwcp::base
  PRIVATE dwcp::scenario_format ${pugixml})
dwcp_cold(dwcp_scenario_import)
