// One reader for each kind of source. All throw Error(bad_value) with the file, the line and the remedy.
#pragma once

#include "scenarios/import/columns.hpp"

namespace dwcp::importer {

// `header` is an index into the sheet's rows. No required field may be missing from `columns`.
void read_inventory(const Sheet& sheet, std::size_t header, Columns columns, const Options& options, Fleet& fleet);

// Reads an inventory as its platform means it: RVTools, Proxmox VE, OpenStack, NetBox, or none of them.
void read_platform_inventory(const Sheet& sheet, std::size_t header, Columns columns, const Options& options,
                             Fleet& fleet);
// OpenStack's flavors, which are read before the servers.
bool is_flavor_header(const SheetRow& header);
void read_flavors(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet);
// NetBox's devices, which are read after the VMs.
bool is_device_header(const SheetRow& header);
void read_devices(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet);

// RVTools' sheets that add to its VMs and hosts, and are read after those.
enum class RvtoolsDetail { adapters, memory, datastores };
std::optional<RvtoolsDetail> rvtools_detail_of(const SheetRow& header);
void read_rvtools_detail(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet);

// Whether this row heads a latency matrix, or a list with the columns from, to and rtt.
bool is_latency_header(const Sheet& sheet, std::size_t header);
void read_latencies(const Sheet& sheet, std::size_t header, const Options& options, Fleet& fleet);

// libvirt domains or GraphML. `text` is the decoded source.
void read_xml(const Source& source, const std::string& text, const Options& options, Fleet& fleet);

}  // namespace dwcp::importer
