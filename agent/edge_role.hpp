// Sets up and runs an agent's part in the edge network.
#pragma once

#include "agent/settings.hpp"
#include "engine/api/certificate_service.hpp"
#include "engine/edge/config.hpp"
#include "engine/node/assembly/node.hpp"

namespace dwcp::agent {

// Applies the section `edge`, and what follows from an edge certificate.
using ReportProblem = std::function<void(const std::string& pointer, const std::string& text)>;
void configure_edge(const AgentFile& file, Settings& settings, const System& system, const ReportProblem& problem);

edge::Config edge_config(const Settings& settings);

// Loads the stored state, then starts the gateway or the uplink in `scope`. Before the node runs.
Task<void> start_edge_role(node::Node& node, api::CertificateService& certificates, platform::Scope& scope);

}  // namespace dwcp::agent
