#include "config/environment.hpp"

#include <unistd.h>

#include <algorithm>
#include <cctype>

namespace dwcp::config {
namespace {

std::string upper(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

// Sets one value as if the file said so; its place is the variable.
Result<void> set(Document& document, const std::vector<std::string>& path, const std::string& variable,
                 const std::string& yaml) {
  const Position where{variable + " (environment)", 0, 0};
  auto value = parse_document("value: " + yaml, where.file);
  if (!value) return Failure(Errc::bad_configuration, where.file + ": '" + yaml + "' is not a YAML value");
  Json* target = &document.root;
  std::string pointer;
  for (const std::string& step : path) {
    if (!target->is_object()) *target = Json::object();
    pointer += "/" + escape_step(step);
    target = &(*target)[step];
    document.keys[pointer] = document.values[pointer] = where;
  }
  *target = value->root["value"];
  return {};
}

}  // namespace

Environment process_environment() {
  Environment environment;
  for (char** entry = environ; entry && *entry; ++entry) {
    const std::string_view text(*entry);
    const std::size_t equals = text.find('=');
    if (equals != std::string_view::npos) environment.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return environment;
}

Result<void> apply_environment(Document& document, const Shape& root, const std::string& prefix,
                               const Environment& environment) {
  std::map<std::string, std::vector<std::string>> variables;
  std::vector<std::string> sections;
  for (const FieldShape& field : root.fields) {
    const std::string name = prefix + upper(field.key);
    if (field.shape->kind != Shape::Kind::object) {
      variables[name] = {field.key};
      continue;
    }
    sections.push_back(name + "_");
    for (const FieldShape& inner : field.shape->fields)
      variables[name + "_" + upper(inner.key)] = {field.key, inner.key};
  }
  for (const auto& [name, value] : environment) {
    if (const auto known = variables.find(name); known != variables.end()) {
      if (auto done = set(document, known->second, name, value); !done) return done.error();
      continue;
    }
    // Other programs may have variables of that prefix; one of a section of ours is a slip.
    if (std::ranges::none_of(sections, [&key = name](const auto& section) { return key.starts_with(section); }))
      continue;
    std::vector<std::string> names;
    for (const auto& [variable, path] : variables) names.push_back(variable);
    const std::string guess = nearest(name, names);
    return Failure(Errc::bad_configuration, "environment variable " + name + " matches no key" +
                                                (guess.empty() ? "" : "; did you mean " + guess + "?"));
  }
  return {};
}

}  // namespace dwcp::config
