// The stored format. A segment is what one agent observed during one uninterrupted period. Pure.
//
// A line is a CRC-32C in hexadecimal, a space, and the JSON array [milliseconds, kind, subject, state, details].
// The first line has the kind "segment", the host as its subject, and the format version as its state.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace dwcp::history {

using Millis = std::chrono::milliseconds;
using Time = std::chrono::sys_time<Millis>;
using Details = std::map<std::string, std::string>;

constexpr std::string_view segment_format = "1";
constexpr Time end_of_time = std::chrono::sys_days(std::chrono::year(2200) / 1 / 1);
constexpr Millis sample_interval = std::chrono::seconds(1);
constexpr Millis sync_interval = std::chrono::seconds(5);  // to the disk, and to other hosts
constexpr Millis segment_duration = std::chrono::days(7);
constexpr Millis access_interval = std::chrono::hours(1);  // a user is recorded at most this often

// An event, or a state that holds until the next entry of its kind and subject. An empty state ends it.
struct Entry {
  Time time{};
  std::string kind, subject = {}, state = {};
  Details details = {};
};

struct SegmentInfo {
  std::string id, host;
  Time start{}, until{};
  std::size_t size = 0;  // of its text, which only grows
};

struct Segment {
  SegmentInfo info;
  std::string text;
};

bool is_segment_id(std::string_view id);
std::string checksummed_line(std::string_view json);
std::string to_line(const Entry& entry);
// The lines before the first damaged one, with their line breaks.
std::vector<std::string_view> intact_lines(std::string_view text);
// Precondition: the line is intact.
std::optional<Entry> parse_line(std::string_view line);

}  // namespace dwcp::history
