#include "engine/security/peer_name.hpp"

#include <algorithm>
#include <optional>

#include "engine/base/percent.hpp"
#include "engine/security/role.hpp"

namespace dwcp::security {
namespace {

constexpr std::string_view scheme = "dwcp://";
constexpr std::size_t part_max = 255;

// As encoded by percent_encoded(), and nothing else.
std::optional<std::string> decode(std::string_view text) {
  if (!std::ranges::all_of(text, [](char c) { return c == '%' || is_unreserved(c); })) return std::nullopt;
  auto part = percent_decoded(text);
  if (!part || part->empty() || part->size() > part_max) return std::nullopt;
  return part;
}

}  // namespace

std::string to_uri(const PeerName& name) {
  return std::string(scheme) + percent_encoded(name.cluster) + "/" + percent_encoded(name.node.text);
}

Result<PeerName> parse_uri(std::string_view uri) {
  const auto wrong = [&] {
    return Failure(
        Errc::bad_value,
        "'" + std::string(uri) + "' is not a node name; expected dwcp://CLUSTER/ROLE/NODE or dwcp://CLUSTER/NODE");
  };
  if (!uri.starts_with(scheme)) return wrong();
  const std::string_view rest = uri.substr(scheme.size());
  const auto slash = rest.find('/');
  if (slash == std::string_view::npos) return wrong();
  auto cluster = decode(rest.substr(0, slash));
  std::string_view last = rest.substr(slash + 1);
  if (const auto second = last.find('/'); second != std::string_view::npos) {  // what it is for comes first
    if (!parse_role(last.substr(0, second))) return wrong();
    last.remove_prefix(second + 1);
  }
  auto node = decode(last);
  if (!cluster || !node) return wrong();
  return PeerName(std::move(*cluster), NodeId(std::move(*node)));
}

}  // namespace dwcp::security
