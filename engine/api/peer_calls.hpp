// Typed calls to other hosts. Internal to this directory.
#pragma once

#include "engine/api/http_peers.hpp"
#include "engine/api/messages/operation.hpp"

namespace dwcp::api {

// Returns the body of the response. Throws Error if the host is unreachable or refuses.
inline Task<std::string> send_to(HttpPeers& peers, std::string host, const v1::HttpCall& call) {
  return peers.request(std::move(host), call.method, call.target, call.body);
}

template <class Reply>
Task<Reply> decoded(Task<std::string> response) {
  const std::string body = co_await std::move(response);
  co_return fields::decode_response<Reply>(body);
}

// The same, and Error(protocol_error) for an invalid response.
template <class Invocation>
Task<typename Invocation::Reply> ask_host(HttpPeers& peers, std::string host, const Invocation& call) {
  return decoded<typename Invocation::Reply>(send_to(peers, std::move(host), call));
}

}  // namespace dwcp::api
