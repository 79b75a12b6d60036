#include "engine/history/segment.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/base/checksum.hpp"
#include "engine/base/hex.hpp"

namespace dwcp::history {
namespace {

constexpr std::size_t checksum_width = 9;  // with the space

std::string checksum_prefix(std::string_view json) {
  return to_hex(FieldWriter().put(crc32c(as_bytes(json))).take()) + " ";
}

}  // namespace

bool is_segment_id(std::string_view id) {
  constexpr std::size_t size_max = 40;
  return !id.empty() && id.size() <= size_max && id.find_first_not_of("0123456789abcdef-") == std::string_view::npos;
}

std::string checksummed_line(std::string_view json) { return checksum_prefix(json) + std::string(json) + "\n"; }

std::string to_line(const Entry& entry) {
  const auto json = nlohmann::json::array(
      {entry.time.time_since_epoch().count(), entry.kind, entry.subject, entry.state, entry.details});
  return checksummed_line(json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

std::vector<std::string_view> intact_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  for (;;) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos || end < checksum_width ||
        !text.starts_with(checksum_prefix(text.substr(checksum_width, end - checksum_width))))
      return lines;
    lines.push_back(text.substr(0, end + 1));
    text.remove_prefix(end + 1);
  }
}

std::optional<Entry> parse_line(std::string_view line) {
  try {
    const auto json = nlohmann::json::parse(line.substr(checksum_width));
    if (!json.at(0).is_number_unsigned()) return {};
    const Time time{Millis(json[0].get<std::int64_t>())};
    if (time < Time() || time >= end_of_time) return {};
    Entry entry{time, json.at(1)};
    json.at(2).get_to(entry.subject);
    json.at(3).get_to(entry.state);
    json.at(4).get_to(entry.details);
    return entry;
  } catch (const nlohmann::json::exception&) {
    return {};
  }
}

}  // namespace dwcp::history
