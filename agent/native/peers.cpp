#include "agent/native/peers.hpp"

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>

namespace dwcp::agent {
namespace {

bool is_address(const std::string& text) { return platform::parse_endpoint(text).has_value(); }

Task<std::vector<platform::Endpoint>> look_up(std::vector<std::string> addresses) {
  std::vector<platform::Endpoint> endpoints;
  if (std::ranges::all_of(addresses, is_address)) co_return endpoints;
  std::string failures;
  asio::ip::tcp::resolver resolver(co_await asio::this_coro::executor);
  for (const std::string& text : addresses) {
    if (const auto literal = platform::parse_endpoint(text)) {
      endpoints.push_back(*literal);
      continue;
    }
    const std::size_t colon = text.rfind(':');
    const std::string host = text.substr(0, colon), port = text.substr(colon + 1);
    ErrorCode error;
    const auto found = co_await resolver.async_resolve(host, port, asio::redirect_error(asio::use_awaitable, error));
    if (error) failures += (failures.empty() ? "host '" : ", host '") + host + "': " + error.message();
    for (const auto& entry : found) endpoints.push_back({entry.endpoint().address(), entry.endpoint().port()});
  }
  if (endpoints.empty()) throw Error(Errc::not_found, failures);
  if (endpoints.size() > amst::Limits::endpoints_max) endpoints.resize(amst::Limits::endpoints_max);
  co_return endpoints;
}

}  // namespace

std::function<Task<std::vector<platform::Endpoint>>(std::string host, std::uint16_t port)> address_finder() {
  return [](const std::string& host, std::uint16_t port) { return look_up({host + ":" + std::to_string(port)}); };
}

migration::FindPeer peer_finder(std::map<std::string, std::vector<std::string>> peers) {
  return [peers = std::move(peers)](const NodeId& peer) {
    const auto found = peers.find(peer.text);
    return look_up(found == peers.end() ? std::vector<std::string>() : found->second);
  };
}

}  // namespace dwcp::agent
