dwcp_test(amst
  SOURCES chunk_encoder_test.cpp congestion_trial_test.cpp courtesy_steps_test.cpp courtesy_test.cpp greetings_test.cpp lies_test.cpp mailbox_test.cpp
    options_test.cpp pacing_test.cpp ranges_test.cpp rdma_ring_test.cpp receive_ledger_test.cpp send_queue_test.cpp
    stall_watch_test.cpp stream_climber_test.cpp traffic_test.cpp wire_test.cpp
  LIBS dwcp::amst)
dwcp_test(amst_parts
  SOURCES data_streams_look_test.cpp data_streams_test.cpp data_streams_write_test.cpp pace_test.cpp path_trials_test.cpp paths_test.cpp rig.cpp
    sending_test.cpp stand_ins_test.cpp stream_count_test.cpp tail_watch_test.cpp
  LIBS dwcp::amst)
dwcp_test(amst_loopback
  SOURCES loopback_peers_test.cpp loopback_test.cpp
  LIBS dwcp::amst dwcp::native)
