dwcp_component(calibrate
  SOURCES fit.cpp history.cpp profile_text.cpp replay.cpp
  PUBLIC dwcp::base
  PRIVATE dwcp::explore nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_calibrate)
