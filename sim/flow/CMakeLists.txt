if(NOT TARGET dwcp::ns3)
  return()
endif()
dwcp_component(sim_flow
  SOURCES congestion.cpp host.cpp ledger.cpp max_min.cpp network.cpp sender.cpp sender_timer.cpp socket.cpp
  PUBLIC dwcp::base dwcp::platform dwcp::ns3 dwcp::sim_tcp)
