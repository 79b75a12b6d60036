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
  return trimmed(text.substr(0, std::min({text.find(" #"), text.find("\t#"), text.find(" ;")})));
}

std::string upper_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

std::string without_prefix(const std::string& text, std::initializer_list<std::string> prefixes) {
  for (const std::string& prefix : prefixes)
    if (upper_case(text).starts_with(upper_case(prefix))) return trimmed(text.substr(prefix.size()));
  return text;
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

Result<Profiles> parse_profiles(std::string_view text, const std::string& origin) {
  Profiles profiles;
  std::istringstream lines(plain_text(text));
  std::string section, parent, line;
  std::size_t parent_indent = 0;
  for (unsigned number = 1; std::getline(lines, line); ++number) {
    const std::size_t indent = line.find_first_not_of(" \t");
    line = without_prefix(trimmed(line), {"export ", "set ", "$env:"});
    if (line.empty() || line.find_first_of("#;") == 0) continue;
    if (line.starts_with('[')) {
      section = without_prefix(trimmed(line.substr(1, line.find(']') - 1)), {"profile "});
      parent.clear();
      continue;
    }
    const std::size_t equals = line.find('=');
    const std::string name = upper_case(trimmed(line.substr(0, equals)));
    if (equals == std::string::npos || name.find_first_of("\",:") != std::string::npos)
      return Failure(Errc::bad_configuration, origin + ":" + std::to_string(number) + ": expected NAME=VALUE");
    const std::string value = unquoted(trimmed(line.substr(equals + 1)));
    const bool nested = !parent.empty() && indent > parent_indent;
    profiles[section.empty() ? "default" : section][nested ? parent + "." + name : name] = value;
    if (nested) continue;
    parent = value.empty() && !section.empty() ? name : "";
    parent_indent = indent;
  }
  return profiles;
}

Result<Credentials> parse_credentials(std::string_view text, const std::string& origin, const std::string& profile) {
  const Result<Profiles> profiles = parse_profiles(text, origin);
  if (!profiles) return profiles.error();
  if (profiles->empty()) return Credentials{{}, origin};
  const auto chosen = profiles->size() == 1 ? profiles->begin() : profiles->find(profile);
  if (chosen == profiles->end())
    return Failure(Errc::bad_configuration, origin + " has several profiles, and none is [" + profile +
                                                "]; keep one, or select one with AWS_PROFILE");
  return Credentials{chosen->second, origin};
}

}  // namespace dwcp::agent::buckets
