dwcp_component(migration
  SOURCES agent.cpp batch_planner.cpp extent_chunks.cpp extent_intake.cpp page_sample.cpp
          codec_trial.cpp convergence.cpp downtime_model.cpp guests.cpp hot_pages.cpp incoming.cpp incoming_staging.cpp kept_windows.cpp ledger.cpp line_turns.cpp link_shares.cpp memory_sample.cpp messages.cpp opaque_cutter.cpp others.cpp outgoing.cpp
          outgoing_choice.cpp outgoing_share.cpp outgoing_watch.cpp page_collector.cpp path_estimate.cpp path_probe.cpp path_trial.cpp path_watch.cpp peer_paths.cpp pipe_board.cpp pipe_chunks.cpp pipe_reader.cpp post_copy_rest.cpp
          recovery.cpp repairs.cpp stream_chunks.cpp stream_intake.cpp stream_receiver.cpp stream_sender.cpp switchover_cost.cpp
          attempt.cpp outgoing_data.cpp outgoing_offer.cpp outgoing_switchover.cpp precheck.cpp retries.cpp outgoing_verdict.cpp verdicts.cpp watch_over.cpp
          lookup_client.cpp lookup_queue.cpp lookup_server.cpp sender_reading.cpp outgoing_staging.cpp stage_pacer.cpp index_upkeep.cpp
  PUBLIC dwcp::platform dwcp::amst dwcp::hde dwcp::lookup dwcp::mode dwcp::pba
  PRIVATE dwcp::qemu_stream)
