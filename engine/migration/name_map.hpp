// Rules for hosts that name a guest's resources differently: KIND:FROM=TO. Pure.
#pragma once

#include <string>
#include <vector>
#include "engine/base/error.hpp"

namespace dwcp::migration {

class NameMap {
 public:
  static constexpr std::size_t rules_max = 256;

  // Throws Error(bad_value).
  explicit NameMap(const std::vector<std::string>& rules) {
    if (rules.size() > rules_max)
      throw Error(Errc::bad_value,
                  std::to_string(rules.size()) + " mappings; expected at most " + std::to_string(rules_max));
    for (const std::string& text : rules) rules_.push_back(parse(text));
  }

  // The first matching rule applies. A path rule matches everything below its directory, so file names never change.
  std::string apply(std::string_view kind, const std::string& name) const {
    for (const Rule& rule : rules_)
      if (rule.kind == kind && (kind == "path" ? name.starts_with(rule.from) : name == rule.from))
        return rule.to + name.substr(rule.from.size());
    return name;
  }

 private:
  struct Rule {
    std::string kind, from, to;
  };

  static Rule parse(const std::string& text) {
    const auto invalid = [&](const std::string& expected) {
      return Error(Errc::bad_value, "invalid mapping '" + text + "'; expected " + expected);
    };
    const std::size_t colon = text.find(':'), equals = text.find('=', colon);
    if (equals == std::string::npos || equals == colon + 1 || equals + 1 == text.size() ||
        text.find(',') != std::string::npos)
      throw invalid("one KIND:FROM=TO without commas, such as bridge:br0=br1");
    Rule rule{text.substr(0, colon), text.substr(colon + 1, equals - colon - 1), text.substr(equals + 1)};
    if (rule.kind == "bridge" || rule.kind == "network" || rule.kind == "pool") return rule;
    if (rule.kind != "path") throw invalid("the kind bridge, network, pool or path");
    for (std::string* directory : {&rule.from, &rule.to}) {
      if (!directory->starts_with('/')) throw invalid("two absolute directories");
      if (!directory->ends_with('/')) *directory += '/';
    }
    return rule;
  }

  std::vector<Rule> rules_;
};

}  // namespace dwcp::migration
