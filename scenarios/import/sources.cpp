// Detects the format of each source, and the kind of each table in it.
#include "engine/base/printable.hpp"
#include "scenarios/import/cells.hpp"
#include "scenarios/import/import.hpp"
#include "scenarios/import/readers.hpp"

namespace dwcp::importer {
namespace {

constexpr std::size_t header_rows_max = 30;

// In the order of reading.
enum class TableKind { flavors, inventory, latencies, devices, rvtools_details };

// A source that has no table of a known kind.
class Unrecognised : public Error {
 public:
  Unrecognised(const std::string& file, const std::string& what) : Error(Errc::bad_value, file + ": " + what) {}
};

constexpr const char* other_rvtools_sheets =
    "skipped RVTools sheets other than vInfo, vHost, vNIC, vMemory and vDatastore";

struct Table {
  Sheet sheet;
  TableKind kind = TableKind::inventory;
  std::size_t header = 0;
  Columns columns = {};
};

bool is_rvtools_sheet(const std::string& name) {
  return is_one_of(lower_case(name), {"vinfo", "vhost", "tabvinfo", "tabvhost"});
}

bool is_rvtools_detail(const std::string& name) {
  return is_one_of(lower_case(name), {"vnic", "vmemory", "vdatastore", "tabvnic", "tabvmemory", "tabvdatastore"});
}

// Removes a first column that numbers the rows below `header`, as pandas and R write it.
bool remove_index(Sheet& sheet, std::size_t header) {
  if (header + 2 >= sheet.rows.size() ||
      !is_one_of(parse_heading(sheet.rows[header][0]).name, {"", "index", "unnamed0", "no", "nr", "id"}))
    return false;
  const std::string& first = sheet.rows[header + 1][0];
  for (std::size_t i = 0; i < 2; ++i)
    if (sheet.rows[header + 1 + i][0] != std::to_string(i + (first == "1"))) return false;
  for (std::size_t i = header; i < sheet.rows.size(); ++i) sheet.rows[i].cells.front().clear();
  return std::ranges::all_of(sheet.rows, [](const SheetRow& row) { return row.filled() > 0; });
}

class SourceReader {
 public:
  explicit SourceReader(const Options& options) : options_(options) {}

  void add(const Source& source) {
    fleet_.ledger.enter(source.name);
    const std::size_t sources = fleet_.sources.size(), tables = tables_.size();
    try {
      detect(source);
      fleet_.ledger.use(source.name);
    } catch (const Error& error) {
      const bool is_unrelated =
          source.may_be_unrelated || (source.was_found && dynamic_cast<const Unrecognised*>(&error));
      if (!is_unrelated || options_.strict) throw;
      fleet_.sources.resize(sources);
      tables_.erase(tables_.begin() + static_cast<std::ptrdiff_t>(tables), tables_.end());
      best_score_ = {};
      fleet_.skip(source.name, "skipped " + one_line(error.detail()));
      if (!first_skipped_) first_skipped_ = std::current_exception();
    }
  }

  Fleet finish() {
    if (fleet_.sources.empty() && first_skipped_) std::rethrow_exception(first_skipped_);
    if (fleet_.sources.empty())
      throw Error(Errc::bad_value, "there is nothing to import; of an RVTools export, pass vInfo and vHost");
    std::set<std::string> unused(options_.columns.begin(), options_.columns.end());
    std::ranges::stable_sort(tables_, {}, &Table::kind);
    for (const Table& table : tables_) {
      enter(table);
      read(table);
      for (const auto& [field, column] : table.columns) unused.erase(column.mapping);
    }
    for (const std::string& mapping : unused)
      if (!mapping.ends_with('=')) reject("--column " + mapping, "no inventory has this column; check its spelling");
    return std::move(fleet_);
  }

 private:
  void detect(const Source& source) {
    const std::string name = lower_case(source.name.substr(source.name.rfind('/') + 1));
    const std::string tab = name.starts_with("rvtools_tab") ? name.substr(11, name.find('.') - 11) : "";
    if (is_rvtools_detail(tab)) return add_detail(source);
    if (!tab.empty() && !tab.starts_with("vinfo") && !tab.starts_with("vhost"))
      return fleet_.skip(source.name, other_rvtools_sheets);
    fleet_.sources.push_back(source.name);
    if (source.bytes.starts_with("\xd0\xcf\x11\xe0"))
      reject(source.name, "this is an .xls or an encrypted workbook; save it as .xlsx without a password, or as CSV");
    if (source.bytes.starts_with("PK\x03\x04"))
      return add_sheets(
          source, parse_workbook(source.name, source.bytes, std::bind_front(&SourceReader::select, this, source.name)));
    const std::string text = decode_text(source.bytes);
    const std::size_t first = text.find_first_not_of(" \t\r\n");
    if (first == std::string::npos) throw Unrecognised(source.name, "the file is empty");
    if (text.contains('\0'))
      reject(source.name, "this is a binary file; expected .xlsx, CSV, JSON, Markdown, libvirt XML or GraphML");
    if (text[first] == '<') return read_xml(source, text, options_, fleet_);
    const std::size_t object = text[first] == '[' ? text.find_first_not_of("[ \t\r\n", first) : first;
    if (object == std::string::npos || text[object] == '{' || text[object] == ']')
      return add_sheets(source, parse_json_tables(source.name, text));
    if (std::vector<Sheet> drawn = parse_drawn_tables(source.name, text); !drawn.empty())
      return add_sheets(source, std::move(drawn));
    add_delimited(source, text);
  }

  void select(const std::string& file, std::vector<std::string>& sheets) {
    if (std::ranges::none_of(sheets, is_rvtools_sheet)) return;
    std::erase_if(sheets, [&](const std::string& name) {
      const bool is_read = is_rvtools_sheet(name) || is_rvtools_detail(name);
      if (!is_read) fleet_.skip(file + ", sheet '" + name + "'", other_rvtools_sheets);
      return !is_read;
    });
  }

  // The import works without such a file, so it is skipped unless it has the expected columns.
  void add_detail(const Source& source) {
    const std::string text = decode_text(source.bytes);
    for (const char separator : {',', ';', '\t'}) {
      const Sheet start = parse_sheet(source.name, text, separator, 1);
      if (start.rows.empty() || !rvtools_detail_of(start.rows.front())) continue;
      return keep({{}, TableKind::rvtools_details}, parse_sheet(source.name, text, separator, table_rows_max + 1));
    }
    fleet_.skip(source.name, "skipped RVTools sheets that lack the expected columns", source.name);
  }

  // Its reader must settle each of these.
  void enter(const Table& table) {
    for (const auto& [field, column] : table.columns) fleet_.ledger.enter(column_item(table.sheet, column));
    for (std::size_t i = 0; i < table.sheet.rows.size(); ++i) {
      const SheetRow& row = table.sheet.rows[i];
      const std::string item = table.sheet.where(row);
      if (i > table.header)
        fleet_.ledger.enter(item);
      else if (i < table.header && row.filled() > 2)
        fleet_.skip(item, "skipped lines of " + table.sheet.file + " above its header", std::to_string(row.line));
      else if (i < table.header)
        fleet_.ledger.skip(item, "it is a title above the header");
    }
  }

  // The header is the first row that a reader recognises.
  std::optional<Table> recognise(const Sheet& sheet) {
    const Sheet start{sheet.file,
                      sheet.separator,
                      {sheet.rows.begin(),
                       sheet.rows.begin() + std::min<std::ptrdiff_t>(std::ssize(sheet.rows), 2 * header_rows_max)}};
    for (std::size_t i = 0; i < std::min(start.rows.size(), header_rows_max); ++i) {
      const SheetRow& row = start.rows[i];
      // Blanks also occur within an inventory's cells.
      const bool may_list = sheet.separator != ' ';
      Columns columns = may_list ? find_columns(row, options_) : Columns{};
      if (may_list && rvtools_detail_of(row)) return Table{{}, TableKind::rvtools_details, i};
      if (missing_fields(columns).empty()) return Table{{}, TableKind::inventory, i, std::move(columns)};
      if (may_list && is_flavor_header(row)) return Table{{}, TableKind::flavors, i};
      if (may_list && is_device_header(row)) return Table{{}, TableKind::devices, i};
      if (Sheet plain = start; is_latency_header(start, i) || (remove_index(plain, i) && is_latency_header(plain, i)))
        return Table{{}, TableKind::latencies, i};
      if (const std::pair score(columns.size(), row.filled()); may_list && score > best_score_) {
        best_score_ = score;
        likeliest_ = row;
      }
    }
    return std::nullopt;
  }

  void keep(Table table, Sheet sheet) {
    if (!sheet.defect.empty()) reject(sheet.file, sheet.defect);
    if (sheet.rows.size() > table_rows_max)
      reject(sheet.file, "more than " + std::to_string(table_rows_max) + " rows; import a part of it");
    if (table.kind == TableKind::latencies && !is_latency_header(sheet, table.header)) {
      if (!remove_index(sheet, table.header)) reject(sheet.file, "a row has only its number; remove it");
      fleet_.note("skipped the first column of " + sheet.file + ", which numbers its rows");
    }
    table.sheet = std::move(sheet);
    tables_.push_back(std::move(table));
    best_score_ = {};
  }

  void add_delimited(const Source& source, const std::string& text) {
    std::string defect;
    for (const char separator : {',', ';', '\t', '|', ' '}) {
      const Sheet start = parse_sheet(source.name, text, separator, 2 * header_rows_max);
      if (auto table = recognise(start))
        return keep(std::move(*table), parse_sheet(source.name, text, separator, table_rows_max + 1));
      if (start.rows.empty()) defect = start.defect;
    }
    if (!defect.empty()) reject(source.name, defect);
    reject_unknown(source.name);
  }

  void add_sheets(const Source& source, std::vector<Sheet> sheets) {
    const std::size_t before = tables_.size();
    for (Sheet& sheet : sheets) {
      auto table = recognise(sheet);
      // Such a sheet names hosts and clusters, too.
      const std::size_t quote = sheet.file.rfind('\'', sheet.file.size() - 2);
      const std::string name = sheet.file.substr(quote + 1, sheet.file.size() - quote - 2);
      if (table && is_rvtools_detail(name) && table->kind != TableKind::rvtools_details) table.reset();
      if (table)
        keep(std::move(*table), std::move(sheet));
      else if (!sheet.rows.empty())
        fleet_.skip(sheet.where(sheet.rows.front()), "skipped tables that list no VMs, hosts or latencies",
                    sheet.where(sheet.rows.front()));
    }
    if (tables_.size() == before) reject_unknown(source.name);
    best_score_ = {};
  }

  [[noreturn]] void reject_unknown(const std::string& file) const {
    const auto missing = missing_fields(find_columns(likeliest_, options_));
    throw Unrecognised(file, "no column was found for " + abridged(missing) +
                                 " among: " + abridged(likeliest_.cells, 20) + "; pass --column " + missing.front() +
                                 "=HEADER. A latency matrix needs the same names in its first row and column");
  }

  void read(const Table& table) {
    switch (table.kind) {
      case TableKind::flavors:
        return read_flavors(table.sheet, table.header, options_, fleet_);
      case TableKind::inventory:
        return read_platform_inventory(table.sheet, table.header, table.columns, options_, fleet_);
      case TableKind::latencies:
        return read_latencies(table.sheet, table.header, options_, fleet_);
      case TableKind::devices:
        return read_devices(table.sheet, table.header, options_, fleet_);
      case TableKind::rvtools_details:
        return read_rvtools_detail(table.sheet, table.header, options_, fleet_);
    }
  }

  const Options& options_;
  Fleet fleet_;
  std::vector<Table> tables_;
  SheetRow likeliest_;  // the best header of a source that no reader recognises
  std::pair<std::size_t, std::size_t> best_score_;
  std::exception_ptr first_skipped_;
};

}  // namespace

Fleet read_sources(const std::vector<Source>& sources, const Options& options) {
  SourceReader reader(options);
  for (const Source& source : sources) reader.add(source);
  return reader.finish();
}

}  // namespace dwcp::importer
