// The control protocol and the HTTP API on a UNIX socket. The first byte tells which it is: a request of the former
// begins with a brace, one of the latter with a capital letter.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "agent/services.hpp"
#include "engine/api/server.hpp"
#include "engine/node/assembly/node.hpp"

namespace dwcp::cli {

class ControlServer final : public agent::LocalClients {
 public:
  static constexpr std::size_t clients_max = 64;  // of the control protocol at once; more are told so and closed

  // Listens, with mode 0660, for members of `group` (empty: the process's own). Throws Error, as claim_socket_path(),
  // and bad_configuration for an unknown group. The node outlives the server; the platform is a native one.
  ControlServer(node::Node& node, std::filesystem::path path, const std::string& group);
  // Removes the socket.
  ~ControlServer() override;
  ControlServer(const ControlServer&) = delete;
  ControlServer& operator=(const ControlServer&) = delete;

  // Before serve(): who answers HTTP. Nobody: it is no request here.
  void give_http_to(std::shared_ptr<api::Server> server) override;
  // Until cancelled.
  Task<void> serve() override;
  // Returns when every client has been told what there is to tell, or after `limit`.
  Task<void> flush(Duration limit) override;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace dwcp::cli
