if(NOT TARGET dwcp::ns3)
  return()
endif()
dwcp_component(sim
  SOURCES addresses.cpp byzantine.cpp capture.cpp charged_stream.cpp clock.cpp compute.cpp context.cpp datagram.cpp device.cpp disk.cpp disorder.cpp fluid_datagram.cpp fluid_listener.cpp fluid_stream.cpp isolate.cpp jitter.cpp link.cpp listener.cpp
    loss.cpp machine.cpp packet_listener.cpp packet_stream.cpp platform.cpp program.cpp queue_pair.cpp rare_paths.cpp routes.cpp run.cpp storage.cpp stream.cpp tcp_access.cpp timer.cpp
    topology.cpp wire.cpp work_model.cpp world.cpp
  PUBLIC dwcp::base dwcp::platform dwcp::ns3 dwcp::sim_flow dwcp::sim_rdma dwcp::sim_tcp)
