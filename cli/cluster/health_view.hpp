// The findings of GET /v1/health, for a terminal.
#pragma once

#include "cli/agent/api_client.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// Null if the agent is too old to report its health.
OrderedJson ask_health(ApiClient& client);
// Equal findings of several hosts are shown once.
std::string render_findings(const OrderedJson& findings, const reports::Style& style);

}  // namespace dwcp::cli
