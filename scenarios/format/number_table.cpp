#include "scenarios/format/number_table.hpp"

#include <algorithm>
#include <charconv>

#include "scenarios/format/calendar_times.hpp"
#include "scenarios/format/column_units.hpp"

namespace dwcp::scenarios {
namespace {

constexpr std::string_view between_words = " \t\r";
constexpr std::string_view between_any = " \t\r;,";

using Cells = std::vector<std::string>;

std::string stripped(std::string_view text) {
  while (!text.empty() && between_words.find(text.front()) != std::string_view::npos) text.remove_prefix(1);
  while (!text.empty() && between_words.find(text.back()) != std::string_view::npos) text.remove_suffix(1);
  if (text.size() >= 2 && text.front() == '"' && text.back() == '"') return stripped(text.substr(1, text.size() - 2));
  return std::string(text);
}

// Apart by blanks. A date and the time after it are one cell, and so is what says the half of the day.
Cells cells_by_blanks(std::string_view line) {
  Cells cells;
  bool date_before = false;
  for (std::string& word : words_of(line, between_words)) {
    word = stripped(word);
    const bool half = (word == "AM" || word == "PM" || word == "am" || word == "pm") && !cells.empty();
    const auto time = word.find(':') != std::string::npos && date_before ? parse_calendar_time(word) : std::nullopt;
    const bool joins = half || (time && time->has_clock && !time->has_date);
    if (joins)
      cells.back() += ' ' + word;
    else
      cells.push_back(std::move(word));
    const auto date = joins || cells.back().find_first_of("-/.") == std::string::npos
                          ? std::nullopt
                          : parse_calendar_time(cells.back());
    date_before = date && !date->has_clock;
  }
  return cells;
}

// By a separator, which stands for itself within quotes. Tabs at the ends of a line are blanks like others.
Cells cells_by(char separator, std::string_view line) {
  if (separator == '\t') {
    line.remove_prefix(std::min(line.find_first_not_of(between_words), line.size()));
    line = line.substr(0, line.find_last_not_of(between_words) + 1);
  }
  Cells cells;
  std::size_t begin = 0;
  bool quoted = false;
  for (std::size_t at = 0; at <= line.size(); ++at) {
    if (at < line.size() && line[at] == '"') quoted = !quoted;
    if (at < line.size() && (quoted || line[at] != separator)) continue;
    cells.push_back(stripped(line.substr(begin, at - begin)));
    begin = at + 1;
  }
  while (!cells.empty() && cells.back().empty()) cells.pop_back();  // a separator at the end of a line
  return cells;
}

bool begins_data(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of("\" \t"), line.size()));
  if (line.size() > 1 && (line.front() == '.' || line.front() == ',')) line.remove_prefix(1);  // ".5", and no ",name"
  return !line.empty() && std::string_view("0123456789+-").find(line.front()) != std::string_view::npos;
}

// "2024-01-31 12:00:01,5.3"
bool is_time_and_numbers(const Cells& cells) {
  const auto is_time = [](const std::string& cell) { return parse_calendar_time(cell).has_value(); };
  const auto is_number = [](const std::string& cell) { return NumberReader().read(cell).has_value(); };
  return cells.size() > 1 && std::ranges::any_of(cells, is_time) &&
         std::ranges::all_of(cells, [&](const std::string& cell) { return is_number(cell) || is_time(cell); });
}

// What stands between the columns: ';' or ',', or ' ' for blanks. Commas within words that blanks part are decimal
// ones.
char separator_of(std::string_view line) {
  if (line.find(';') != std::string_view::npos) return ';';
  if (line.find(',') == std::string_view::npos) return ' ';
  const Cells words = words_of(line, between_words);
  const bool parts =
      words.size() < 2 || is_time_and_numbers(cells_by(',', line)) || line.find('"') != std::string_view::npos ||
      std::ranges::any_of(words, [](const std::string& word) { return word.starts_with(',') || word.ends_with(','); });
  return parts ? ',' : ' ';
}

bool has_number(const Cells& cells) {
  return std::ranges::any_of(cells, [](const std::string& cell) { return NumberReader().read(cell).has_value(); });
}

// Of a row that begins with a word: what parts it as it parts the header above it; 0: nothing does.
char separator_below(std::string_view header, std::string_view line) {
  constexpr std::size_t least = 3;  // cells
  for (const char separator : {';', ',', '\t'}) {
    const Cells names = cells_by(separator, header), cells = cells_by(separator, line);
    const bool fits = separator == '\t' ? cells.size() == names.size() : cells.size() <= names.size();
    if (fits && names.size() >= least && cells.size() >= least && !has_number(names) && has_number(cells))
      return separator;
  }
  return 0;
}

// The line's names, when it has one for each column.
Cells header_of(const std::string& line, char separator, std::size_t columns) {
  Cells names = separator == ' ' ? words_of(line, between_words) : cells_by(separator, line);
  if (separator != ' ' && names.size() > columns) return names;  // the last cells of the first row are empty
  if (names.size() != columns) {                                 // apart by tabs, with blanks within
    names = cells_by('\t', line);
    std::erase(names, "");
  }
  if (names.size() != columns) names = words_of(line, between_any);
  if (names.size() != columns) names.clear();
  return names;
}

Failure wrong_line(std::size_t line, const std::string& what) {
  return {Errc::bad_value, "line " + std::to_string(line) + ": " + what};
}

}  // namespace

std::optional<double> NumberReader::read(std::string cell) {
  if (const std::size_t comma = cell.find(','); comma != std::string::npos) {
    if (cell.find(',', comma + 1) != std::string::npos || cell.find('.') != std::string::npos) return std::nullopt;
    const bool proven = cell.size() - comma - 1 != 3 || comma == 0 || (comma == 1 && cell.front() == '0');
    if (proven)
      proven_ = true;
    else if (doubtful_.empty())
      doubtful_ = cell;
    cell[comma] = '.';
  }
  if (cell.starts_with('+')) cell.erase(0, 1);
  double value = 0;
  const char* const end = cell.data() + cell.size();
  const auto [rest, error] = std::from_chars(cell.data(), end, value);
  if (error != std::errc{} || rest != end) return std::nullopt;
  return value;
}

std::optional<std::string_view> NumberTable::take_line() {
  if (rest_.empty()) return std::nullopt;
  const std::string_view whole = rest_.substr(0, rest_.find('\n'));
  rest_.remove_prefix(std::min(whole.size() + 1, rest_.size()));
  ++number_;
  const std::string_view line = whole.substr(0, whole.find('#'));
  remark_ = line.size() < whole.size() ? whole.substr(line.size() + 1) : "";
  return line;
}

std::vector<std::string> NumberTable::cells_of_line(std::string_view line) const {
  return separator_ == ' ' ? cells_by_blanks(line) : cells_by(separator_, line);
}

Result<NumberTable> NumberTable::of(std::string_view text, std::string_view expected) {
  NumberTable table;
  table.rest_ = text;
  table.expected_ = expected;
  std::string title, remark;  // the last of each before the data
  std::size_t title_at = 0;
  while (const auto line = table.take_line()) {
    if (line->find_first_not_of(between_any) == std::string_view::npos) {
      if (!table.remark_.empty()) remark = table.remark_;
      continue;
    }
    // Blanks within cells, and cells that are empty, need the separator of the header.
    const char below = title.empty() ? '\0' : separator_below(title, *line);
    if (!begins_data(*line) && below == 0) {
      title = *line;
      title_at = table.number_;
      continue;
    }
    table.separator_ = below != 0 ? below : separator_of(*line);
    table.first_ = {table.number_, table.cells_of_line(*line)};
    break;
  }
  if (table.first_.line == 0) {
    if (title.empty()) return table;
    return wrong_line(title_at, std::string(expected));
  }
  const std::size_t columns = table.first_.cells.size();
  if (!title.empty()) {
    table.header_ = header_of(title, table.separator_, columns);
    const bool named = std::ranges::none_of(table.header_, [](const std::string& name) { return begins_data(name); });
    if (table.header_.empty() || !named)
      return wrong_line(title_at, std::string(expected) + "; as a header it lacks a name for each of " +
                                      std::to_string(columns) + " columns");
  } else if (Cells names = header_of(remark, table.separator_, columns);
             names.size() == columns &&
             std::ranges::all_of(names, [](const std::string& name) { return meaning_of(name).scale > 0; })) {
    table.header_ = std::move(names);
  }
  return table;
}

Result<NumberTable::Row> NumberTable::next() {
  if (!std::exchange(began_, true)) return first_;
  while (const auto line = take_line()) {
    if (line->find_first_not_of(between_any) == std::string_view::npos) continue;
    Row row{number_, cells_of_line(*line)};
    const std::size_t columns = header_.empty() ? first_.cells.size() : header_.size();
    // Where blanks part them, nobody can tell which cell is missing.
    const bool by_marks = separator_ == ',' || separator_ == ';';
    const bool fits = by_marks && !header_.empty() ? row.cells.size() <= columns : row.cells.size() == columns;
    if (!fits)
      return wrong_line(number_, std::string(expected_) + "; it has " + std::to_string(row.cells.size()) +
                                     ", but earlier lines have " + std::to_string(columns));
    return row;
  }
  return Row{};
}

}  // namespace dwcp::scenarios
