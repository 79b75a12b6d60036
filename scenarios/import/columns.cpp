#include "scenarios/import/columns.hpp"

#include <algorithm>

#include "scenarios/format/column_units.hpp"
#include "scenarios/import/cells.hpp"

namespace dwcp::importer {
namespace {

// Headers as parse_heading() gives them, the best first.
struct KnownField {
  const char* name;
  const char* headers;
};
constexpr KnownField known_fields[] = {
    {"name", "vm vmname virtualmachine guest guestname instance name"},
    {"host", "host vmhost esxhost esxihost hypervisor node osextsrvattrhost hypervisorhostname device hostname"},
    {"memory", "maxmem memory memorysize ram mem memorytotal flavorram"},
    {"flavor", "flavorname flavor flavorid"},
    {"vcpus", "maxcpu vcpus vcpu cpus numcpu cpucount cpu cores flavorvcpus"},
    {"state", "powerstate power state status vmstate vmstatus osextstsvmstate runstate"},
    {"template", "template"},
    {"uuid", "vmuuid uuid"},
    {"vmx_path", "path vmpathname"},
    {"disk", "maxdisk totaldiskcapacity provisioned provisionedspace disksize disk flavordisk"},
    {"disk_used", "inuse usedspace diskused"},
    {"dirty_rate", "dirtyrate"},
    {"site", "site datacenter datacentre dc region location"},
    {"rack", "rack"},
    {"cluster", "cluster availabilityzone osextazavailabilityzone"},
    {"host_memory", "hostmemory hostram"},
    {"host_cores", "hostcores hostcpus"},
    {"host_state", "hoststate hoststatus"},
    {"maintenance", "inmaintenancemode maintenancemode"},
    {"port_rate", "portrate nicspeed linkspeed"}};

std::optional<Column> best_column(const SheetRow& header, const std::vector<Heading>& headings, const char* names) {
  for (const std::string& name : scenarios::words_of(names, " ")) {
    std::optional<Column> found;
    for (std::size_t i = 0; i < headings.size(); ++i) {
      // Some versions of RVTools put the sheet's name before each header.
      if (!is_one_of(headings[i].name, {name, "vinfo" + name, "vhost" + name})) continue;
      if (found)
        found->rival = header[i];
      else
        found = Column{i, header[i], headings[i].unit};
    }
    if (found) return found;
  }
  return std::nullopt;
}

// A field with an empty header is switched off: its column has no header either.
Columns mapped_columns(const SheetRow& header, const Options& options) {
  std::vector<std::string> fields;
  for (const KnownField& field : known_fields) fields.emplace_back(field.name);
  Columns columns;
  for (const std::string& mapping : options.columns) {
    const std::size_t equals = mapping.find('=');
    const std::string field = mapping.substr(0, equals);
    if (equals == std::string::npos || !std::ranges::contains(fields, field))
      reject("--column " + mapping,
             "expected FIELD=HEADER or FIELD=HEADER:UNIT; the fields are " + abridged(fields, fields.size()));
    const std::string wanted = mapping.substr(equals + 1);
    const std::size_t colon = wanted.rfind(':');
    if (wanted.empty()) columns[field] = {};
    for (std::size_t i = 0; i < header.cells.size(); ++i) {
      const std::string name = lower_case(header[i]);
      const bool whole = name == lower_case(wanted);
      if (name.empty() || (!whole && name != lower_case(wanted.substr(0, colon)))) continue;
      const Column column{i, header[i], whole ? parse_heading(header[i]).unit : wanted.substr(colon + 1), mapping};
      if (const auto [first, is_new] = columns.emplace(field, column); !is_new) first->second.rival = header[i];
    }
  }
  return columns;
}

}  // namespace

Columns find_columns(const SheetRow& header, const Options& options) {
  constexpr std::size_t columns_max = 16'384;  // Excel's
  if (header.cells.size() > columns_max) return {};
  std::vector<Heading> headings;
  for (const std::string& cell : header.cells) headings.push_back(parse_heading(cell));
  Columns columns = mapped_columns(header, options);
  for (const auto& [field, column] : columns)
    if (!column.header.empty()) headings[column.index] = {};
  const auto detect = [&](const char* field, const char* names) {
    if (const auto column = best_column(header, headings, names)) columns.emplace(field, *column);
  };
  if (columns.contains("rack") && columns["rack"].header.empty()) columns.emplace("cluster", Column());
  // OpenStack's power state is a number.
  if (best_column(header, headings, "taskstate")) detect("state", "status");
  for (const KnownField& field : known_fields) detect(field.name, field.headers);
  for (const char* field : {"uuid", "vmx_path"})  // they only add to a VM, so a second such column is no error
    if (columns.contains(field)) columns[field].rival.clear();
  detect("host", "vhostname");
  if (columns.contains("name") && parse_heading(columns["name"].header).name == "vhostname") columns.erase("name");
  if (!columns.contains("name") || columns["name"].header.empty()) {
    detect("host_cores", "maxcpu cores numcpucores cpus numcpu vcpus cpu");
    detect("host_state", "connectionstate state status");
    if (best_column(header, headings, "state")) detect("maintenance", "status");  // OpenStack's "disabled"
    if (columns.contains("memory")) columns.emplace("host_memory", columns["memory"]);
    for (const char* field : {"memory", "vcpus", "state"}) columns.erase(field);
  }
  std::erase_if(columns, [](const auto& entry) { return entry.second.header.empty(); });
  return columns;
}

std::optional<Column> find_column(const SheetRow& header, const char* names) {
  std::vector<Heading> headings;
  headings.reserve(header.cells.size());
  for (const std::string& cell : header.cells) headings.push_back(parse_heading(cell));
  return best_column(header, headings, names);
}

std::vector<std::string> missing_fields(const Columns& columns) {
  constexpr std::array host_fields{"host_memory", "rack", "cluster", "site", "host_state"};
  const bool lists_hosts = !columns.contains("name") && columns.contains("host") &&
                           std::ranges::any_of(host_fields, [&](const char* field) { return columns.contains(field); });
  std::vector<std::string> missing;
  for (const char* field : {"name", "host", "memory"})
    if (!lists_hosts && !columns.contains(field)) missing.emplace_back(field);
  if (columns.contains("name") ? columns.contains("flavor") : columns.contains("host_memory"))
    std::erase(missing, "memory");
  return missing;
}

}  // namespace dwcp::importer
