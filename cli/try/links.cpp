#include "cli/try/links.hpp"

#include <algorithm>

namespace dwcp::cli {

Result<TryLinks> parse_links(const std::vector<std::string>& texts, const std::vector<std::string>& hosts) {
  TryLinks links;
  for (const std::string& text : texts) {
    const std::size_t equals = text.find('=');
    const auto link = platform::links::parse_link(equals == std::string::npos ? text : text.substr(equals + 1));
    if (!link) return link.error();
    if (equals == std::string::npos) {
      links.usual = *link;
      continue;
    }
    const std::size_t colon = std::min(text.find(':'), equals);
    TryLinks::One one{text.substr(0, colon), colon < equals ? text.substr(colon + 1, equals - colon - 1) : "", *link};
    const auto known = [&](const std::string& name) { return std::ranges::find(hosts, name) != hosts.end(); };
    if (!known(one.host) || !known(one.other) || one.host == one.other)
      return Failure(Errc::bad_value, "link '" + text + "': expected two hosts from " + hosts.front() + " to " +
                                          hosts.back() + ": " + hosts.front() + ":" + hosts.back() + "=" +
                                          text.substr(equals + 1));
    links.others.push_back(std::move(one));
  }
  return links;
}

}  // namespace dwcp::cli
