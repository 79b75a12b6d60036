dwcp_component(acp_realm
  SOURCES passing.cpp realm.cpp
  PUBLIC dwcp::acp_council dwcp::acp_service dwcp::acp_succession)
dwcp_warm(dwcp_acp_realm)
