// Which column of an inventory holds what.
#pragma once

#include "scenarios/import/fleet.hpp"
#include "scenarios/import/sheet.hpp"

namespace dwcp::importer {

struct Column {
  std::size_t index = 0;
  std::string header, unit;
  std::string mapping = {};  // the entry of Options::columns that chose it
  std::string rival = {};    // the header of another column that fits equally well
};

// By field, as in docs/import.md. A table without the field "name" lists hosts.
using Columns = std::map<std::string, Column>;

// The fields that the row names. Throws Error(bad_value) for a malformed mapping.
Columns find_columns(const SheetRow& header, const Options& options);
// The first of `names`, which are separated by blanks and spelled as parse_heading() gives them.
std::optional<Column> find_column(const SheetRow& header, const char* names);
// Its entry in the ledger.
inline std::string column_item(const Sheet& sheet, const Column& column) {
  return sheet.file + ", column '" + column.header + "'";
}
// The required fields that are not among them.
std::vector<std::string> missing_fields(const Columns& columns);

}  // namespace dwcp::importer
