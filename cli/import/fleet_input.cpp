#include "cli/import/fleet_input.hpp"

#include "cli/agent/control_client.hpp"
#include "cli/import/files.hpp"
#include "cli/import/live_fleet.hpp"
#include "scenarios/import/cells.hpp"

namespace dwcp::cli {
namespace {

std::set<std::filesystem::path> source_files_at(const std::filesystem::path& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return {path};
  std::set<std::filesystem::path> files;
  for (std::filesystem::recursive_directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    // libvirt's autostart directory links to domains that are listed already. Excel's lock files start with "~$".
    if (name.starts_with('.') || name.starts_with("~$") || name == "autostart")
      entry.disable_recursion_pending();
    else if (importer::is_one_of(importer::lower_case(entry->path().extension().string()),
                                 {".xlsx", ".csv", ".tsv", ".json", ".xml", ".graphml"}))
      files.insert(entry->path());
  }
  if (error) importer::reject(path.string(), error.message());
  if (files.empty())
    importer::reject(path.string(), "the directory has no .xlsx, .csv, .tsv, .json, .xml or .graphml file");
  return files;
}

std::vector<importer::Source> import_sources(const FleetInput& input, const std::filesystem::path& out) {
  std::vector<importer::Source> sources;
  std::set<std::pair<std::string, std::filesystem::path>> seen;
  for (const std::string& argument : input.paths) {
    std::error_code error;
    const std::size_t equals = std::filesystem::exists(argument, error) ? std::string::npos : argument.find('=');
    const std::filesystem::path named = argument.substr(equals + 1);
    for (const auto& file : source_files_at(named)) {
      check_not_output(file, out);
      std::string host =
          equals == std::string::npos ? file.parent_path().filename().string() : argument.substr(0, equals);
      if (host.starts_with('.')) host.clear();
      const bool may_be_unrelated =
          file != named && importer::is_one_of(importer::lower_case(file.extension().string()), {".xlsx", ".json"});
      if (seen.emplace(host, file.lexically_normal()).second)
        sources.push_back({file.string(), read_input(file, importer::source_size_max, "remove unused columns or rows"),
                           host, may_be_unrelated, file != named});
    }
  }
  return sources;
}

void add_assumption_options(CLI::App& app, importer::Options& options) {
  const auto quantity = [&](const char* flag, auto& into, auto parse, const char* about) {
    app.add_option_function<std::string>(
        flag,
        [&into, flag, parse](const std::string& text) {
          const auto value = parse(text);
          if (!value) throw CLI::ValidationError(flag, value.error().detail);
          into = *value;
        },
        about);
  };
  quantity("--port-rate", options.port_rate, parse_bit_rate, "rate of host ports that no source gives, such as 25Gbps");
  quantity("--uplink-rate", options.uplink_rate, parse_bit_rate, "rate of each rack's uplink; unlimited by default");
  quantity("--wan-rate", options.wan_rate, parse_bit_rate, "rate between sites, where no source gives one");
  quantity("--wan-delay", options.wan_delay, parse_duration, "one-way delay between sites, where no source gives one");
  quantity("--dirty-rate", options.dirty_rate, parse_bit_rate, "dirty rate of VMs that have none, such as 50MB/s");
  quantity("--host-memory", options.host_memory, parse_bytes, "memory of hosts that have none, such as 512GiB");
  app.add_option("--host-cores", options.host_cores, "cores of hosts that have none")->check(CLI::Range(1, 1024));
  app.add_option("--overcommit", options.overcommit, "multiply the memory of each host by this factor")
      ->check(CLI::Range(0.1, 100.0));
  app.add_option("--spare-hosts", options.spare_hosts, "add empty hosts like the largest one")
      ->check(CLI::Range(0, 1000));
}

}  // namespace

void add_fleet_options(CLI::App& app, FleetInput& input, const std::string& also) {
  importer::Options& options = input.options;
  input.socket = default_control_socket;
  const auto paths = app.add_option("PATH", input.paths,
                                    also +
                                        "inventories (.xlsx, CSV, JSON, Markdown), latency matrices, GraphML, "
                                        "libvirt XML (also HOST=PATH), or directories");
  const auto cluster = app.add_flag("--cluster", input.cluster, "import this host's live cluster")->excludes(paths);
  app.add_option("--socket", input.socket, "control socket of this host's agent")
      ->capture_default_str()
      ->needs(cluster);
  const auto measure =
      app.add_flag("--measure", input.measure, "also probe the paths, which fills each for seconds")->needs(cluster);
  app.add_flag("!--no-sample", input.sample, "do not sample the guests' memory content and dirty rates")
      ->needs(cluster)
      ->excludes(measure);
  app.add_option("--column", options.columns, "FIELD=HEADER or FIELD=HEADER:UNIT, such as memory=RAM:GiB; repeatable")
      ->allow_extra_args(false)
      ->excludes(cluster);
  app.add_option("--decimal", options.decimal, "the decimal mark of ambiguous numbers")
      ->check(CLI::IsMember({"point", "comma"}));
  app.add_option("--latency-unit", options.latency_unit, "unit of bare latencies; ms by default");
  app.add_option("--rate-unit", options.rate_unit, "unit of bare link rates, such as Mbit/s");
  app.add_flag("--one-way", options.one_way, "the latency matrix has one-way delays instead of round-trip times");
  app.add_flag("--powered-off", options.powered_off, "import VMs that are not running as if they were");
  const auto local = app.add_flag("--local-disks", options.local_disks, "import disk sizes, and copy the disks");
  app.add_option("--shared-storage", options.shared_storage, "which hosts share storage; VMs stay among them")
      ->check(CLI::IsMember({"cluster", "site", "everywhere"}))
      ->excludes(local);
  app.add_option("--scope", options.scope, "how far VMs may move; within their cluster by default")
      ->check(CLI::IsMember({"cluster", "site", "everywhere"}))
      ->excludes("--shared-storage");
  app.add_flag("--strict", options.strict, "stop at a bad row instead of skipping it");
  app.add_flag("--group", options.group, "merge a host's identical VMs into one line, dropping their names")
      ->excludes(cluster);
  add_assumption_options(app, options);
}

importer::Fleet read_fleet(const FleetInput& input, const std::filesystem::path& out) {
  if (input.paths.empty() && !input.cluster)
    throw Error(Errc::bad_value, "there is nothing to import; name files, or pass --cluster");
  return input.cluster ? read_live_fleet(input.socket, {input.sample, input.measure}, input.options)
                       : importer::read_sources(import_sources(input, out), input.options);
}

}  // namespace dwcp::cli
