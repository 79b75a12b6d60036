#include "hypervisor/libvirt/daemon/uris.hpp"

#include <string_view>

namespace dwcp::libvirt {
namespace {

constexpr std::string_view hex_digits = "0123456789ABCDEF", socket_key = "socket=";

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       std::string_view("/-._~").find(c) != std::string_view::npos;
    if (plain) {
      out += c;
      continue;
    }
    const auto byte = static_cast<unsigned char>(c);
    out += {'%', hex_digits[byte >> 4], hex_digits[byte & 15]};
  }
  return out;
}

std::string unescaped(std::string_view text) {
  const auto value = [](char c) {
    const auto at = hex_digits.find(c >= 'a' && c <= 'f' ? static_cast<char>(c - 'a' + 'A') : c);
    return at == std::string_view::npos ? -1 : static_cast<int>(at);
  };
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool hex = text[i] == '%' && i + 2 < text.size() && value(text[i + 1]) >= 0 && value(text[i + 2]) >= 0;
    out += hex ? static_cast<char>(value(text[i + 1]) * 16 + value(text[i + 2])) : text[i];
    if (hex) i += 2;
  }
  return out;
}

std::string_view query_of(std::string_view uri) {
  const auto at = uri.find('?');
  return at == std::string_view::npos ? std::string_view() : uri.substr(at + 1);
}

}  // namespace

std::string socket_in(const std::string& uri) {
  std::string_view query = query_of(uri);
  while (!query.empty()) {
    const std::string_view one = query.substr(0, query.find_first_of("&;"));
    if (one.starts_with(socket_key)) return unescaped(one.substr(socket_key.size()));
    query.remove_prefix(std::min(query.size(), one.size() + 1));
  }
  return {};
}

Result<std::string> uri_of_daemon(const std::string& uri, const std::string& socket) {
  if (uri.find(":///") == std::string::npos)
    return Failure(Errc::bad_configuration,
                   "libvirt.uri is '" + uri + "'; expected the URI of the local daemon, such as qemu:///system");
  if (socket.empty() || !socket_in(uri).empty()) return uri;
  const char* join = uri.find('?') == std::string::npos ? "?" : (uri.ends_with('?') || uri.ends_with('&') ? "" : "&");
  return uri + join + std::string(socket_key) + escaped(socket);
}

std::string plain_uri(const std::string& uri) {
  const auto path = uri.find(":///");
  return uri.substr(0, uri.find_first_of("+:")) + uri.substr(path, uri.find('?', path) - path);
}

std::string uri_through(const std::string& uri, const std::string& socket) {
  const std::string plain = plain_uri(uri);
  const auto scheme = plain.find(':');
  return plain.substr(0, scheme) + "+unix" + plain.substr(scheme) + "?" + std::string(socket_key) + escaped(socket);
}

}  // namespace dwcp::libvirt
