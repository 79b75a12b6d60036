// The findings of GET /v1/health, for a terminal.
#pragma once

#include "cli/agent/api_client.hpp"
#include "engine/api/messages/hosts.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// Equal findings of several hosts are shown once.
std::string render_findings(const std::vector<v1::Finding>& findings, const reports::Style& style);

}  // namespace dwcp::cli
