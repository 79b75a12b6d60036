dwcp_component(platform
  SOURCES asio_impl.cpp buffer_pool.cpp compute.cpp crossing.cpp deadline.cpp endpoint.cpp event.cpp handler.cpp journal.cpp scope.cpp staggered.cpp state_file.cpp stream.cpp
  PUBLIC dwcp::base dwcp::boost)
