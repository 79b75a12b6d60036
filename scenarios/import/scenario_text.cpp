// A fleet as YAML: one line per host and VM, and each assumption in one anchor.
#include "config/exact.hpp"
#include "config/yaml.hpp"
#include "engine/base/printable.hpp"
#include "scenarios/format/load.hpp"
#include "scenarios/format/paths.hpp"
#include "scenarios/import/completion.hpp"
#include "scenarios/import/import.hpp"
#include "scenarios/import/presets.hpp"

namespace dwcp::importer {
namespace {

using config::exact_text;
using config::yaml_scalar;

constexpr Bytes assumed_working_set = MiB(512);

template <class Names>
std::string yaml_list(const Names& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + yaml_scalar(name);
  return "[" + text + "]";
}

std::string dirty_rate_text(BitRate rate) {
  constexpr std::uint64_t megabyte = 8'000'000;
  return rate.value % megabyte == 0 ? std::to_string(rate.value / megabyte) + "MB/s" : exact_text(rate);
}

std::string topology_text(const Fleet& fleet, const NetworkText& network) {
  std::set<std::string> sites;
  std::string hosts;
  for (const auto& [key, host] : fleet.hosts) {
    hosts += "    " + yaml_scalar(host.name) + ": {";
    if (!host.site.empty()) hosts += "site: " + yaml_scalar(*sites.insert(host.site).first) + ", ";
    if (!host.rack.empty()) hosts += "rack: " + yaml_scalar(host.rack) + ", ";
    if (!host.pool.empty()) hosts += "pool: " + yaml_scalar(host.pool) + ", ";
    hosts += "memory: " + exact_text(*host.memory) + ", cores: " + std::to_string(*host.cores);
    if (!host.labels.empty()) hosts += ", has: " + yaml_list(host.labels);
    hosts += "}\n";
  }
  std::string text = "\ntopology:\n  host_profile: {transport_cost: true}\n";
  if (!sites.empty()) text += "  sites: " + yaml_list(sites) + "\n";
  if (!network.switches.empty()) text += "  switches: " + yaml_list(network.switches) + "\n";
  text += "  links:\n";
  for (const std::string& link : network.links) text += "    - " + link + "\n";
  return text + "  hosts:\n" + hosts;
}

std::string vm_keys(const FleetVm& vm) {
  std::string keys = "host: " + yaml_scalar(vm.host) + ", memory: " + exact_text(vm.memory);
  if (vm.vcpus) keys += ", vcpus: " + std::to_string(*vm.vcpus);
  if (!vm.dirty_rate) keys += ", dirty: *load";
  if (vm.dirty_rate > BitRate(0)) keys += ", dirty: {<<: *load, rate: " + dirty_rate_text(*vm.dirty_rate) + "}";
  keys += ", content: " + (vm.content.empty() ? "*content" : vm.content);
  if (const std::uint64_t untouched = vm.consumed ? 100 * (vm.memory - *vm.consumed).value / vm.memory.value : 0)
    keys += ", untouched: " + std::to_string(untouched) + "%";
  if (vm.disk > Bytes(0)) {
    const std::uint64_t used = std::min(vm.disk_used.value_or(*vm.disk), *vm.disk).value;
    keys += ", disks: {vda: {size: " + exact_text(*vm.disk) +
            ", filled: " + std::to_string((100 * used + vm.disk->value - 1) / vm.disk->value) + "%}}";
  }
  return vm.protect ? keys + ", protect: true" : keys;
}

std::string vms_text(Fleet& fleet, const Options& options) {
  std::map<std::string, unsigned> uses;  // of a name; with `group`, of the same keys
  for (const FleetVm& vm : fleet.vms) ++uses[options.group ? vm_keys(vm) : vm.name];
  std::ranges::stable_sort(fleet.vms, {}, &FleetVm::host);
  std::map<std::string, unsigned> taken;
  std::string text = "\nvms:\n";
  for (const FleetVm& vm : fleet.vms) {
    std::string name = vm.name, keys = vm_keys(vm);
    if (options.group) {
      const unsigned count = std::exchange(uses[keys], 0);
      if (count == 0) continue;
      name = vm.host + "-" + exact_text(vm.memory);
      keys += ", count: " + std::to_string(count);
    } else if (uses[name] > 1) {
      fleet.note("VMs that share a name are called NAME@HOST; check for duplicate rows", name);
      name += "@" + vm.host;
    }
    if (const unsigned number = ++taken[name]; number > 1) name += "_" + std::to_string(number);
    text += "  " + yaml_scalar(name) + ": {" + keys + "}\n";
  }
  return text;
}

void note_workload(Fleet& fleet, const Options& options) {
  if (!options.local_disks)
    fleet.note("assumed shared storage, so disks are not copied (--local-disks)");
  else if (std::ranges::none_of(fleet.vms, [](const FleetVm& vm) { return vm.disk > Bytes(0); }))
    reject("--local-disks", "no source has disk sizes; import a table with them (--column disk=HEADER)");
  for (const FleetVm& vm : fleet.vms) {
    if (!vm.dirty_rate && !options.dirty_rate)
      fleet.note("assumed a dirty rate of " + dirty_rate_text(typical_preset.dirty_rate) + " per VM (--dirty-rate)");
    if (vm.content.empty())
      fleet.note("assumed memory like a database server's, which zstd shrinks to about 40% (x-content)");
    if (!vm.vcpus) fleet.note("assumed " + std::to_string(scenarios::Vm().vcpus) + " vCPUs", vm.name);
    if (options.local_disks && !vm.disk) fleet.note("VMs without a disk size have no disk", vm.name);
    if (vm.disk && !vm.disk_used) fleet.note("assumed that disks are full (--column disk_used=HEADER)", vm.name);
  }
}

// Empty if nothing about the guests is assumed.
std::string range_text(const Fleet& fleet, const Options& options) {
  const bool rate =
      !options.dirty_rate && std::ranges::any_of(fleet.vms, [](const auto& vm) { return !vm.dirty_rate; });
  const bool content = std::ranges::any_of(fleet.vms, [](const auto& vm) { return vm.content.empty(); });
  if (!rate && !content) return "";
  std::string text = "range:\n";
  for (const Preset& preset : {light_preset, heavy_preset})
    text += std::string("  ") + preset.name + ": {" +
            (rate ? "x-load.rate: " + dirty_rate_text(preset.dirty_rate) : "") + (rate && content ? ", " : "") +
            (content ? std::string("x-content: {") + preset.content + "}" : "") + "}\n";
  if (content)
    text += std::string("  ") + incompressible_preset.name + ": {x-content: {" + incompressible_preset.content + "}}\n";
  return text;
}

std::string events_text(Fleet& fleet, const Options& options) {
  std::string text = "\nevents:\n  - {at: 30s, evacuate: " + build_evacuation(fleet, options) + "}\n";
  for (const auto& [key, host] : fleet.hosts)
    if (host.closed) text += "  - {at: 15s, close: {host: " + yaml_scalar(host.name) + "}}\n";
  return text;
}

// What shapes the result goes into the scenario's `assumptions`, and from there into its reports.
std::string notes_text(const std::vector<std::string>& notes) {
  std::string comments, assumptions;
  for (const std::string& note : notes) {
    if (note.starts_with("assumed ") || note.starts_with("skipped "))
      assumptions += "  - " + yaml_scalar(note) + "\n";
    else
      comments += "# Note: " + note + "\n";
  }
  return assumptions.empty() ? comments : comments + "assumptions:\n" + assumptions;
}

scenarios::Scenario validated(const std::string& yaml) {
  const auto document = config::parse_document(yaml, "the imported scenario");
  if (!document)
    throw Error(Errc::bad_value, document.error().detail + "; pass --group, or import a part of the fleet");
  auto scenario = scenarios::read_scenario(*document, "");
  if (!scenario) throw Error(Errc::bad_value, one_line(scenario.error().detail));
  return std::move(*scenario);
}

}  // namespace

Imported write_scenario(Fleet fleet, const Options& options) {
  for (const auto& [flag, rate] : {std::pair("--port-rate", options.port_rate),
                                   {"--uplink-rate", options.uplink_rate},
                                   {"--wan-rate", options.wan_rate}})
    if (rate == BitRate(0)) reject(flag, "the rate is 0; expected one such as 10Gbit/s");
  const bool has_own_vms = !fleet.vms.empty();
  complete_hosts(fleet, options);
  note_workload(fleet, options);
  NetworkText network = build_network(fleet, options);
  const BitRate dirty_rate = options.dirty_rate.value_or(typical_preset.dirty_rate);
  network.anchors["load"] = std::string(dirty_rate.value > 0 ? "pattern: zipf, " : "") +
                            "rate: " + dirty_rate_text(dirty_rate) +
                            ", working_set: " + exact_text(assumed_working_set);
  network.anchors["content"] = typical_preset.content;

  std::string body = "name: " + yaml_scalar(printable(options.name)) +
                     "\nabout: " + yaml_scalar(printable("Imported from " + abridged(fleet.sources))) +
                     "\nduration: 7d\n" + (has_own_vms ? "fidelity: fleet\n" : "");
  body += fleet.rules.empty() ? "cluster: {}\n\n" : "cluster: {rules: " + yaml_list(fleet.rules) + "}\n\n";
  for (const auto& [name, keys] : network.anchors) body += "x-" + name + ": &" + name + " {" + keys + "}\n";
  body += range_text(fleet, options) + events_text(fleet, options);
  body += topology_text(fleet, network) + vms_text(fleet, options);

  const scenarios::Topology topology = validated(body).topology;
  const std::string& first = topology.hosts.begin()->first;
  const auto reached = scenarios::reached_from(topology, first);
  for (const auto& [name, host] : topology.hosts)
    if (name != first && !std::ranges::binary_search(reached, name))
      fleet.note("hosts without a route to " + first, name);

  for (const Ledger::Entry& entry : fleet.ledger.entries())
    if (entry.state == Ledger::State::open) fleet.note("skipped input for no known reason, which is a bug", entry.item);

  Imported imported{{}, {}, topology.hosts.size(), fleet.vms.size(), topology.links.size()};
  for (const auto& [key, host] : fleet.hosts)
    if (host.is_spare && imported.added_host.empty()) imported.added_host = host.name;
  imported.ledger = fleet.ledger.entries();
  for (const FleetVm& vm : fleet.vms) imported.memory += vm.memory;
  for (const auto& [remark, subjects] : fleet.notes)
    imported.notes.push_back(
        printable(remark + (subjects.empty() ? "" : ": " + abridged({subjects.begin(), subjects.end()}))));
  imported.yaml = notes_text(imported.notes) + body;
  if (imported.yaml.size() > config::document_bytes_max) validated(imported.yaml);  // the notes count too
  return imported;
}

}  // namespace dwcp::importer
