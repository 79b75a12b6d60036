dwcp_component(amst
  SOURCES acceptor.cpp agreement.cpp chunk_encoder.cpp chunk_reader.cpp congestion_trial.cpp connect.cpp
    control_channel.cpp control_frames.cpp courtesy.cpp data_stream.cpp data_streams.cpp data_streams_look.cpp
    data_streams_write.cpp dialer.cpp filler_transport.cpp greetings.cpp handshake.cpp handshake_wire.cpp lies.cpp mailbox.cpp options.cpp
    pace.cpp pacer.cpp path_fit.cpp path_trials.cpp paths.cpp proof.cpp ranges.cpp rdma_joining.cpp rdma_ring.cpp rdma_transport.cpp
    receive_ledger.cpp receive_memory.cpp receiving.cpp send_queue.cpp sending.cpp session.cpp session_core.cpp
    session_life.cpp stall_watch.cpp stand_ins.cpp stream_climber.cpp stream_count.cpp tail_watch.cpp tls_transport.cpp transport.cpp
    wire.cpp wire_error.cpp
  PUBLIC dwcp::base dwcp::platform dwcp::security
  PRIVATE PkgConfig::libcrypto)
