#include "agent/system.hpp"

namespace dwcp::agent {

std::string System::time_zone_rule(const std::string& zone) const {
  if (zone.starts_with('/') || zone.contains('.')) return {};
  const auto content = read(Path("/usr/share/zoneinfo") / zone);
  if (!content || !content->starts_with("TZif") || !content->ends_with('\n')) return {};
  const std::size_t begin = content->rfind('\n', content->size() - 2) + 1;
  return content->substr(begin, content->size() - 1 - begin);
}

}  // namespace dwcp::agent
