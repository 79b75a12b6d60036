// The services around a node: the HTTP API, admission of new hosts, and certificate renewal.
#pragma once

#include "agent/credentials/certificate_manager.hpp"
#include "agent/settings.hpp"
#include "engine/api/server.hpp"

namespace dwcp::agent {

// An entry point for clients on the agent's own host, such as the control socket.
class LocalClients {
 public:
  virtual ~LocalClients() = default;
  virtual void give_http_to(std::shared_ptr<api::Server> server) = 0;
  // Runs until it is cancelled.
  virtual Task<void> serve() = 0;
  // Returns when all pending output is written, or after `limit`.
  virtual Task<void> flush(Duration limit) = 0;
};

class SpanExporter;

class Services {
 public:
  // The node and the system outlive this object.
  Services(node::Node& node, const Settings& settings, System& system);

  // Runs the node and its services until it is cancelled or the node fails, then throws the cause. Uncommitted
  // migrations are rolled back first, and local clients receive their results.
  Task<void> run(LocalClients* local);
  api::Server& api() { return *api_; }
  void reload_certificates() {
    if (certificates_) certificates_->reload();
  }

 private:
  void start_tracing(platform::Scope& scope);

  node::Node& node_;
  System& system_;
  std::filesystem::path state_;
  std::shared_ptr<api::Server> api_;
  std::optional<CertificateManager> certificates_;
  std::shared_ptr<SpanExporter> exporter_;
  bool log_spans_;
};

}  // namespace dwcp::agent
