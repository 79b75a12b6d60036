#include "agent/buckets/credentials.hpp"

#include <algorithm>
#include <sstream>

#include "engine/base/plain_text.hpp"

namespace dwcp::agent::buckets {
namespace {

std::string trimmed(const std::string& text) {
  const std::size_t first = text.find_first_not_of(" \t");
  return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(" \t") - first + 1);
}

std::string unquoted(const std::string& text) {
  if (text.starts_with('"') || text.starts_with('\'')) return text.substr(1, text.find(text.front(), 1) - 1);
  return trimmed(text.substr(0, text.find(" #")));
}

}  // namespace

std::string Credentials::find(const std::string& name) const {
  const auto found = values.find(name);
  if (found == values.end()) return {};
  if (std::ranges::any_of(found->second, [](unsigned char c) { return c <= ' ' || c > '~'; }))
    throw Error(Errc::bad_configuration, name + " in " + origin + " has a space or a special character; remove it");
  return found->second;
}

std::string Credentials::require(const std::string& name) const {
  std::string value = find(name);
  if (value.empty())
    throw Error(Errc::bad_configuration, "the bucket needs credentials; set " + name + " in " + origin);
  return value;
}

Result<Credentials> parse_credentials(std::string_view text, const std::string& origin) {
  constexpr std::string_view exported = "export ";
  const std::string usual = "[default]";
  std::map<std::string, std::map<std::string, std::string>> sections;
  std::istringstream lines(plain_text(text));
  std::string section = usual, line;
  for (unsigned number = 1; std::getline(lines, line); ++number) {
    line = trimmed(line);
    if (line.starts_with(exported)) line.erase(0, exported.size());
    if (line.starts_with('[')) section = line;
    if (line.empty() || line.find_first_of("#;[") == 0) continue;
    const std::size_t equals = line.find('=');
    if (equals == std::string::npos)
      return Failure(Errc::bad_configuration, origin + ":" + std::to_string(number) + ": expected NAME=VALUE");
    std::string name = trimmed(line.substr(0, equals));
    for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    sections[section][name] = unquoted(trimmed(line.substr(equals + 1)));
  }
  if (sections.size() > 1 && !sections.contains(usual))
    return Failure(Errc::bad_configuration, origin + " has several profiles; keep one, or name one [default]");
  return Credentials{sections.size() == 1 ? sections.begin()->second : sections[usual], origin};
}

}  // namespace dwcp::agent::buckets
