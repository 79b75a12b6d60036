#include "engine/acp/etcd/address.hpp"

#include <charconv>

#include "engine/base/printable.hpp"

namespace dwcp::acp::etcd {

Result<Address> parse_address(std::string_view url) {
  const Failure bad(
      Errc::bad_configuration,
      "etcd's endpoint '" + printable(url) + "' is invalid; expected a URL such as \"https://etcd-1.example:2379\"");
  Address address;
  std::string_view rest = url;
  const auto skip = [&](std::string_view prefix) {
    if (!rest.starts_with(prefix)) return false;
    rest.remove_prefix(prefix.size());
    return true;
  };
  address.tls = skip("https://");
  if (!address.tls && !skip("http://")) return bad;
  if (rest.ends_with('/')) rest.remove_suffix(1);
  std::string_view port;
  if (skip("[")) {
    const std::size_t end = rest.find(']');
    if (end == std::string_view::npos) return bad;
    address.host = rest.substr(0, end);
    rest.remove_prefix(end + 1);
    if (!rest.empty() && !skip(":")) return bad;
    port = rest;
  } else {
    const std::size_t colon = rest.find(':');
    address.host = rest.substr(0, colon);
    if (colon != std::string_view::npos) port = rest.substr(colon + 1);
    if (colon != std::string_view::npos && port.empty()) return bad;
  }
  if (address.host.empty() || address.host.find_first_of("/?#@ \r\n") != std::string::npos) return bad;
  if (port.empty()) return address;
  const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), address.port);
  if (error != std::errc() || end != port.data() + port.size() || address.port == 0) return bad;
  return address;
}

std::string to_string(const Address& address) {
  const bool v6 = address.host.find(':') != std::string::npos;
  return (address.tls ? "https://" : "http://") + (v6 ? '[' + address.host + ']' : address.host) + ':' +
         std::to_string(address.port);
}

}  // namespace dwcp::acp::etcd
