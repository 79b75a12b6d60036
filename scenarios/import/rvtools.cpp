// The sheets of an RVTools export that add to its VMs and hosts: vNIC, vMemory and vDatastore.
#include "scenarios/format/column_units.hpp"
#include "scenarios/import/cells.hpp"
#include "scenarios/import/readers.hpp"

namespace dwcp::importer {
namespace {

class DetailReader {
 public:
  DetailReader(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet)
      : sheet_(sheet), header_(header), options_(options), fleet_(fleet), numbers_(options.decimal, sheet.separator) {}

  // A migration gets the fastest adapter of its host.
  void read_adapters() {
    const Column host = column("host vnichost"), speed = column("speed vnicspeed");
    std::map<std::string, BitRate> fastest;
    each_row([&](const SheetRow& row) -> std::string {
      if (options_.port_rate) return "--port-rate applies instead";
      if (!fleet_.hosts.contains(key_of(row[host.index]))) return "its host is not in the inventory";
      const BitRate rate(number(row, speed, Dimension::rate, "Mbit/s"));
      if (rate == BitRate(0)) return "its link is down";
      BitRate& known = fastest[key_of(row[host.index])];
      known = std::max(known, rate);
      return {};
    });
    for (const auto& [key, rate] : fastest) {
      FleetHost& one = fleet_.hosts.at(key);
      if (!one.port) one.port = rate;
      fleet_.note(
          "assumed that migrations get the fastest adapter of their host, " + to_string(rate) + " (--port-rate)",
          one.name);
    }
  }

  // ESXi backs only the pages that a guest has touched.
  void read_memory() {
    const Column name = column("vm vmemoryvmname"), consumed = column("consumed vmemoryconsumed");
    const std::optional<Column> host = find_column(sheet_.rows[header_], "host vmemoryhost");
    std::multimap<std::string, FleetVm*> by_name;
    for (FleetVm& vm : fleet_.vms) by_name.emplace(vm.name, &vm);
    each_row([&](const SheetRow& row) -> std::string {
      std::vector<FleetVm*> found;
      for (auto [one, end] = by_name.equal_range(row[name.index]); one != end; ++one)
        if (!host || key_of(row[host->index]) == key_of(one->second->host)) found.push_back(one->second);
      if (found.size() != 1) return found.empty() ? "its VM is not imported" : "several VMs have its name";
      const Bytes size(number(row, consumed, Dimension::size, "MiB"));
      if (size == Bytes(0)) return "it has consumed no memory, as when it is off";
      found.front()->consumed = std::min(size, found.front()->memory);
      fleet_.note("assumed that memory beyond the column Consumed holds zeros (untouched)");
      return {};
    });
  }

  void read_datastores() {
    const Column name = column("name vdatastorename"), hosts = *host_list_of(sheet_.rows[header_]);
    fleet_.ledger.use(column_item(sheet_, hosts));
    each_row([&](const SheetRow& row) -> std::string {
      const std::vector<std::string> names = scenarios::words_of(row[hosts.index], ",; ");
      if (names.empty()) return "no host mounts it";
      for (const std::string& host : names) fleet_.datastores[row[name.index]].insert(key_of(host));
      return {};
    });
  }

  // "# Hosts" beside it has their number.
  static std::optional<Column> host_list_of(const SheetRow& header) {
    for (std::size_t i = 0; i < header.cells.size(); ++i)
      if (is_one_of(lower_case(header[i]), {"hosts", "vdatastorehosts"})) return Column{i, header[i], ""};
    return std::nullopt;
  }

 private:
  Column column(const char* names) const {
    Column found = find_column(sheet_.rows[header_], names).value();
    fleet_.ledger.use(column_item(sheet_, found));
    return found;
  }

  std::uint64_t number(const SheetRow& row, const Column& from, Dimension dimension, const char* unit) const {
    if (is_blank(row[from.index])) return 0;
    return numbers_.read(sheet_.where(row) + ", column '" + from.header + "'", row[from.index], dimension,
                         from.unit.empty() ? unit : from.unit);
  }

  // `read` returns why it skips the row. The import works without these sheets, so no row of them stops it.
  void each_row(const std::function<std::string(const SheetRow&)>& read) {
    for (std::size_t i = header_ + 1; i < sheet_.rows.size(); ++i) {
      const SheetRow& row = sheet_.rows[i];
      try {
        const std::string reason = read(row);
        reason.empty() ? fleet_.ledger.use(sheet_.where(row)) : fleet_.ledger.skip(sheet_.where(row), reason);
      } catch (const Error& error) {
        if (options_.strict) throw;
        fleet_.ledger.skip(sheet_.where(row), error.detail());
        fleet_.note("skipped bad rows of " + sheet_.file, std::to_string(row.line));
      }
    }
  }

  const Sheet& sheet_;
  const std::size_t header_;
  const Options& options_;
  Fleet& fleet_;
  const CellReader numbers_;
};

}  // namespace

std::optional<RvtoolsDetail> rvtools_detail_of(const SheetRow& header) {
  const auto has = [&](const char* names) { return find_column(header, names).has_value(); };
  if (has("networkdevice vnicdevice") && has("host vnichost") && has("speed vnicspeed")) return RvtoolsDetail::adapters;
  if (has("consumed vmemoryconsumed") && has("vm vmemoryvmname") && !has("memory ram vinfomemory"))
    return RvtoolsDetail::memory;
  if (has("name vdatastorename") && has("capacity vdatastorecapacity") && DetailReader::host_list_of(header))
    return RvtoolsDetail::datastores;
  return std::nullopt;
}

void read_rvtools_detail(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet) {
  DetailReader reader(sheet, header, options, fleet);
  switch (rvtools_detail_of(sheet.rows[header]).value()) {
    case RvtoolsDetail::adapters:
      return reader.read_adapters();
    case RvtoolsDetail::memory:
      return reader.read_memory();
    case RvtoolsDetail::datastores:
      return reader.read_datastores();
  }
}

}  // namespace dwcp::importer
