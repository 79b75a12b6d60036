// Tables with one row per VM or one row per host.
#include "scenarios/format/vms.hpp"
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
    check_columns();
    settle_columns();
    for (const char* field : {"memory", "host_memory", "disk", "disk_used", "dirty_rate", "port_rate"})
      if (columns_.contains(field))
        for (const SheetRow& row : sheet_.rows) numbers_.observe(row[columns_.at(field).index]);
    if (header + 1 == sheet_.rows.size()) reject(sheet_.file, "there are no rows below the header");
    RowErrors errors(options_, fleet_);
    for (std::size_t i = header + 1; i < sheet_.rows.size(); ++i) {
      row_ = &sheet_.rows[i];
      if (row_->cells == sheet_.rows[header].cells)  // exports that were joined
        fleet_.ledger.skip(item(), "it repeats the header");
      else if (is_data())
        errors.attempt(item(), [&] { read_row(sheet_.rows[header]); });
      else
        fleet_.skip(item(), "skipped lines of " + sheet_.file + " that list no VM or host", std::to_string(row_->line));
    }
    errors.finish(sheet_.file);
  }

 private:
  void check_columns() const {
    for (const auto& [field, column] : columns_)
      if (!column.rival.empty())
        reject(sheet_.where(*row_), "the columns '" + column.header + "' and '" + column.rival +
                                        "' both fit the field " + field + "; rename one, or pass --column " + field +
                                        "=HEADER");
  }

  std::string item() const { return sheet_.where(*row_); }

  void settle_columns() {
    for (const auto& [field, column] : columns_) {
      const bool is_of_vms =
          is_one_of(field, {"flavor", "template", "uuid", "vmx_path", "disk", "disk_used", "dirty_rate"});
      if (is_of_vms && !columns_.contains("name"))
        fleet_.ledger.skip_if_open(column_item(sheet_, column), "it does not apply to hosts");
      else if (field == "flavor" && columns_.contains("memory"))
        fleet_.ledger.skip_if_open(column_item(sheet_, column), "the table has the sizes themselves");
      else
        fleet_.ledger.use(column_item(sheet_, column));
    }
    if (!columns_.contains("name") || columns_.contains("state")) return;
    for (const std::string& header : row_->cells)
      if (const std::string name = parse_heading(header).name;
          (name.ends_with("state") || name.ends_with("status")) && !name.starts_with("host"))
        fleet_.note("assumed that all VMs run, although a column may say otherwise (--column state=HEADER)", header);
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
    if (row_->width() > header.cells.size())
      throw BadRow(sheet_.where(*row_), std::to_string(row_->width()) + " cells, but the header has " +
                                            std::to_string(header.cells.size()) + "; quote values that contain '" +
                                            sheet_.separator + "'");
    if (has_host()) read_host();
    if (columns_.contains("name")) return read_vm();
    if (!has_host()) throw BadRow(where("host"), "the host has no name; add one, or remove the row");
    if (!listed_hosts_.insert(key_of(cell("host"))).second) reject_repeated_host();
    fleet_.host(cell("host")).listed = true;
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
      if (options_.strict)
        reject(where(field), "host '" + cell("host") + "' has '" + cell(field) +
                                 "' here, and another value in an earlier row; correct one, or ignore the column with "
                                 "--column " +
                                 field + "=");
      return fleet_.note("hosts with different values of '" + columns_.at(field).header + "' have the first",
                         cell("host"));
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
    const auto memory = value<Bytes>("host_memory", Dimension::size);
    const auto cores = value<unsigned>("host_cores", Dimension::count);
    const auto port = value<BitRate>("port_rate", Dimension::rate);
    FleetHost& host = fleet_.host(cell("host"));
    merge(host.site, place("site", host.site), "site");
    merge(host.rack, place("rack", host.rack), "rack");
    merge(host.cluster, place("cluster", host.cluster), "cluster");
    merge(host.memory, memory, "host_memory");
    merge(host.cores, cores, "host_cores");
    merge(host.port, port, "port_rate");
    if (word("maintenance") == "disabled" || is_yes(word("maintenance"))) close(host, "in maintenance mode");
    if (!is_blank(cell("host_state")) && !is_running(word("host_state")) &&
        !is_one_of(word("host_state"), {"connected", "enabled", "ok", "ready"}))
      close(host, "in the state '" + abridged({cell("host_state")}) + "'");
  }

  void close(FleetHost& host, const std::string& state) {
    host.closed = true;
    fleet_.note("hosts " + state + " accept no VMs", host.name);
  }

  std::string word(const std::string& field) const { return parse_heading(cell(field)).name; }
  static bool is_yes(const std::string& word) {
    return is_one_of(word, {"true", "yes", "y", "x", "1", "wahr", "vrai", "verdadero"});
  }
  static bool is_running(const std::string& word) {
    return is_yes(word) || is_one_of(word, {"on", "poweredon", "running", "active", "up", "online", "started"});
  }

  [[noreturn]] void reject_word(const std::string& field, const std::string& expected) const {
    throw BadRow(where(field), "expected " + expected + ", got '" + abridged({cell(field)}) +
                                   "'; correct it, or ignore the column with --column " + field + "=");
  }
  static bool is_no(const std::string& word) {
    return is_one_of(word, {"false", "no", "n", "0", "falsch", "faux", "falso"});
  }

  bool is_template() const {
    if (!is_blank(cell("template")) && !is_yes(word("template")) && !is_no(word("template")))
      reject_word("template", "true or false");
    return is_yes(word("template"));
  }

  // Whether the VM is imported.
  bool check_state(const std::string& vm) {
    const std::string state = word("state");
    if (is_blank(cell("state")) || is_running(state)) return true;
    const bool has_memory =
        is_one_of(state, {"paused", "migrating", "reboot", "hardreboot", "rescue", "rescued", "password", "resize",
                          "resized", "verifyresize", "revertresize", "rebuild", "decommissioning", "idle", "blocked"});
    if (has_memory || options_.powered_off) {
      fleet_.note("VMs in the state '" + abridged({cell("state")}) + "' are imported as running", vm);
      return true;
    }
    if (!is_no(state) &&
        !is_one_of(state,
                   {"off",     "poweredoff", "stopped", "shutoff", "shutdown",         "down",        "offline",
                    "halted",  "suspended",  "saved",   "shelved", "shelvedoffloaded", "error",       "build",
                    "planned", "staged",     "failed",  "crashed", "deleted",          "softdeleted", "building"}))
      reject_word("state", "on or off");
    fleet_.skip(item(), "skipped VMs that are not running (--powered-off)", vm);
    return false;
  }

  Flavor sizes() const {
    if (columns_.contains("memory"))
      return {value<Bytes>("memory", Dimension::size), value<Bytes>("disk", Dimension::size),
              value<unsigned>("vcpus", Dimension::count)};
    const auto found = fleet_.flavors.find(key_of(cell("flavor")));
    if (found != fleet_.flavors.end()) return found->second;
    throw BadRow(where("flavor"), "the flavor '" + abridged({cell("flavor")}) +
                                      "' is unknown; also pass the output of 'openstack flavor list --all -f json'");
  }

  void read_vm() {
    FleetVm vm;
    vm.name = cell("name");
    if (vm.name.empty()) throw BadRow(where("name"), "the VM has no name; add one, or remove the row");
    if (is_template()) return fleet_.skip(item(), "skipped templates", vm.name);
    if (!check_state(vm.name)) return;
    if (!has_host()) throw BadRow(where("host"), "VM '" + vm.name + "' has no host; add one, or remove the row");
    vm.host = cell("host");
    const Flavor size = sizes();
    vm.memory = size.memory.value_or(Bytes(0));
    if (vm.memory < page_size || vm.memory > scenarios::vm_memory_max)
      throw BadRow(sheet_.where(*row_), "VM '" + vm.name + "' has " + to_string(vm.memory) +
                                            " of memory; expected 4 KiB to " + to_string(scenarios::vm_memory_max));
    vm.vcpus = size.vcpus;
    vm.disk = size.disk;
    vm.disk_used = value<Bytes>("disk_used", Dimension::size);
    vm.dirty_rate = value<BitRate>("dirty_rate", Dimension::rate);
    if (!is_blank(cell("uuid"))) vm.uuid = key_of(cell("uuid"));
    // "[datastore] web/web.vmx"
    if (const std::string path = cell("vmx_path"); path.starts_with('['))
      vm.datastore = path.substr(1, path.find(']') - 1);
    fleet_.add_once(std::move(vm), sheet_.file, item());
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
