#include "scenarios/import/cells.hpp"

#include <cctype>
#include <charconv>
#include <cmath>

#include "scenarios/format/column_units.hpp"

namespace dwcp::importer {
namespace {

constexpr double cell_value_max = 0x1p50, cpus_max = 1024;

struct SplitCell {
  std::string number, unit;
};

SplitCell split_cell(std::string cell) {
  constexpr std::size_t length_max = 64;
  if (cell.size() > length_max) return {};
  for (std::size_t at; (at = cell.find("’")) != std::string::npos;) cell.replace(at, 3, "'");
  if (cell.starts_with('+') || cell.starts_with('\'')) cell.erase(0, 1);
  const std::size_t end = std::min(cell.find_first_not_of("0123456789.,' eE+-"), cell.size());
  return {trimmed(cell.substr(0, end)), cell.substr(end)};
}

// Nothing unless the text is a number with this decimal mark, and with thousands in groups of three.
std::optional<double> parse_number(const std::string& text, char mark) {
  const std::size_t end = std::min(text.find_first_of(std::string{mark, 'e', 'E'}), text.size());
  const auto groups = scenarios::words_of(text.substr(0, end), ".,' ");
  std::string plain;
  for (const std::string& group : groups) {
    const bool fits = plain.empty() ? group.size() <= 3 && group.front() != '0' : group.size() == 3;
    if (groups.size() > 1 && !fits) return std::nullopt;
    plain += group;
  }
  if (end > 0 && plain.size() + groups.size() != end + 1) return std::nullopt;
  plain += text.substr(end);
  std::ranges::replace(plain, mark, '.');
  double value = 0;
  const auto [rest, error] = std::from_chars(plain.data(), plain.data() + plain.size(), value);
  return error == std::errc() && rest == plain.data() + plain.size() ? std::optional(value) : std::nullopt;
}

bool is_unit(const std::string& word) {
  return word.size() > 1 && (unit_factor(Dimension::size, word) || unit_factor(Dimension::rate, word) ||
                             unit_factor(Dimension::time, word));
}

const char* example_of(Dimension dimension) {
  if (dimension == Dimension::size) return "a size such as 4 GiB";
  if (dimension == Dimension::rate) return "a rate such as 10 Gbit/s";
  return dimension == Dimension::time ? "a time such as 12 ms" : "a whole number from 1 to 1024";
}

}  // namespace

std::string trimmed(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return std::string(text.substr(0, text.find_last_not_of(blanks) + 1));
}

std::string lower_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

bool is_blank(const std::string& cell) {
  return is_one_of(lower_case(cell), {"", "-", "--", "–", "—", "?", "na", "n/a", "#n/a", "nan", "null", "none"});
}

std::optional<double> unit_factor(Dimension dimension, const std::string& unit) {
  if (unit.find_first_of("0123456789.") != std::string::npos) return std::nullopt;
  const std::string lower = lower_case(unit);
  if (dimension == Dimension::count && is_one_of(lower, {"", "cpu", "cpus", "vcpu", "vcpus", "cores"})) return 1;
  if (dimension == Dimension::size && !lower.empty()) {
    if (is_one_of(lower, {"b", "byte", "bytes"})) return 1;
    const std::size_t power = std::string_view("kmgt").find(lower.front());
    if (power != std::string_view::npos && is_one_of(lower.substr(1), {"", "b", "i", "ib"}))
      return std::pow(1024.0, static_cast<double>(power + 1));
  }
  if (dimension == Dimension::rate)
    if (const auto rate = parse_bit_rate("1" + (lower.ends_with("bps") && unit.ends_with("PS") ? lower : unit)))
      return static_cast<double>(rate->value);
  if (dimension == Dimension::time)
    if (const auto time = parse_duration("1" + lower)) return static_cast<double>(time->count());
  return std::nullopt;
}

Heading parse_heading(const std::string& text) {
  auto words = scenarios::words_of(text, " \t\n_-.:#*()[]");
  Heading heading;
  if (!words.empty() && (is_unit(words.back()) || words.back() == "s" || words.back() == "B")) {
    heading.unit = words.back();
    words.pop_back();
    if (!words.empty() && words.back() == "in") words.pop_back();
  }
  for (const std::string& word : words) heading.name += lower_case(word);
  for (const std::string unit : {"kib", "mib", "gib", "tib", "kb", "mb", "gb", "tb"}) {  // "MemoryGB"
    if (!heading.unit.empty() || !heading.name.ends_with(unit)) continue;
    heading.unit = unit;
    heading.name.resize(heading.name.size() - unit.size());
  }
  return heading;
}

CellReader::CellReader(const std::string& decimal, char separator) : fixed_(!decimal.empty()), separator_(separator) {
  if (fixed_) marks_ = {decimal == "comma" ? ',' : '.'};
}

void CellReader::observe(const std::string& cell) {
  const std::string number = split_cell(cell).number;
  const bool point = parse_number(number, '.').has_value(), comma = parse_number(number, ',').has_value();
  if (!fixed_ && point != comma) marks_.insert(point ? '.' : ',');
}

std::uint64_t CellReader::read(const std::string& where, const std::string& cell, Dimension dimension,
                               const std::string& unit, const std::string& unit_remedy) const {
  const SplitCell parts = split_cell(cell);
  const std::string shown = "'" + abridged({cell}) + "'";
  const std::string expected = std::string("expected ") + example_of(dimension) + ", got " + shown;
  const auto point = parse_number(parts.number, '.'), comma = parse_number(parts.number, ',');
  if (!point && !comma) throw BadRow(where, expected);
  const std::string& its_unit = parts.unit.empty() ? unit : parts.unit;
  const auto factor = unit_factor(dimension, its_unit);
  if (!factor && its_unit.empty()) reject(where, shown + " has no unit; " + unit_remedy);
  if (!factor) throw BadRow(where, expected + " with the unit '" + its_unit + "'");

  double value = point ? *point : *comma;
  if (point && comma && *point != *comma) {
    if (marks_.size() == 1)
      value = marks_.contains('.') ? *point : *comma;
    else if (dimension == Dimension::size && *factor <= 0x1p20)
      value = std::max(*point, *comma);  // inventories count whole MiB
    else if (separator_ == ';' || parts.number.contains(','))
      reject(where,
             shown + " may have a decimal mark or a thousands separator; pass --decimal point or --decimal comma");
  }
  value *= *factor;
  if (value > cell_value_max) throw BadRow(where, shown + " is too large; check its unit");
  if (value < 0 || (dimension == Dimension::count && (value < 1 || value > cpus_max || value != std::floor(value))))
    throw BadRow(where, expected);
  return static_cast<std::uint64_t>(std::llround(value));
}

}  // namespace dwcp::importer
