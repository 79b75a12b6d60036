#include "engine/security/role.hpp"

#include <array>

namespace dwcp::security {
namespace {

constexpr std::array<std::string_view, 7> role_names = {"", "host", "transfer", "viewer", "operator", "admin", "edge"};

}  // namespace

std::string_view name_of(Role role) { return role_names[static_cast<std::size_t>(role)]; }

std::optional<Role> parse_role(std::string_view text) {
  for (std::size_t i = 1; i < role_names.size(); ++i)
    if (role_names[i] == text) return static_cast<Role>(i);
  return std::nullopt;
}

// Parts of a name hold no '/': it is percent-encoded.
Role role_in(std::string_view uri) {
  const auto end = uri.rfind('/');
  if (end == std::string_view::npos || end == 0) return Role::unsaid;
  const auto begin = uri.rfind('/', end - 1);
  if (begin == std::string_view::npos) return Role::unsaid;
  const bool is_cluster = begin > 0 && uri[begin - 1] == '/';
  return is_cluster ? Role::unsaid : parse_role(uri.substr(begin + 1, end - begin - 1)).value_or(Role::unsaid);
}

std::string to_uri(const PeerName& name, Role role) {
  std::string uri = to_uri(name);
  if (role != Role::unsaid) uri.insert(uri.rfind('/') + 1, std::string(name_of(role)) + "/");
  return uri;
}

}  // namespace dwcp::security
