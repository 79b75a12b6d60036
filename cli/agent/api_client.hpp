// How a command asks the HTTP API of its host's agent, over the UNIX socket.
#pragma once

#include "cli/agent/control_client.hpp"
#include "cli/agent/json_output.hpp"
#include "engine/api/messages/operation.hpp"

namespace dwcp::cli {

namespace v1 = api::v1;

// The body of a whole HTTP response. Throws Error: what the agent refused with, in its words; protocol_error for what
// is no response; session_closed for an empty one. `agent`: for the error.
std::string body_of_response(const std::string& response, const std::string& agent);

class ApiClient {
 public:
  explicit ApiClient(std::filesystem::path socket) : socket_(std::move(socket)) {}

  // Each call has a connection of its own. Throws Error: what the agent refused with, in its words; unreachable;
  // cancelled when interrupted; session_closed when the agent went away.
  template <class Invocation>
  Answer<typename Invocation::Reply> ask(const Invocation& call) {
    return Answer<typename Invocation::Reply>(send(call));
  }
  // Nothing if it does not exist, or if the agent is too old for the operation.
  template <class Invocation>
  std::optional<Answer<typename Invocation::Reply>> find(const Invocation& call) {
    try {
      return ask(call);
    } catch (const Error& error) {
      if (error.code() != Errc::not_found) throw;
      return std::nullopt;
    }
  }
  // Returns the body of the response.
  std::string send(const v1::HttpCall& call);
  // False when it was interrupted.
  bool sleep(Duration time) { return interrupts_.sleep(time); }

 private:
  std::filesystem::path socket_;
  Interrupts interrupts_;
};

}  // namespace dwcp::cli
