dwcp_component(api
  SOURCES documents.cpp event_feed.cpp event_log.cpp handlers.cpp http_peers.cpp join_handler.cpp message.cpp openapi.cpp plan_handlers.cpp plan_request.cpp problem.cpp request_schemas.cpp reading.cpp registry_handlers.cpp request_reader.cpp response_reader.cpp routes.cpp rule_handlers.cpp schema.cpp server.cpp target.cpp transport_channel.cpp audit_chain.cpp audit_log.cpp metrics.cpp rates.cpp protection_handlers.cpp forecast_handler.cpp
    rollout_documents.cpp rollout_handlers.cpp
    backup_handlers.cpp cache_handlers.cpp cpu_handler.cpp health_handler.cpp operation_schemas.cpp pki_handlers.cpp
    archive_documents.cpp archive_handlers.cpp archive_maintenance.cpp sync_handlers.cpp
    history_handlers.cpp history_peers.cpp history_schemas.cpp history_service.cpp
    edge_handlers.cpp edge_reports.cpp edge_view.cpp
    client_schemas.cpp idempotency.cpp list_handlers.cpp span.cpp tracer.cpp
    recovery_handlers.cpp replication_documents.cpp replication_handlers.cpp
  PUBLIC dwcp::amst dwcp::node dwcp::rollout dwcp::security
  PRIVATE dwcp::evidence nlohmann_json::nlohmann_json)
dwcp_cold(dwcp_api)
