// dwcp capacity: whether every host of a fleet can be drained, and how long that takes.
#include <unistd.h>

#include <iostream>
#include <nlohmann/json.hpp>

#include "cli/import/files.hpp"
#include "cli/import/fleet_input.hpp"
#include "cli/simulations.hpp"
#include "config/yaml.hpp"
#include "engine/base/printable.hpp"
#include "reports/html_page.hpp"
#include "reports/report.hpp"
#include "scenarios/capacity/capacity_text.hpp"
#include "scenarios/capacity/confirmation.hpp"
#include "scenarios/format/load.hpp"
#include "scenarios/import/cells.hpp"
#include "scenarios/runner/interrupt.hpp"

namespace dwcp::cli {
namespace {

struct CapacityCommand : FleetInput {
  capacity::Options assessment;
  std::vector<std::string> overrides;
  std::string maintenance = "10min", deadline;
  std::filesystem::path report = "capacity.html", results;
  std::optional<unsigned> confirm;
  unsigned jobs = 0;
  bool json = false, quiet = false, no_report = false, has_import_options = false;
};

scenarios::Scenario scenario_of_text(const std::string& text) {
  const auto document = std::make_shared<const config::Document>(config::parse_document(text, "the fleet").value());
  scenarios::Scenario scenario = scenarios::read_scenario(*document, "").value();
  scenario.document = document;
  return scenario;
}

scenarios::Scenario imported_scenario(CapacityCommand& command) {
  constexpr std::size_t named_vms_max = 6000;  // more do not fit into a scenario file
  importer::Fleet fleet = read_fleet(command, command.no_report ? "" : command.report);
  if (fleet.vms.empty()) throw Error(Errc::bad_value, "the input has no running VM; add an inventory");
  command.options.group = command.options.group || fleet.vms.size() > named_vms_max;
  const importer::Imported imported = importer::write_scenario(std::move(fleet), command.options);
  const scenarios::Scenario scenario = scenario_of_text(imported.yaml);
  // An import gives a single host a destination.
  if (command.options.spare_hosts == 0 && !imported.added_host.empty())
    command.assessment.without.insert(imported.added_host);
  command.assessment.scope_is_everywhere =
      command.options.scope == "everywhere" || command.options.shared_storage == "everywhere";
  return command.overrides.empty() ? scenario : scenarios::with_overrides(scenario, command.overrides).value();
}

scenarios::Scenario capacity_input(CapacityCommand& command) {
  const auto is_scenario = [](const std::string& path) {
    return importer::is_one_of(importer::lower_case(std::filesystem::path(path).extension()), {".yaml", ".yml"});
  };
  if (std::ranges::none_of(command.paths, is_scenario)) return imported_scenario(command);
  if (command.paths.size() > 1 || command.has_import_options)
    throw Error(Errc::bad_value, "a scenario takes no other files or import options; change it with --set");
  const std::vector<scenarios::Scenario> points = scenarios::load_sweep(command.paths[0], command.overrides).value();
  if (!points.front().swept.empty())
    throw Error(Errc::bad_value, "this scenario has a sweep; choose a point, as with --set " + points.front().swept[0]);
  return points.front();
}

// With --results the caller simulates, as dwcp.capacity does on Dask. The file maps hosts to the paths of their
// result.json. Returns the scenarios of the hosts that it lacks.
nlohmann::json take_results(const std::filesystem::path& file, const std::vector<capacity::HostDrain*>& hosts,
                            const std::vector<std::string>& texts) {
  const auto read = [](const std::string& path) { return read_input(path, MiB(1024), "confirm fewer hosts"); };
  const auto known = nlohmann::json::parse(read(file), nullptr, false);
  nlohmann::json needs = nlohmann::json::object();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (known.is_object() && known.contains(hosts[i]->name) && known[hosts[i]->name].is_string())
      hosts[i]->simulated = capacity::simulated_drain(reports::parse_result(read(known[hosts[i]->name])).value());
    else
      needs[hosts[i]->name] = texts[i];
  }
  return needs;
}

ExitCode run_capacity(CapacityCommand command) {
  command.assessment.maintenance = parse_duration(command.maintenance).value();
  if (!command.deadline.empty()) command.assessment.deadline = parse_duration(command.deadline).value();
  const scenarios::Scenario scenario = capacity_input(command);
  capacity::Capacity result = capacity::assess(scenario, command.assessment);
  if (!command.paths.empty()) result.scenario = importer::abridged(command.paths);
  if (command.cluster) result.scenario = "the live cluster";

  const std::vector<capacity::HostDrain*> hosts = capacity::slowest_hosts(result, command.confirm);
  std::vector<std::string> texts;
  texts.reserve(hosts.size());
  for (const capacity::HostDrain* host : hosts) texts.push_back(drain_scenario(scenario, command.assessment, *host));
  if (command.results.empty()) {
    std::vector<scenarios::Scenario> batch;
    std::ranges::transform(texts, std::back_inserter(batch), scenario_of_text);
    const scenarios::InterruptGuard guard;
    const std::vector<reports::Result> results = simulate_all(batch, command.jobs, command.quiet || command.json);
    for (std::size_t i = 0; i < hosts.size(); ++i) hosts[i]->simulated = capacity::simulated_drain(results[i]);
  } else if (const nlohmann::json needs = take_results(command.results, hosts, texts); !needs.empty()) {
    std::cout << nlohmann::json{{"needs", needs}} << '\n';
    return ExitCode::passed;
  }

  const std::string json = capacity_json(result);
  std::cout << (command.json ? json : capacity_text(result, reports::style_of(STDOUT_FILENO))) << std::flush;
  if (!command.no_report) {
    reports::write_report(command.report, reports::html_page("Capacity of " + result.scenario, json));
    if (!command.json) std::cout << "  report: " << printable(command.report.string()) << "\n\n";
  }
  return result.passed() ? ExitCode::passed : ExitCode::threshold_failed;
}

}  // namespace

Run setup_capacity(CLI::App& app) {
  const auto command = std::make_shared<CapacityCommand>();
  add_fleet_options(app, *command, "a scenario, or ");
  const std::vector<CLI::Option*> of_import = app.get_options([](CLI::Option* one) { return !one->get_positional(); });
  app.add_option("--set", command->overrides, "override a value of the scenario: key=value")
      ->allow_extra_args(false)
      ->take_all();
  app.add_option("--at-once", command->assessment.at_once, "concurrent migrations from one host; 2 for an inventory")
      ->check(CLI::Range(1, 256));
  app.add_option("--maintenance", command->maintenance, "how long a drained host is away in a patch round")
      ->capture_default_str();
  app.add_option("--deadline", command->deadline, "fail if a host takes longer to drain, such as 30min");
  app.add_flag("--racks", command->assessment.requires_racks, "fail unless each cluster can also lose any rack");
  app.add_option("--confirm", command->confirm,
                 "simulate so many of the slowest hosts; default: one to three, by size");
  app.add_option("--jobs", command->jobs, "parallel simulations; default: one for each CPU")
      ->check(CLI::Range(1, 1024));
  const auto report = app.add_option("--report", command->report, "the HTML report")->capture_default_str();
  app.add_flag("--no-report", command->no_report, "write no HTML report")->excludes(report);
  app.add_flag("--json", command->json, "print clusters, hosts and racks as JSON");
  app.add_flag("--quiet", command->quiet, "do not show progress");
  app.add_option("--results", command->results)->group("");
  return [command, of_import] {
    command->has_import_options =
        std::ranges::any_of(of_import, [](const CLI::Option* one) { return one->count() > 0; });
    return run_capacity(*command);
  };
}

}  // namespace dwcp::cli
