dwcp_component(evidence
  SOURCES audit_logs.cpp bundle.cpp evidence.cpp html.cpp oscal.cpp residency.cpp sbom.cpp
  PUBLIC dwcp::history dwcp::security)
dwcp_cold(dwcp_evidence)
