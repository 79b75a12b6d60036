dwcp_component(capacity
  SOURCES capacity.cpp capacity_json.cpp capacity_text.cpp confirmation.cpp drain_time.cpp pools.cpp
  PUBLIC dwcp::runner
  PRIVATE dwcp::node nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_capacity)
