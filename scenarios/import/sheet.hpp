// Tables, from delimited text (RFC 4180) as spreadsheets save it, and from other formats.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace dwcp::importer {

struct SheetRow {
  std::size_t line = 0;
  std::vector<std::string> cells;  // trimmed

  // Empty beyond the last cell.
  const std::string& operator[](std::size_t column) const;
  std::size_t filled() const;  // the number of cells that are not empty
  std::size_t width() const;   // without empty cells at the end
};

struct Sheet {
  std::string file;
  char separator = ',';
  std::vector<SheetRow> rows = {};  // without empty ones
  std::string defect = {};          // why parsing stopped early
  const char* row_name = "line";

  std::string where(const SheetRow& row) const { return file + ", " + row_name + " " + std::to_string(row.line); }
};

// Empty rows count for neither.
constexpr std::size_t table_rows_max = 100'000, sheet_cells_max = 10'000'000;

// UTF-8 with "\n" line ends, from UTF-8, UTF-16 or Windows-1252.
std::string decode_text(std::string_view bytes);

// The first `rows_max` rows. The separator ' ' stands for any run of blanks.
Sheet parse_sheet(const std::string& file, std::string_view text, char separator, std::size_t rows_max);

// A stored number as the text of a cell, which cannot be mistaken for grouped digits.
std::string number_cell(std::string number);

// These throw Error(bad_value).
// The sheets of an .xlsx file. `select` removes the names of those that are not to be read.
std::vector<Sheet> parse_workbook(const std::string& file, std::string_view bytes,
                                  const std::function<void(std::vector<std::string>&)>& select);
// Lists of objects, at the top or as members of an object. Nested keys are joined with points.
std::vector<Sheet> parse_json_tables(const std::string& file, const std::string& text);
// Markdown tables, and those that command-line tools draw. None if the text has no such table.
std::vector<Sheet> parse_drawn_tables(const std::string& file, const std::string& text);

}  // namespace dwcp::importer
