dwcp_component(acp_service
  SOURCES errands.cpp following.cpp host.cpp keeping.cpp leading.cpp letters.cpp lines.cpp near.cpp roster.cpp segment.cpp service.cpp state.cpp store.cpp voters.cpp
  PUBLIC dwcp::platform dwcp::security dwcp::amst dwcp::acp_core dwcp::acp_raft dwcp::acp_succession)
dwcp_warm(dwcp_acp_service)
