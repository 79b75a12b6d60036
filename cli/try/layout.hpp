// What a tried cluster needs before anything runs: ports, certificates, and a configuration file of each host.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <string>
#include <vector>

#include "agent/settings.hpp"
#include "cli/agent_names.hpp"

namespace dwcp::cli {

constexpr unsigned try_hosts_max = 100;  // host-a to host-z, then host-aa and so on

// A port of 127.0.0.1 that no other process gets as long as this lives: whether an agent listens there or is dead just
// now. That is what a socket does that is bound and does not listen, when both allow the address to be used again.
// The port of the same number is free for datagrams as well, for the time being.
class HeldPort {
 public:
  explicit HeldPort(asio::io_context& context);
  platform::Endpoint endpoint() const;

 private:
  asio::ip::tcp::acceptor holder_;
};

struct TryHostLayout {
  std::string name;
  std::filesystem::path folder;  // agent.yaml, agent.log, control.sock, pki, state
  platform::Endpoint endpoint;
  Settings settings;
  std::size_t peers_awaited = 0;  // before the first start counts as complete
  std::string site = {};
};

struct TryLayout {
  static constexpr const char* cluster = "try";
  std::vector<TryHostLayout> hosts;
  CredentialFiles admin;  // of a person who may do everything
};

// host-a, host-b and so on.
std::vector<std::string> try_host_names(unsigned hosts);

// Writes into `folder`, which is private. Each of `hooks` does nothing. Throws Error(storage_failed).
TryLayout lay_out(const std::filesystem::path& folder, const std::vector<HeldPort>& ports, unsigned sites = 0,
                  const std::vector<std::string>& hooks = {});

}  // namespace dwcp::cli
