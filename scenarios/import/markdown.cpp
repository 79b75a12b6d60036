// Tables whose cells are separated by bars, and whose header is above a rule.
#include "scenarios/import/cells.hpp"
#include "scenarios/import/sheet.hpp"

namespace dwcp::importer {
namespace {

constexpr std::size_t drawn_line_max = 1 << 20;

// Box-drawing characters, U+2500 to U+257F, become bars and dashes.
std::string with_ascii_lines(std::string_view line) {
  std::string plain;
  while (!line.empty()) {
    const bool drawn = line.size() >= 3 && (line.starts_with("\xe2\x94") || line.starts_with("\xe2\x95"));
    plain += !drawn ? line.front() : is_one_of(line.substr(0, 3), {"│", "┃", "║"}) ? '|' : '-';
    line.remove_prefix(drawn ? 3 : 1);
  }
  return trimmed(plain);
}

bool is_rule(const std::string& line) {
  return line.find_first_not_of("|+-=: ") == std::string::npos &&
         (line.contains("---") || line.contains(":-") || line.contains("-|-") || line.contains("-:"));
}

std::string without_markup(std::string cell) {
  cell = trimmed(cell);
  for (const std::string_view mark : {"**", "`"})
    if (cell.size() > 2 * mark.size() && cell.starts_with(mark) && cell.ends_with(mark))
      cell = cell.substr(mark.size(), cell.size() - 2 * mark.size());
  return cell;
}

std::vector<std::string> cells_between_bars(const std::string& line) {
  std::vector<std::string> cells(1);
  for (std::size_t i = line.starts_with('|') ? 1 : 0; i < line.size(); ++i) {
    if (line[i] == '\\' && (line[i + 1] == '|' || line[i + 1] == '_'))
      cells.back() += line[++i];
    else if (line[i] != '|')
      cells.back() += line[i];
    else if (i + 1 < line.size())
      cells.emplace_back();
  }
  for (std::string& cell : cells) cell = without_markup(cell);
  return cells;
}

}  // namespace

std::vector<Sheet> parse_drawn_tables(const std::string& file, const std::string& text) {
  std::vector<Sheet> tables;
  Sheet table{file, '|'};
  bool has_rule = false;
  std::size_t number = 0, cells = 0;
  // One step past the text ends its last table.
  for (std::size_t at = 0; at <= text.size() + 1;) {
    const std::size_t end = std::max(at, std::min(text.find('\n', at), text.size()));
    if (end - at > drawn_line_max) return {};
    const std::string line = at < end ? with_ascii_lines(std::string_view(text).substr(at, end - at)) : "";
    at = end + 1;
    ++number;
    if (is_rule(line)) {
      has_rule = has_rule || table.rows.size() == 1;
    } else if (!line.contains('|')) {
      if (has_rule) tables.push_back(std::move(table));
      table = Sheet{file, '|'};
      has_rule = false;
    } else if (SheetRow row{number, cells_between_bars(line)};
               row.filled() > 0 && (has_rule || table.rows.size() < 2)) {
      cells += row.cells.size();
      if (cells > sheet_cells_max)
        reject(file, "more than " + std::to_string(sheet_cells_max) + " cells; import a part");
      table.rows.push_back(std::move(row));
    }
  }
  return tables;
}

}  // namespace dwcp::importer
