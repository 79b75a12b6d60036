// Tables with one row per VM or one row per host.
#include "scenarios/import/cells.hpp"
#include "scenarios/import/readers.hpp"

namespace dwcp::importer {
namespace {

class InventoryReader {
 public:
  InventoryReader(const Sheet& sheet, Columns columns, const Options& options, Fleet& fleet)
      : sheet_(sheet),
        columns_(std::move(columns)),
        options_(options),
        fleet_(fleet),
        numbers_(options.decimal, sheet.separator) {}

  void read(std::size_t header) {
    row_ = &sheet_.rows[header];
    prepare_columns();
    for (const char* field : {"memory", "host_memory", "disk", "disk_used", "dirty_rate", "port_rate"})
      if (columns_.contains(field))
        for (const SheetRow& row : sheet_.rows) numbers_.observe(row[columns_.at(field).index]);
    if (header + 1 == sheet_.rows.size()) reject(sheet_.file, "there are no rows below the header");
    for (std::size_t i = header + 1; i < sheet_.rows.size(); ++i) {
      row_ = &sheet_.rows[i];
      read_row(sheet_.rows[header]);
    }
  }

 private:
  void prepare_columns() {
    if (!options_.local_disks)
      for (const char* field : {"disk", "disk_used"}) columns_.erase(field);
    for (const auto& [field, column] : columns_)
      if (!column.rival.empty())
        reject(sheet_.where(*row_), "the columns '" + column.header + "' and '" + column.rival +
                                        "' both fit the field " + field + "; rename one, or pass --column " + field +
                                        "=HEADER");
    // RVTools counts MiB, but does not say so.
    const bool rvtools = heading("host").starts_with("vinfo") || heading("host").starts_with("vhost") ||
                         lower_case(cell("host_memory")).starts_with('#') ||
                         (heading("name") == "vm" && heading("memory") == "memory" &&
                          (heading("vcpus") == "cpus" || heading("state") == "powerstate"));
    if (!rvtools) return;
    for (auto& [field, column] : columns_) {
      if (!is_one_of(field, {"memory", "host_memory", "disk", "disk_used"}) || !column.unit.empty()) continue;
      column.unit = "MiB";
      fleet_.note("bare numbers are read as MiB, as in RVTools (--column FIELD=HEADER:UNIT)", column.header);
    }
  }

  std::string heading(const std::string& field) const {
    return columns_.contains(field) ? parse_heading(columns_.at(field).header).name : "";
  }
  std::string cell(const std::string& field) const {
    return columns_.contains(field) ? (*row_)[columns_.at(field).index] : "";
  }
  std::string where(const std::string& field) const {
    return sheet_.where(*row_) + ", column '" + columns_.at(field).header + "'";
  }

  template <class T>
  std::optional<T> value(const std::string& field, Dimension dimension) const {
    if (is_blank(cell(field))) return std::nullopt;
    const Column& column = columns_.at(field);
    const std::string remedy = "add it to the header, or pass it as in --column '" + field + "=" + column.header +
                               (dimension == Dimension::size ? ":GiB'" : ":Mbit/s'");
    return T(
        numbers_.read(where(field), cell(field), dimension, dimension == Dimension::count ? "" : column.unit, remedy));
  }

  bool has_host() const { return !is_blank(cell("host")) && !identifier(cell("host")).empty(); }

  bool is_data() const {
    const std::string& first =
        *std::ranges::find_if(row_->cells, [](const std::string& text) { return !text.empty(); });
    const bool is_sum =
        is_one_of(key_of(first), {"total", "totals", "subtotal", "grand-total", "sum", "summe", "gesamt"});
    if (is_sum && (!has_host() || cell("host") == first)) return false;
    return row_->filled() > 1 && !first.starts_with("# ") && (has_host() || !cell("name").empty());
  }

  void read_row(const SheetRow& header) {
    if (row_->cells == header.cells) return;  // exports that were joined
    if (!is_data())
      return fleet_.note("skipped lines of " + sheet_.file + " that list no VM or host", std::to_string(row_->line));
    if (row_->width() > header.cells.size())
      reject(sheet_.where(*row_), std::to_string(row_->width()) + " cells, but the header has " +
                                      std::to_string(header.cells.size()) + "; quote values that contain '" +
                                      sheet_.separator + "'");
    if (has_host()) read_host();
    if (columns_.contains("name")) return read_vm();
    if (!listed_hosts_.insert(key_of(cell("host"))).second) reject_repeated_host();
  }

  [[noreturn]] void reject_repeated_host() const {
    reject(where("host"),
           "host '" + cell("host") + "' is listed twice; if the rows are VMs, pass --column name=HEADER");
  }

  template <class T>
  void merge(T& known, const T& given, const std::string& field) const {
    if (given == T{}) return;
    if (known != T{} && known != given) {
      if (listed_hosts_.contains(key_of(cell("host")))) reject_repeated_host();
      reject(where(field),
             "host '" + cell("host") + "' has '" + cell(field) +
                 "' here, and another value in an earlier row; correct one, or ignore the column with --column " +
                 field + "=");
    }
    known = given;
  }

  // Spellings that differ only in case mean the same place. "NA" is a region.
  std::string place(const std::string& field, const std::string& known) {
    const std::string text = cell(field);
    if (is_blank(text) && text != "NA") return "";
    return key_of(text) == key_of(known) ? known : places_.emplace(key_of(text), identifier(text)).first->second;
  }

  void read_host() {
    FleetHost& host = fleet_.host(cell("host"));
    merge(host.site, place("site", host.site), "site");
    std::string& rack = heading("rack").ends_with("cluster") ? host.cluster : host.rack;
    merge(rack, place("rack", rack), "rack");
    merge(host.memory, value<Bytes>("host_memory", Dimension::size), "host_memory");
    merge(host.cores, value<unsigned>("host_cores", Dimension::count), "host_cores");
    merge(host.port, value<BitRate>("port_rate", Dimension::rate), "port_rate");
  }

  bool flag(const std::string& field, std::initializer_list<std::string_view> yes,
            std::initializer_list<std::string_view> no) const {
    const std::string word = parse_heading(cell(field)).name;
    if (is_one_of(word, yes) || is_one_of(word, {"true", "yes", "y", "x", "1", "wahr", "vrai", "verdadero"}))
      return true;
    if (is_one_of(word, no) || is_one_of(word, {"false", "no", "n", "0", "falsch", "faux", "falso"})) return false;
    reject(where(field), "expected " + std::string(*yes.begin()) + " or " + std::string(*no.begin()) + ", got '" +
                             cell(field) + "'; correct it, or ignore the column with --column " + field + "=");
  }

  void read_vm() {
    FleetVm vm;
    vm.name = cell("name");
    if (vm.name.empty()) reject(where("name"), "the VM has no name; add one, or remove the row");
    if (!is_blank(cell("template")) && flag("template", {"true"}, {"false"}))
      return fleet_.note("skipped templates", vm.name);
    if (!options_.powered_off && !is_blank(cell("state")) &&
        !flag(
            "state", {"on", "poweredon", "running", "active", "up", "online", "started", "paused"},
            {"off", "poweredoff", "stopped", "shutoff", "shutdown", "down", "offline", "halted", "suspended", "saved"}))
      return fleet_.note("skipped VMs that are not running (--powered-off)", vm.name);
    if (!has_host()) reject(where("host"), "VM '" + vm.name + "' has no host; add one, or remove the row");
    vm.host = cell("host");
    vm.memory = value<Bytes>("memory", Dimension::size).value_or(Bytes(0));
    if (vm.memory < page_size)
      reject(where("memory"),
             "VM '" + vm.name + "' has the memory size '" + cell("memory") + "'; expected at least 4 KiB");
    vm.vcpus = value<unsigned>("vcpus", Dimension::count);
    vm.disk = value<Bytes>("disk", Dimension::size);
    vm.disk_used = value<Bytes>("disk_used", Dimension::size);
    vm.dirty_rate = value<BitRate>("dirty_rate", Dimension::rate);
    fleet_.add(std::move(vm));
  }

  const Sheet& sheet_;
  Columns columns_;
  const Options& options_;
  Fleet& fleet_;
  CellReader numbers_;
  const SheetRow* row_ = nullptr;
  std::set<std::string> listed_hosts_;
  std::map<std::string, std::string> places_;
};

}  // namespace

void read_inventory(const Sheet& sheet, std::size_t header, Columns columns, const Options& options, Fleet& fleet) {
  InventoryReader(sheet, std::move(columns), options, fleet).read(header);
}

}  // namespace dwcp::importer
