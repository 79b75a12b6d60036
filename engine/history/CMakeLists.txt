dwcp_component(history
  SOURCES incidents.cpp observations.cpp recorder.cpp segment.cpp slo.cpp slo_report.cpp store.cpp timeline.cpp writer.cpp
  PUBLIC dwcp::node
  PRIVATE nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_history)
