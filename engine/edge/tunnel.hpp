// A tunnel is a TCP connection that an edge host has dialled, and on which it then acts as the server.
#pragma once

#include <deque>

#include "engine/platform/scope.hpp"

namespace dwcp::edge {

// The address at which the engine dials an edge host: a hash of its name in the discard prefix 100::/64 (RFC 6666).
// Journals store it, so the mapping must not change.
platform::Endpoint tunnel_address(const std::string& edge);
bool is_tunnel(const platform::Endpoint& at);

// `stream` for use on `lane`, with `remote` as its peer's address. It must have no pending operations.
platform::Stream rebind(platform::Stream stream, Executor lane, platform::Endpoint remote);

// The connections that wait for an edge host's acceptor: tunnels, and those from its own site.
class Backlog {
 public:
  static constexpr std::size_t size_max = 128;

  explicit Backlog(platform::Platform& platform) : changed_(platform, platform.control()) {}
  void add(platform::Stream stream);
  Task<platform::Stream> take(Executor lane);
  void close();

  std::function<void()> on_connection;

 private:
  std::deque<platform::Stream> waiting_;
  platform::Event changed_;
  bool closed_ = false;
};

// A listener that accepts from `backlog`, to which it adds the connections of `inner`.
std::unique_ptr<platform::Listener> with_backlog(platform::Platform& platform,
                                                 std::unique_ptr<platform::Listener> inner,
                                                 std::shared_ptr<Backlog> backlog);

}  // namespace dwcp::edge
