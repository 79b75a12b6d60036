# Who votes: whoever reads scenarios asks that, too, and runs no council.
dwcp_component(acp_electorate
  SOURCES electorate.cpp
  PUBLIC dwcp::acp_core dwcp::security)
dwcp_component(acp_council
  SOURCES asking.cpp council.cpp deciding.cpp disk.cpp distances.cpp lies.cpp measuring.cpp orders.cpp reading.cpp standing.cpp
  PUBLIC dwcp::acp_electorate dwcp::acp_service dwcp::acp_simplex)
dwcp_warm(dwcp_acp_council dwcp_acp_electorate)
