// The routes for SLOs, evidence and the history behind them.
#pragma once

#include "engine/api/routes.hpp"
#include "engine/api/schema.hpp"

namespace dwcp::api {

Task<Response> get_slo(Service& service, const Call& call);
Task<Response> get_evidence(Service& service, const Call& call);
Task<Response> get_host_evidence(Service& service, const Call& call);
Task<Response> get_history(Service& service, const Call& call);
Task<Response> get_history_segment(Service& service, const Call& call);

std::string slo_metrics(Service& service);
std::vector<Schema> history_schemas();

}  // namespace dwcp::api
