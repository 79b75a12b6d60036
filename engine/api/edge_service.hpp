// Connects the API to the edge network.
#pragma once

#include "engine/amst/transport.hpp"
#include "engine/api/routes.hpp"

namespace dwcp::api {

class Server;

// Serves a TLS connection to the API port as an edge link or as HTTP. Edge hosts get HTTP only within their own site.
Task<void> serve_connection(std::shared_ptr<Server> server, std::shared_ptr<amst::Transport> transport);

// On an edge host: sends its state to the core when it changes, until it is cancelled.
Task<void> report_to_core(Service& service);

// Whether this is a core host, and `host` an edge host.
bool is_managed_edge(node::Node& node, const std::string& host);
// Reserves the name of an edge host that has just got its certificate.
Task<void> enroll_edge(Service& service, std::string certificate);
// Throws Error unless an edge host of that name can join here.
void check_new_edge(Service& service, const node::ClusterState& state, const std::string& name);
// Revokes an edge host, whether or not it is connected.
Task<void> remove_edge(Service& service, std::string host);

}  // namespace dwcp::api
