dwcp_component(
    acp_domain SOURCES delegation.cpp domain.cpp routing.cpp PUBLIC dwcp::acp_core dwcp::acp_realm dwcp::acp_service)
dwcp_warm(dwcp_acp_domain)
