// The HTTP API of one agent, whatever carries its clients' bytes.
#pragma once

#include <memory>
#include <string>

#include "engine/api/admission.hpp"
#include "engine/api/certificate_service.hpp"
#include "engine/api/channel.hpp"
#include "engine/api/message.hpp"
#include "engine/api/metrics.hpp"
#include "engine/api/software.hpp"
#include "engine/history/config.hpp"
#include "engine/node/view/cluster.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::api {

class Tracer;

class Server {
 public:
  static constexpr std::size_t connections_max = 256;                // at once; more are told so and closed
  static constexpr Duration idle_max = std::chrono::seconds(75);     // between requests; then the connection is closed
  static constexpr Duration request_max = std::chrono::seconds(10);  // from a request's first byte to its last
  static constexpr Duration write_max = std::chrono::seconds(20);    // for an answer to be taken
  static constexpr unsigned refusals_noted_max = 60;                 // a minute, in the audit log

  // The node outlives the server.
  Server(node::Node& node, node::Calendar calendar);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // What /metrics says of the process. Nobody: nothing.
  void tell_of_process(LookAtProcess look);
  // Who lets hosts join. Nobody: they are told so.
  void admit_by(Admit admit);
  // Before run(): enables the history, SLOs and evidence.
  void record_history(const history::Config& config, ListSoftware software);
  // It outlives the server's tasks.
  void manage_certificates_by(CertificateService& certificates);
  // As HttpPeers::request().
  Task<std::string> ask_peer(std::string host, std::string method, std::string target, std::string body);
  node::Cluster& cluster();
  Tracer& tracer();
  // Before node.run(): clients that come over the network are served as well, each as a task of `clients`.
  static void serve_network(const std::shared_ptr<Server>& server, platform::Scope& clients);
  // Keeps what clients are told true, until cancelled.
  Task<void> run();
  // Takes part in rollouts, until cancelled. `boot_id` changes with every boot. Precondition: there is a registry.
  Task<void> run_rollouts(std::string boot_id);
  // Serves one connection to its end. Never throws for what a client does. `begun`: what was read of it already.
  Task<void> serve(std::shared_ptr<ByteChannel> channel, Caller caller, std::string begun = {});
  // Handles one request from this process. Errors are responses, as for any client. Does not stream events.
  Task<Response> call(std::string method, std::string target, std::string body, Caller caller);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace dwcp::api
