// JSON lists of objects as tables.
#include <nlohmann/json.hpp>

#include "engine/base/plain_blanks.hpp"
#include "scenarios/import/cells.hpp"
#include "scenarios/import/sheet.hpp"

namespace dwcp::importer {
namespace {

using InputJson = nlohmann::ordered_json;  // a matrix has its names in the first column

constexpr int json_depth_max = 32;
constexpr std::size_t json_values_max = 3'000'000, json_columns_max = 1000;

class JsonTable {
 public:
  explicit JsonTable(const std::string& name) : sheet_{.file = name, .row_name = "item"} {}

  Sheet read(const InputJson& list) {
    sheet_.rows.emplace_back();
    for (const InputJson& item : list) {
      sheet_.rows.push_back({sheet_.rows.size(), {}});
      if (item.is_object()) add(item, "");
      if (sheet_.rows.size() * columns_.size() > sheet_cells_max) reject(sheet_.file, "too many values; import a part");
    }
    std::erase_if(sheet_.rows, [](const SheetRow& row) { return row.filled() == 0; });
    return std::move(sheet_);
  }

 private:
  // Deeper levels, such as addresses by network, hold nothing that is imported.
  void add(const InputJson& object, const std::string& prefix) {
    for (const auto& [key, value] : object.items()) {
      if (value.is_object() && prefix.empty()) add(value, key + ".");
      if (value.is_structured()) continue;
      const auto [column, is_new] = columns_.emplace(prefix + key, columns_.size());
      if (columns_.size() > json_columns_max)
        reject(sheet_.file, "the objects have more than " + std::to_string(json_columns_max) + " keys; remove some");
      if (is_new) sheet_.rows.front().cells.push_back(prefix + key);
      std::vector<std::string>& cells = sheet_.rows.back().cells;
      cells.resize(std::max(cells.size(), column->second + 1));
      if (!value.is_null())
        cells[column->second] =
            value.is_string() ? trimmed(with_plain_blanks(value.get<std::string>())) : number_cell(value.dump());
    }
  }

  Sheet sheet_;
  std::map<std::string, std::size_t> columns_;
};

bool is_table(const InputJson& value) { return value.is_array() && !value.empty() && value.front().is_object(); }

}  // namespace

std::vector<Sheet> parse_json_tables(const std::string& file, const std::string& text) {
  std::size_t values = 0;
  const auto bound = [&](int depth, InputJson::parse_event_t event, InputJson&) {
    if (depth > json_depth_max || (event != InputJson::parse_event_t::key && ++values > json_values_max))
      reject(file, "the JSON is too large or nested too deeply; import a part of it");
    return true;
  };
  InputJson root;
  try {
    root = InputJson::parse(text, bound, true, true);
  } catch (const InputJson::exception& error) {
    constexpr std::size_t shown_max = 200;
    const std::string_view what = error.what();
    reject(file, std::string(what.substr(what.find(' ') + 1, shown_max)) + "; expected one JSON list of VMs or hosts");
  }
  std::vector<Sheet> sheets;
  if (is_table(root)) sheets.push_back(JsonTable(file).read(root));
  if (root.is_object())
    for (const auto& [key, value] : root.items())
      if (is_table(value) && !key.ends_with("_links"))
        sheets.push_back(JsonTable(file + ", '" + key + "'").read(value));
  if (sheets.empty()) reject(file, "the JSON has no list of objects; expected one with an object for each VM or host");
  return sheets;
}

}  // namespace dwcp::importer
