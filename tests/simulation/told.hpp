// Log records of simulated hosts, as text for snapshots. Figures are left out: they change with every path.
#pragma once

#include <regex>
#include <set>
#include <string>

#include "engine/platform/record.hpp"

inline std::string without_figures(const std::string& text) {
  static const std::regex figure("[0-9][0-9.]* (ns|us|ms|s|min|h|B|KiB|MiB|GiB|bit/s|kbit/s|Mbit/s|Gbit/s|%)");
  return std::regex_replace(text, figure, "* $1");
}

inline std::string in_words(const dwcp::platform::Record& record) {
  static const std::set<std::string_view> of_each_run{"session", "vm", "remote"};
  std::string line(record.name);
  for (const dwcp::platform::Field& field : record.fields) {
    if (of_each_run.contains(field.key)) continue;
    if (const auto* text = std::get_if<std::string>(&field.value))
      line += " " + std::string(field.key) + "='" + without_figures(*text) + "'";
    else if (const auto* flag = std::get_if<bool>(&field.value))
      line += " " + std::string(field.key) + "=" + (*flag ? "yes" : "no");
    else if (field.key == "epoch")
      line += " epoch=" + std::to_string(std::get<std::uint64_t>(field.value));
  }
  return line;
}
