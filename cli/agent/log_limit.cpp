#include "cli/agent/log_limit.hpp"
#include <utility>

namespace dwcp::cli {
namespace {

constexpr std::size_t tracked_lines_max = 1024;

// Empty for a record that is not an error. Numbers and ports vary between repetitions, so they do not count.
std::string repetition_key(const platform::Record& record) {
  std::string key(record.name);
  bool is_error = false;
  for (const platform::Field& field : record.fields) {
    if (field.key == "job" || field.key == "epoch") return {};  // the outcome of one migration
    const auto* text = std::get_if<std::string>(&field.value);
    if (!text || text->empty()) continue;
    is_error = is_error || field.key == "reason" || field.key == "failure" || field.key == "why";
    key += ' ';
    for (const char c : *text)
      if (c < '0' || c > '9' || key.back() != ':') key += c;
  }
  return is_error ? key : "";
}

}  // namespace

std::optional<std::uint64_t> LogLimit::admit(const platform::Record& record) {
  const std::string key = repetition_key(record);
  if (key.empty()) return 0;
  if (counts_.size() >= tracked_lines_max) counts_.clear();
  Count& count = counts_.try_emplace(key, Count{record.time}).first->second;
  if (record.time - count.since < window) return ++count.seen <= burst ? std::optional<std::uint64_t>(0) : std::nullopt;
  const std::uint64_t seen = std::exchange(count, {record.time, 1}).seen;
  return seen > burst ? seen - burst : 0;
}

}  // namespace dwcp::cli
