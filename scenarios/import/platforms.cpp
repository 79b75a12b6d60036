// What the exports of virtualisation platforms mean without saying it: units, and rows that are not VMs.
#include "scenarios/import/cells.hpp"
#include "scenarios/import/readers.hpp"

namespace dwcp::importer {
namespace {

std::string heading_of(const Columns& columns, const std::string& field) {
  return columns.contains(field) ? parse_heading(columns.at(field).header).name : "";
}

void default_unit(Columns& columns, std::initializer_list<const char*> fields, const std::string& unit,
                  const std::string& platform, Fleet& fleet) {
  for (const char* field : fields) {
    const auto found = columns.find(field);
    if (found == columns.end() || !found->second.unit.empty()) continue;
    found->second.unit = unit;
    fleet.note("bare numbers are read as " + unit + ", as in " + platform + " (--column FIELD=HEADER:UNIT)",
               found->second.header);
  }
}

bool is_rvtools(const Columns& columns) {
  const auto heading = [&](const char* field) { return heading_of(columns, field); };
  return heading("host").starts_with("vinfo") || heading("host").starts_with("vhost") ||
         (columns.contains("host_memory") && columns.at("host_memory").header.starts_with('#')) ||
         (heading("name") == "vm" && heading("memory") == "memory" &&
          (heading("vcpus") == "cpus" || heading("state") == "powerstate"));
}

void note_used_memory(const SheetRow& header, const Columns& columns, Fleet& fleet) {
  const auto used = find_column(header, "mem memoryused usedmemory memoryusage activememory consumed");
  if (!used || !columns.contains("memory")) return;
  if (const Column& memory = columns.at("memory"); memory.index != used->index)
    fleet.note("VMs have their configured memory ('" + memory.header + "'), not what they use ('" + used->header +
               "')");
  else if (memory.mapping.empty() && find_column(header, "vmid maxcpu"))
    fleet.note("assumed that '" + memory.header +
               "' is the VMs' size; in Proxmox VE it is what they use: add 'maxmem'");
}

// With the header as its only row.
Sheet empty_table(const Sheet& sheet, std::size_t header) {
  return {sheet.file, sheet.separator, {sheet.rows[header]}, {}, sheet.row_name};
}

// A container cannot be live-migrated, but it takes memory from its node.
void reserve_for_container(const Sheet& sheet, const SheetRow& row, const Columns& columns, Fleet& fleet) {
  const std::string &name = row[columns.at("name").index], &node = row[columns.at("host").index];
  fleet.skip(sheet.where(row), "skipped containers, which cannot be live-migrated", name);
  const Column& memory = columns.at("memory");
  const bool is_stopped = columns.contains("state") && lower_case(row[columns.at("state").index]) == "stopped";
  if (is_stopped || identifier(node).empty() || is_blank(row[memory.index])) return;
  try {
    const Bytes size(CellReader("point", sheet.separator).read("", row[memory.index], Dimension::size, memory.unit));
    fleet.host(node).reserved += size;
    fleet.note("assumed that running containers keep their memory, which their hosts therefore lack", node);
  } catch (const BadRow&) {
    fleet.note("assumed that containers with an unreadable size take no memory", name);
  }
}

// /cluster/resources has VMs, containers, nodes and storage in one list.
void read_proxmox(const Sheet& sheet, std::size_t header, Columns columns, const Options& options, Fleet& fleet) {
  default_unit(columns, {"memory", "disk"}, "bytes", "Proxmox VE", fleet);
  const SheetRow& names = sheet.rows[header];
  const auto type = find_column(names, "type id"), shared = find_column(names, "shared");
  Sheet vms = empty_table(sheet, header), nodes = vms;
  bool has_storage = false, has_shared_storage = false;
  for (std::size_t i = header + 1; i < sheet.rows.size(); ++i) {
    const SheetRow& row = sheet.rows[i];
    const std::string id = type ? row[type->index] : "", kind = id.substr(0, id.find('/'));
    if (kind == "node")
      nodes.rows.push_back(row);
    else if (kind == "lxc" || kind == "openvz")
      reserve_for_container(sheet, row, columns, fleet);
    else if (!is_one_of(kind, {"storage", "pool", "sdn", "network"}))
      vms.rows.push_back(row);
    else
      fleet.ledger.skip(sheet.where(row), "a resource of the type " + kind + " is neither a VM nor a node");
    has_storage = has_storage || (kind == "storage" && shared);
    has_shared_storage = has_shared_storage || (kind == "storage" && shared && row[shared->index] == "1");
  }
  if (has_storage && !has_shared_storage && !options.local_disks)
    fleet.note("assumed shared storage, although " + sheet.file + " lists none (--local-disks)");
  if (vms.rows.size() > 1 || nodes.rows.size() == 1) read_inventory(vms, 0, columns, options, fleet);
  Columns of_nodes{{"host", columns.at("host")}, {"host_memory", columns.at("memory")}};
  for (const auto& [from, to] : {std::pair("vcpus", "host_cores"), {"state", "host_state"}})
    if (columns.contains(from)) of_nodes[to] = columns.at(from);
  if (nodes.rows.size() > 1) read_inventory(nodes, 0, of_nodes, options, fleet);
  for (const auto& [field, column] : columns)
    if (vms.rows.size() == 1) fleet.ledger.skip_if_open(column_item(sheet, column), "the table lists no VM");
}

}  // namespace

void read_platform_inventory(const Sheet& sheet, std::size_t header, Columns columns, const Options& options,
                             Fleet& fleet) {
  for (const char* field : {"disk", "disk_used"}) {
    if (options.local_disks || !columns.contains(field)) continue;
    fleet.ledger.skip(column_item(sheet, columns.at(field)), "disks are not copied (--local-disks)");
    columns.erase(field);
  }
  note_used_memory(sheet.rows[header], columns, fleet);
  if (heading_of(columns, "memory") == "maxmem") return read_proxmox(sheet, header, columns, options, fleet);
  if (heading_of(columns, "host_memory") == "maxmem")
    default_unit(columns, {"host_memory"}, "bytes", "Proxmox VE", fleet);
  if (is_rvtools(columns))
    default_unit(columns, {"memory", "host_memory", "disk", "disk_used"}, "MiB", "RVTools", fleet);
  if (heading_of(columns, "host") == "device") default_unit(columns, {"memory"}, "MiB", "NetBox", fleet);
  if (heading_of(columns, "memory") == "flavorram") {
    default_unit(columns, {"memory"}, "MiB", "OpenStack", fleet);
    default_unit(columns, {"disk"}, "GiB", "OpenStack", fleet);
  }
  read_inventory(sheet, header, std::move(columns), options, fleet);
}

bool is_flavor_header(const SheetRow& header) {
  return find_column(header, "ram") && find_column(header, "name") && !find_column(header, "host") &&
         find_column(header, "ispublic osflavoraccessispublic ephemeral");
}

void read_flavors(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet) {
  const SheetRow& names = sheet.rows[header];
  const auto ram = find_column(names, "ram"), disk = find_column(names, "disk"), vcpus = find_column(names, "vcpus");
  const std::array keys{find_column(names, "id"), find_column(names, "name")};
  const CellReader numbers("point", sheet.separator);
  RowErrors errors(options, fleet);
  for (std::size_t i = header + 1; i < sheet.rows.size(); ++i)
    errors.attempt(sheet.where(sheet.rows[i]), [&, &row = sheet.rows[i]] {
      const auto read = [&](const Column& column, Dimension dimension, const char* unit) {
        return numbers.read(sheet.where(row) + ", column '" + column.header + "'", row[column.index], dimension, unit);
      };
      Flavor flavor;
      flavor.memory = Bytes(read(*ram, Dimension::size, "MiB"));
      if (vcpus) flavor.vcpus = static_cast<unsigned>(read(*vcpus, Dimension::count, ""));
      if (disk && options.local_disks) flavor.disk = Bytes(read(*disk, Dimension::size, "GiB"));
      for (const auto& key : keys)
        if (key) fleet.flavors[key_of(row[key->index])] = flavor;
    });
  errors.finish(sheet.file);
}

bool is_device_header(const SheetRow& header) {
  return find_column(header, "name") && find_column(header, "manufacturer devicetype") &&
         find_column(header, "rack site") && !find_column(header, "memory vcpus");
}

// Switches and power strips are devices, too.
void read_devices(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet) {
  const SheetRow& names = sheet.rows[header];
  Columns columns;
  for (const auto& [field, heading] : {std::pair("host", "name"),
                                       {"site", "site"},
                                       {"rack", "rack"},
                                       {"cluster", "cluster"},
                                       {"host_state", "status"}})
    if (const auto column = find_column(names, heading)) columns[field] = *column;
  const auto role = find_column(names, "role devicerole");
  Sheet hosts = empty_table(sheet, header);
  for (std::size_t i = header + 1; i < sheet.rows.size(); ++i) {
    const SheetRow& row = sheet.rows[i];
    const std::string& name = row[columns.at("host").index];
    const bool is_hypervisor = (role && lower_case(row[role->index]).contains("hypervisor")) ||
                               (columns.contains("cluster") && !is_blank(row[columns.at("cluster").index]));
    if (is_hypervisor || fleet.hosts.contains(key_of(name)))
      hosts.rows.push_back(row);
    else
      fleet.skip(sheet.where(row), "skipped devices without a VM, a cluster or the role Hypervisor", name);
  }
  if (hosts.rows.size() > 1) read_inventory(hosts, 0, columns, options, fleet);
}

}  // namespace dwcp::importer
