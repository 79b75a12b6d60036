dwcp_component(api_messages
  SOURCES messages/archives.cpp messages/bucket_jobs.cpp messages/cache.cpp messages/cluster.cpp messages/history.cpp messages/hosts.cpp messages/migrations.cpp messages/operation.cpp messages/plans.cpp messages/registry.cpp messages/replication.cpp messages/rollouts.cpp messages/security.cpp
  PUBLIC dwcp::evidence dwcp::node dwcp::rollout)
dwcp_component(api
  SOURCES
    archive_handlers.cpp audit_chain.cpp audit_log.cpp backup_handlers.cpp bucket_job_handlers.cpp cache_handlers.cpp cpu_handler.cpp documents.cpp
    edge_handlers.cpp edge_reports.cpp edge_view.cpp event_feed.cpp event_log.cpp forecast_handler.cpp forwarding.cpp handlers.cpp health_handler.cpp
    history_handlers.cpp history_peers.cpp history_service.cpp http_peers.cpp idempotency.cpp join_handler.cpp list_handlers.cpp message.cpp
    metrics.cpp migration_handlers.cpp openapi.cpp pki_handlers.cpp plan_handlers.cpp maintenance_handlers.cpp problem.cpp protection_handlers.cpp rates.cpp
    recovery_handlers.cpp registry_handlers.cpp remedies.cpp replication_handlers.cpp request_reader.cpp response_reader.cpp rollout_handlers.cpp routes.cpp
    rule_handlers.cpp schema.cpp server.cpp span.cpp sync_handlers.cpp target.cpp tracer.cpp transport_channel.cpp
  PUBLIC dwcp::amst dwcp::api_messages dwcp::security
  PRIVATE nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_api dwcp_api_messages)
