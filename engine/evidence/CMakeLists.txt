dwcp_component(evidence
  SOURCES audit_logs.cpp bundle.cpp evidence.cpp html.cpp messages.cpp oscal.cpp residency.cpp sbom.cpp
  PUBLIC dwcp::history dwcp::security nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_evidence)
