dwcp_component(migration
  SOURCES
    agent.cpp kept_windows.cpp memory_sample.cpp others.cpp page_sample.cpp
    destination/apply_stage.cpp destination/incoming.cpp destination/incoming_staging.cpp destination/lookup_server.cpp
    destination/answers.cpp destination/repairs.cpp destination/stream_receiver.cpp
    handover/guests.cpp handover/hooks.cpp handover/ledger.cpp handover/recovery.cpp handover/verdicts.cpp handover/watch_over.cpp
    path/line_turns.cpp path/link_shares.cpp path/path_estimate.cpp path/path_probe.cpp path/path_trial.cpp path/path_watch.cpp
    path/peer_paths.cpp
    pipes/pipe_board.cpp pipes/pipe_chunks.cpp pipes/pipe_reader.cpp
    source/attempt.cpp source/copy_time.cpp source/index_upkeep.cpp source/outgoing.cpp source/outgoing_choice.cpp source/outgoing_data.cpp
    source/outgoing_offer.cpp source/outgoing_share.cpp source/outgoing_staging.cpp source/outgoing_switchover.cpp
    source/outgoing_verdict.cpp source/outgoing_warnings.cpp source/outgoing_watch.cpp
    source/post_copy_rest.cpp source/precheck.cpp source/retries.cpp
    source/convergence/convergence.cpp source/convergence/downtime_model.cpp source/convergence/stage_pacer.cpp
    source/convergence/switchover_cost.cpp
    source/pipeline/stream_sender.cpp
    source/pipeline/encode/codec_trial.cpp source/pipeline/encode/encode_stage.cpp
    source/pipeline/lookup/lookup_client.cpp source/pipeline/lookup/lookup_queue.cpp
    source/pipeline/plan/batch_planner.cpp source/pipeline/plan/plan_stage.cpp
    source/pipeline/read/extent_intake.cpp source/pipeline/read/hot_pages.cpp source/pipeline/read/page_collector.cpp
    source/pipeline/read/head_start.cpp source/pipeline/read/read_stage.cpp source/pipeline/read/stream_intake.cpp
    source/pipeline/send/opaque_cutter.cpp source/pipeline/send/opaque_sender.cpp source/pipeline/send/send_stage.cpp
    wire/extent_chunks.cpp wire/messages.cpp wire/stream_chunks.cpp
  PUBLIC dwcp::platform dwcp::amst dwcp::hde dwcp::lookup dwcp::mode dwcp::pba
  PRIVATE dwcp::qemu_stream)
target_include_directories(dwcp_migration INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/cmake/forwarding>)
