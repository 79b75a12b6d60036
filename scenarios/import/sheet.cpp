#include "scenarios/import/sheet.hpp"

#include <algorithm>
#include <boost/locale/encoding_utf.hpp>
#include <utility>

#include "engine/base/plain_blanks.hpp"
#include "engine/base/plain_text.hpp"
#include "scenarios/import/cells.hpp"

namespace dwcp::importer {
namespace {

constexpr std::size_t row_bytes_max = 1 << 20;

// Moves the quoted text at the start of `text` into `cell`. False if the quote is not closed.
bool take_quoted(std::string_view& text, std::string& cell) {
  while (true) {
    const std::size_t end = text.find('"', 1);
    if (end == std::string_view::npos) return false;
    cell += text.substr(1, end - 1);
    text.remove_prefix(end + 1);
    if (!text.starts_with('"')) return true;
    cell += '"';
  }
}

}  // namespace

const std::string& SheetRow::operator[](std::size_t column) const {
  static const std::string empty;
  return column < cells.size() ? cells[column] : empty;
}

std::size_t SheetRow::filled() const { return cells.size() - static_cast<std::size_t>(std::ranges::count(cells, "")); }

std::size_t SheetRow::width() const {
  std::size_t count = cells.size();
  while (count > 0 && cells[count - 1].empty()) --count;
  return count;
}

std::string decode_text(std::string_view bytes) {
  using boost::locale::conv::utf_to_utf;
  const std::string text = plain_text(bytes);
  if (utf_to_utf<char>(text) == text) return with_plain_blanks(text);
  // Windows-1252 differs from Latin-1 in 0x80 to 0x9f.
  constexpr std::wstring_view high = L"€?‚ƒ„…†‡ˆ‰Š‹Œ?Ž??‘’“”•–—˜™š›œ?žŸ";
  static_assert(high.size() == 32);
  std::wstring wide;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    wide += byte >= 0x80 && byte < 0xa0 ? high[byte - 0x80u] : static_cast<wchar_t>(byte);
  }
  return with_plain_blanks(utf_to_utf<char>(wide));
}

std::string number_cell(std::string number) {
  if (number.ends_with(".0")) number.resize(number.size() - 2);
  if (number.size() > 4 && number.find_last_not_of("0123456789") == number.size() - 4 &&
      number[number.size() - 4] == '.')
    number += '0';
  return number;
}

Sheet parse_sheet(const std::string& file, std::string_view text, char separator, std::size_t rows_max) {
  Sheet sheet{file, separator};
  const std::string ends{separator, '\n'};
  std::size_t line = 1, cells = 0;
  SheetRow row{line, {}};
  const char* row_begin = text.data();
  while (!text.empty() && sheet.rows.size() < rows_max) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    std::string cell;
    if (text.starts_with("=\"")) text.remove_prefix(1);  // Excel's way to keep text as text
    if (text.starts_with('"') && !take_quoted(text, cell))
      sheet.defect = "the quotation mark in line " + std::to_string(line) + " is not closed";
    const std::size_t end = std::min(text.find_first_of(ends), text.size());
    if (cells > sheet_cells_max)
      sheet.defect = "more than " + std::to_string(sheet_cells_max) + " cells; remove unused columns";
    if (static_cast<std::size_t>(text.data() - row_begin) + end > row_bytes_max)
      sheet.defect = "line " + std::to_string(line) + " is longer than 1 MiB; expected one line per row";
    if (!sheet.defect.empty()) break;
    line += static_cast<std::size_t>(std::ranges::count(cell, '\n'));
    row.cells.push_back(trimmed(cell.append(text.substr(0, end))));
    const bool row_ends = end + 1 >= text.size() || text[end] == '\n';
    text.remove_prefix(std::min(end + 1, text.size()));
    if (!row_ends) continue;
    SheetRow done = std::exchange(row, SheetRow{++line, {}});
    row_begin = text.data();
    if (done.filled() == 0) continue;
    cells += done.cells.size();
    sheet.rows.push_back(std::move(done));
  }
  return sheet;
}

}  // namespace dwcp::importer
