// Delimited text (RFC 4180), as spreadsheets save it.
#pragma once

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

  std::string where(const SheetRow& row) const { return file + ", line " + std::to_string(row.line); }
};

// UTF-8 with "\n" line ends, from UTF-8, UTF-16 or Windows-1252.
std::string decode_text(std::string_view bytes);

// The first `rows_max` rows. The separator ' ' stands for any run of blanks.
Sheet parse_sheet(const std::string& file, std::string_view text, char separator, std::size_t rows_max);

}  // namespace dwcp::importer
