#include "cli/cluster/health_view.hpp"

#include <algorithm>
#include <sstream>

#include "engine/base/printable.hpp"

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

std::string render_findings(const std::vector<v1::Finding>& findings, const reports::Style& style) {
  std::vector<std::pair<const v1::Finding*, std::string>> groups;  // with their hosts
  for (const v1::Finding& finding : findings) {
    const auto same =
        std::ranges::find(groups, finding.message, [](const auto& group) { return group.first->message; });
    if (same == groups.end())
      groups.emplace_back(&finding, printable(finding.host));
    else
      same->second += ", " + printable(finding.host);
  }
  std::string text;
  for (const auto& [finding, hosts] : groups) {
    const bool is_error = finding->severity == v1::Severity::error;
    text += "\n  " +
            paint(style, is_error ? reports::Ink::bad : reports::Ink::bold,
                  (is_error ? "✗ " : "! ") + printable(finding->check)) +
            "  " + (hosts.empty() ? "cluster" : hosts) + wrapped_finding(printable(finding->message), style.width) +
            wrapped_finding("→ " + printable(finding->remedy), style.width) + "\n";
  }
  return text;
}

}  // namespace dwcp::cli
