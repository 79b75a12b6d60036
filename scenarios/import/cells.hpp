// Numbers and units in cells and column headers.
#pragma once

#include <algorithm>
#include <initializer_list>

#include "scenarios/import/fleet.hpp"

namespace dwcp::importer {

std::string trimmed(std::string_view text);
std::string lower_case(std::string text);
inline bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}
// Empty, or a placeholder such as "n/a".
bool is_blank(const std::string& cell);

enum class Dimension { count, size, rate, time };

// To bytes, bit/s or nanoseconds. In inventories MB and GB are binary.
std::optional<double> unit_factor(Dimension dimension, const std::string& unit);

// "Memory Size (GB)" is {"memorysize", "GB"}.
struct Heading {
  std::string name, unit;
};
Heading parse_heading(const std::string& text);

// The numbers of one file, in which "1,024" and "1.024" can each mean two things.
class CellReader {
 public:
  // `decimal` as in Options.
  CellReader(const std::string& decimal, char separator);
  // Call with all numeric cells first: one unambiguous number shows the file's decimal mark.
  void observe(const std::string& cell);
  // In the dimension's base unit; a count is from 1 to 1024. `unit` applies to a bare number; `unit_remedy` completes
  // the error if there is none. Throws BadRow, or Error(bad_value) if the remedy is an option.
  std::uint64_t read(const std::string& where, const std::string& cell, Dimension dimension,
                     const std::string& unit = "", const std::string& unit_remedy = "") const;

 private:
  std::set<char> marks_;
  bool fixed_ = false;
  char separator_;
};

}  // namespace dwcp::importer
