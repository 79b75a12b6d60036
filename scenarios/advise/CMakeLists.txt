dwcp_component(advise
  SOURCES advice.cpp advice_text.cpp changes.cpp
  PUBLIC dwcp::runner
  PRIVATE nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_advise)
