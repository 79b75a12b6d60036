// The cluster's page on this machine: serves it to one person's browser, and passes on what that asks of an agent.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "engine/api/channel.hpp"
#include "engine/platform/endpoint.hpp"
#include "engine/security/credentials.hpp"

namespace dwcp::cli {

// A new connection to an agent's API. Throws Error saying what to do when there is none.
using AgentWay = std::function<Task<std::shared_ptr<api::ByteChannel>>()>;
// Over the control socket of an agent on this machine.
AgentWay way_by_socket(std::filesystem::path socket);

struct RemoteAgent {
  std::string name;                                          // as its user wrote it, for messages
  std::vector<platform::Endpoint> endpoints;                 // of one host; the first that answers is taken
  std::shared_ptr<const security::Credentials> credentials;  // a person's, or this host's
};
// Over TLS, to an agent that shows a host's certificate.
AgentWay way_by_tls(RemoteAgent agent);
// To `first` while it accepts connections, then to one of `others` that does, and so on.
AgentWay way_to_any(AgentWay first, std::function<std::vector<AgentWay>()> others);
// Over TLS to `agent`, which names the other hosts of its cluster for way_to_any().
AgentWay way_to_cluster(RemoteAgent agent);

class PageServer {
 public:
  // Listens on 127.0.0.1 only. Port 0: a free one. Throws Error(out_of_budget) when the port is taken.
  PageServer(Executor executor, AgentWay agent, std::uint16_t port = 0);
  ~PageServer();
  PageServer(const PageServer&) = delete;
  PageServer& operator=(const PageServer&) = delete;

  // With a token that lets one browser in, once: http://127.0.0.1:PORT/?token=...
  std::string address() const;
  // Until cancelled, or for as long as the executor runs.
  Task<void> serve();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

// In the person's browser. False: there is no display, or nothing that opens a browser there.
bool open_in_browser(const std::string& address);

}  // namespace dwcp::cli
