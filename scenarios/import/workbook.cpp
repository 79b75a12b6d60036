// The cell values of an Office Open XML workbook (ECMA-376, part 1, chapter 18).
#include <zip.h>

#include <charconv>
#include <memory>
#include <pugixml.hpp>

#include "engine/base/plain_blanks.hpp"
#include "scenarios/import/cells.hpp"
#include "scenarios/import/sheet.hpp"

namespace dwcp::importer {
namespace {

constexpr Bytes unpacked_max = MiB(256), text_max = MiB(128);  // of all parts that are read, and of all cells
constexpr std::size_t sheet_columns_max = 16'384;

// Some writers give their elements and attributes a namespace prefix.
bool is_named(const char* qualified, std::string_view name) {
  const std::string_view text = qualified;
  return text.substr(text.find(':') + 1) == name;
}

pugi::xml_node child_named(const pugi::xml_node& parent, std::string_view name) {
  return parent.find_child([name](const pugi::xml_node& node) { return is_named(node.name(), name); });
}

// Plain text, or runs of rich text.
std::string string_item(const pugi::xml_node& item) {
  std::string text = child_named(item, "t").text().get();
  for (const pugi::xml_node& run : item.children())
    if (is_named(run.name(), "r")) text += child_named(run, "t").text().get();
  return text;
}

// Of a reference such as "AB12", from 0.
std::size_t column_index(std::string_view reference) {
  std::size_t number = 0;
  for (const char c : reference.substr(0, 3))
    if (c >= 'A' && c <= 'Z') number = 26 * number + static_cast<std::size_t>(c - 'A' + 1);
  return number - 1;
}

class Workbook {
 public:
  Workbook(std::string file, std::string_view bytes) : file_(std::move(file)) {
    zip_source_t* const source = zip_source_buffer_create(bytes.data(), bytes.size(), 0, nullptr);
    archive_.reset(source ? zip_open_from_source(source, ZIP_RDONLY, nullptr) : nullptr);
    if (archive_) return;
    zip_source_free(source);
    fail("this is not a complete workbook");
  }

  std::vector<Sheet> read(const std::function<void(std::vector<std::string>&)>& select) {
    std::map<std::string, std::string> targets, parts;
    for (const pugi::xml_node& relation : load("xl/_rels/workbook.xml.rels").children()) {
      const std::string target = relation.attribute("Target").value();
      const std::string path = target.starts_with('/') ? target.substr(1) : "xl/" + target;
      targets[relation.attribute("Id").value()] = path;
      if (std::string_view(relation.attribute("Type").value()).ends_with("/sharedStrings")) targets[""] = path;
    }
    std::vector<std::string> names;
    for (const pugi::xml_node& sheet : child_named(load("xl/workbook.xml"), "sheets").children()) {
      const auto id = sheet.find_attribute([](const pugi::xml_attribute& one) { return is_named(one.name(), "id"); });
      if (id) parts[names.emplace_back(sheet.attribute("name").value())] = targets[id.value()];
    }
    if (targets.contains(""))
      for (const pugi::xml_node& item : load(targets[""]).children())
        strings_.push_back(trimmed(with_plain_blanks(string_item(item))));
    select(names);
    std::vector<Sheet> sheets;
    sheets.reserve(names.size());
    for (const std::string& name : names) sheets.push_back(read_sheet(name, parts.at(name)));
    return sheets;
  }

 private:
  [[noreturn]] void fail(const std::string& what) const {
    reject(file_, what + "; save it as .xlsx again, or save its sheets as CSV");
  }

  // The root element, which is valid until the next call.
  pugi::xml_node load(const std::string& path) {
    zip_stat_t entry;
    if (zip_stat(archive_.get(), path.c_str(), ZIP_FL_NOCASE, &entry) != 0) fail("the archive lacks " + path);
    if (Bytes(entry.size) > unpacked_max - unpacked_)
      reject(file_, "its sheets unpack to more than " + to_string(unpacked_max) + "; remove unused sheets or columns");
    unpacked_ += Bytes(entry.size);
    const std::unique_ptr<zip_file_t, decltype(&zip_fclose)> part(zip_fopen_index(archive_.get(), entry.index, 0),
                                                                  zip_fclose);
    document_.reset();
    xml_.resize(entry.size + 1);  // the checksum is verified when a read reaches the end
    const zip_int64_t size = part ? zip_fread(part.get(), xml_.data(), xml_.size()) : -1;
    if (size != static_cast<zip_int64_t>(entry.size) || zip_fread(part.get(), &xml_.back(), 1) != 0 ||
        !document_.load_buffer_inplace(xml_.data(), entry.size, pugi::parse_default | pugi::parse_ws_pcdata_single))
      fail(path + " is damaged");
    return document_.document_element();
  }

  std::string cell_text(const pugi::xml_node& cell) const {
    const std::string_view type = cell.attribute("t").value();
    const std::string value = child_named(cell, "v").text().get();
    if (type == "inlineStr") return trimmed(with_plain_blanks(string_item(child_named(cell, "is"))));
    if (type == "b") return value == "1" ? "True" : "False";
    if (type.empty() || type == "n") return number_cell(trimmed(value));
    if (type != "s" || value.empty()) return trimmed(value);
    std::size_t index = strings_.size();
    std::from_chars(value.data(), value.data() + value.size(), index);
    if (index >= strings_.size()) fail("a cell refers to the missing string " + abridged({value}));
    return strings_[index];
  }

  Sheet read_sheet(const std::string& name, const std::string& path) {
    Sheet sheet{.file = file_ + ", sheet '" + name + "'", .row_name = "row"};
    std::size_t number = 0;
    for (const pugi::xml_node& element : child_named(load(path), "sheetData").children()) {
      number = element.attribute("r").as_ullong(number + 1);
      SheetRow row{number, {}};
      std::size_t next = 0;
      for (const pugi::xml_node& cell : element.children()) {
        const std::size_t column = cell.attribute("r") ? column_index(cell.attribute("r").value()) : next;
        if (column >= sheet_columns_max) fail(sheet.where(row) + " has an invalid cell reference");
        next = column + 1;
        std::string text = cell_text(cell);
        if (text.empty()) continue;
        text_ += Bytes(text.size());
        row.cells.resize(std::max(row.cells.size(), next));
        row.cells[column] = std::move(text);
        if (cells_ + next > sheet_cells_max || text_ > text_max)
          reject(sheet.file, "the workbook is too large; remove unused sheets or columns");
      }
      cells_ += row.cells.size();
      if (!row.cells.empty()) sheet.rows.push_back(std::move(row));
    }
    return sheet;
  }

  const std::string file_;
  std::unique_ptr<zip_t, decltype(&zip_discard)> archive_{nullptr, zip_discard};
  std::string xml_;
  pugi::xml_document document_;
  std::vector<std::string> strings_;
  Bytes unpacked_{0}, text_{0};
  std::size_t cells_ = 0;
};

}  // namespace

std::vector<Sheet> parse_workbook(const std::string& file, std::string_view bytes,
                                  const std::function<void(std::vector<std::string>&)>& select) {
  return Workbook(file, bytes).read(select);
}

}  // namespace dwcp::importer
