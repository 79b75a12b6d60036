#include "cli/cluster/health_view.hpp"

#include <algorithm>
#include <sstream>

#include "cli/agent/foreign_json.hpp"

namespace dwcp::cli {
namespace {

std::string wrapped_finding(const std::string& text, std::size_t width) {
  constexpr std::size_t indent = 4;
  std::istringstream words(text);
  std::string lines;
  std::size_t column = width;
  for (std::string word; words >> word; column += reports::columns(word) + 1) {
    const bool fits = column + reports::columns(word) < width;
    lines += (fits ? " " : "\n" + std::string(indent, ' ')) + word;
    if (!fits) column = indent;
  }
  return lines;
}

}  // namespace

OrderedJson ask_health(ApiClient& client) {
  try {
    return client.ask("GET", "/v1/health");
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    return {};
  }
}

std::string render_findings(const OrderedJson& findings, const reports::Style& style) {
  std::vector<std::pair<const OrderedJson*, std::string>> groups;  // with their hosts
  for (const OrderedJson& finding : findings) {
    const auto same = std::ranges::find(groups, text_of(finding, "message"),
                                        [](const auto& group) { return text_of(*group.first, "message"); });
    if (same == groups.end())
      groups.emplace_back(&finding, text_of(finding, "host"));
    else
      same->second += ", " + text_of(finding, "host");
  }
  std::string text;
  for (const auto& [finding, hosts] : groups) {
    const bool is_error = text_of(*finding, "severity") == "error";
    text += "\n  " +
            paint(style, is_error ? reports::Ink::bad : reports::Ink::bold,
                  (is_error ? "✗ " : "! ") + text_of(*finding, "check")) +
            "  " + (hosts.empty() ? "cluster" : hosts) + wrapped_finding(text_of(*finding, "message"), style.width) +
            wrapped_finding("→ " + text_of(*finding, "remedy"), style.width) + "\n";
  }
  return text;
}

}  // namespace dwcp::cli
