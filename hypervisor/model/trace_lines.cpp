#include "hypervisor/model/trace_lines.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace dwcp::model {
namespace {

constexpr std::string_view line_blanks = " \t\r", trace_digits = "0123456789";
constexpr std::string_view between_cells = " \t\r,;\"";
// Lists of pages may stand in one cell, as in "[17, 18]".
constexpr std::string_view between_pages = " \t\r;\"[],",
                           but_commas = between_pages.substr(0, between_pages.size() - 1);

// Seconds of each unit that a column of times may name.
constexpr std::array<std::pair<std::string_view, double>, 17> time_units{{{"ns", 1e-9},
                                                                          {"nanoseconds", 1e-9},
                                                                          {"us", 1e-6},
                                                                          {"usec", 1e-6},
                                                                          {"microseconds", 1e-6},
                                                                          {"ms", 1e-3},
                                                                          {"msec", 1e-3},
                                                                          {"millis", 1e-3},
                                                                          {"milliseconds", 1e-3},
                                                                          {"s", 1},
                                                                          {"sec", 1},
                                                                          {"secs", 1},
                                                                          {"second", 1},
                                                                          {"seconds", 1},
                                                                          {"min", 60},
                                                                          {"minutes", 60},
                                                                          {"h", 3600}}};
constexpr std::array<std::string_view, 8> page_names{"page", "pages", "pfn", "pfns", "gfn", "gfns", "frame", "frames"};

std::string_view take_word(std::string_view& text, std::string_view between) {
  text.remove_prefix(std::min(text.find_first_not_of(between), text.size()));
  const std::string_view word = text.substr(0, text.find_first_of(between));
  text.remove_prefix(word.size());
  return word;
}

std::string lower_case(std::string_view text) {
  std::string small(text);
  for (char& c : small)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + 32);
  return small;
}

bool begins_numbers(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of("\" \t"), line.size()));
  return !line.empty() && (trace_digits.find(line.front()) != std::string_view::npos ||
                           std::string_view("+-.,").find(line.front()) != std::string_view::npos);
}

// What the names of columns say before the first one of pages.
struct ColumnNames {
  std::optional<double> unit;
  bool pages = false, pages_first = false;
};
ColumnNames names_in(std::string_view header) {
  ColumnNames names;
  for (bool first = true;; first = false) {
    const std::string word = lower_case(take_word(header, " \t,;:\"_()[]{}./-"));
    if (word.empty()) return names;
    if (std::ranges::find(page_names, word) != page_names.end()) {
      names.pages = true;
      names.pages_first = first;
      return names;
    }
    const auto* const unit = std::ranges::find(time_units, word, &std::pair<std::string_view, double>::first);
    if (unit != time_units.end() && !names.unit) names.unit = unit->second;
  }
}

// Whether commas are decimal ones: they are where blanks or semicolons part the columns.
bool has_decimal_commas(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(line_blanks), line.size()));
  line = line.substr(0, line.find_last_not_of(line_blanks) + 1);
  if (line.find(';') != std::string_view::npos || line.find('\t') != std::string_view::npos) return true;
  if (line.find('"') != std::string_view::npos) return false;
  const std::string_view first = take_word(line, line_blanks);
  const std::size_t comma = first.find(',');
  const bool more = line.find_first_not_of(line_blanks) != std::string_view::npos;
  return more && comma != std::string_view::npos && comma + 1 < first.size() &&
         first.find('.') == std::string_view::npos;
}

}  // namespace

Failure wrong_trace_line(std::size_t line, const std::string& what) {
  return {Errc::bad_value, "line " + std::to_string(line) + ": " + what};
}

Result<std::optional<TraceLines::Line>> TraceLines::next() {
  while (!rest_.empty()) {
    ++number_;
    const std::string_view whole = rest_.substr(0, rest_.find('\n'));
    rest_.remove_prefix(std::min(whole.size() + 1, rest_.size()));
    std::string_view line = whole.substr(0, whole.find('#'));
    if (line.find_first_not_of(between_cells) == std::string_view::npos) {
      if (line.size() < whole.size() && !begun_) remark_ = whole.substr(line.size() + 1);
      continue;
    }
    if (!begun_ && !begins_numbers(line)) {
      title_ = line;
      title_at_ = number_;
      continue;
    }
    if (!begun_)
      if (auto begun = begin(line); !begun) return begun.error();
    // The time may stand in quotes, which keep its decimal comma.
    line.remove_prefix(std::min(line.find_first_not_of(line_blanks), line.size()));
    line = line.substr(0, line.find_last_not_of(line_blanks) + 1);
    const bool quoted = line.starts_with('"');
    std::string cell(take_word(line, quoted ? "\"" : decimal_commas_ ? " \t\r;" : " \t\r;,"));
    if (const std::size_t comma = cell.find(','); comma != std::string::npos) cell[comma] = '.';
    if (cell.starts_with('+')) cell.erase(0, 1);
    Line next{number_, 0, line, !decimal_commas_};
    const char* const end = cell.data() + cell.size();
    if (const auto [rest, error] = std::from_chars(cell.data(), end, next.time); error != std::errc{} || rest != end)
      return wrong_trace_line(number_, "'" + cell + "' is not a time; expected a number followed by pages");
    return next;
  }
  if (!begun_ && !title_.empty()) return wrong_trace_line(title_at_, "expected a time followed by pages");
  return std::optional<Line>();
}

// What stands before the numbers says what they are.
Result<void> TraceLines::begin(std::string_view first_line) {
  begun_ = true;
  decimal_commas_ = has_decimal_commas(first_line);
  if (title_.empty()) {
    if (const ColumnNames names = names_in(remark_); names.unit && names.pages) unit_ = names.unit;
    return {};
  }
  std::string_view cells = title_;
  for (std::string_view cell = take_word(cells, between_cells); !cell.empty(); cell = take_word(cells, between_cells))
    if (read_page_range(cell))
      return wrong_trace_line(title_at_, "expected a time followed by pages, or the names of these columns");
  const ColumnNames names = names_in(title_);
  if (names.pages_first) return wrong_trace_line(title_at_, "times must be in the first column, before the pages");
  unit_ = names.unit;
  // "time,pages" above "1,17 18": the comma is between columns.
  if (names.pages && title_.find(',') != std::string_view::npos && first_line.find(';') == std::string_view::npos)
    decimal_commas_ = false;
  return {};
}

std::string_view take_page_word(TraceLines::Line& line) {
  return take_word(line.pages, line.commas_part ? between_pages : but_commas);
}

std::optional<PageRange> read_page_range(std::string_view word) {
  const auto take = [&](std::uint64_t& value) {
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
    if (error != std::errc{}) return false;
    word.remove_prefix(static_cast<std::size_t>(end - word.data()));
    return true;
  };
  PageRange range;
  if (!take(range.first)) return std::nullopt;
  if (word.starts_with('+')) {
    word.remove_prefix(1);
    if (!take(range.more)) return std::nullopt;
  } else if (word.starts_with('.') || word.starts_with(',')) {
    word.remove_prefix(std::min(word.find_first_not_of('0', 1), word.size()));
  }
  return word.empty() ? std::optional(range) : std::nullopt;
}

}  // namespace dwcp::model
