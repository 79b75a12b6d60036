// Detects the format of a source.
#include "scenarios/import/cells.hpp"
#include "scenarios/import/import.hpp"
#include "scenarios/import/readers.hpp"

namespace dwcp::importer {
namespace {

constexpr std::size_t header_rows_max = 30, table_rows_max = 100'000;

Sheet whole_sheet(const Sheet& start, const std::string& text) {
  Sheet sheet = parse_sheet(start.file, text, start.separator, table_rows_max + 1);
  if (!sheet.defect.empty()) reject(sheet.file, sheet.defect);
  if (sheet.rows.size() > table_rows_max)
    reject(sheet.file, "more than " + std::to_string(table_rows_max) + " rows; import a part of it");
  return sheet;
}

// The separator and the header are the first for which a reader recognises the columns. Returns an inventory's.
Columns read_table(const std::string& file, const std::string& text, const Options& options, Fleet& fleet) {
  SheetRow likeliest;
  std::pair<std::size_t, std::size_t> best_score;
  for (const char separator : {',', ';', '\t', '|', ' '}) {
    const Sheet start = parse_sheet(file, text, separator, 2 * header_rows_max);
    for (std::size_t i = 0; i < std::min(start.rows.size(), header_rows_max); ++i) {
      const SheetRow& row = start.rows[i];
      // Blanks also occur within an inventory's cells.
      Columns columns = separator == ' ' ? Columns{} : find_columns(row, options);
      if (missing_fields(columns).empty()) {
        read_inventory(whole_sheet(start, text), i, columns, options, fleet);
        return columns;
      }
      if (is_latency_header(start, i)) {
        read_latencies(whole_sheet(start, text), i, options, fleet);
        return {};
      }
      if (const std::pair score(columns.size(), row.filled()); separator != ' ' && score > best_score) {
        best_score = score;
        likeliest = row;
      }
    }
  }
  const auto missing = missing_fields(find_columns(likeliest, options));
  reject(file, "no column was found for " + abridged(missing) + " among: " + abridged(likeliest.cells, 20) +
                   "; pass --column " + missing.front() +
                   "=HEADER. A latency matrix needs the same names in its first row and column");
}

}  // namespace

Fleet read_sources(const std::vector<Source>& sources, const Options& options) {
  Fleet fleet;
  std::set<std::string> unused(options.columns.begin(), options.columns.end());
  for (const Source& source : sources) {
    const std::string name = lower_case(source.name.substr(source.name.rfind('/') + 1));
    if (name.starts_with("rvtools_tab") && !name.starts_with("rvtools_tabvinfo") &&
        !name.starts_with("rvtools_tabvhost")) {
      fleet.note("skipped RVTools sheets other than vInfo and vHost");
      continue;
    }
    if (source.bytes.starts_with("PK\x03\x04") || source.bytes.starts_with("\xd0\xcf\x11\xe0"))
      reject(source.name, "this is a workbook or an archive; save each sheet as CSV (from RVTools: vInfo and vHost)");
    const std::string text = decode_text(source.bytes);
    const std::size_t first = text.find_first_not_of(" \t\r\n");
    if (first == std::string::npos) reject(source.name, "the file is empty");
    if (text.find('\0') != std::string::npos)
      reject(source.name, "this is a binary file; expected CSV, libvirt XML or GraphML");
    fleet.sources.push_back(source.name);
    if (text[first] == '<')
      read_xml(source, text, options, fleet);
    else
      for (const auto& [field, column] : read_table(source.name, text, options, fleet)) unused.erase(column.mapping);
  }
  if (fleet.sources.empty())
    throw Error(Errc::bad_value, "there is nothing to import; of an RVTools export, pass vInfo and vHost");
  for (const std::string& mapping : unused)
    if (!mapping.ends_with('=')) reject("--column " + mapping, "no inventory has this column; check its spelling");
  return fleet;
}

}  // namespace dwcp::importer
