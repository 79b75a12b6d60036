#include "cli/import/import_command.hpp"

#include <iostream>
#include <nlohmann/json.hpp>

#include "cli/import/files.hpp"
#include "cli/import/fleet_input.hpp"
#include "engine/base/printable.hpp"
#include "scenarios/runner/shell_words.hpp"

namespace dwcp::cli {
namespace {

struct ImportCommand : FleetInput {
  std::filesystem::path out;
  std::string name;
  bool force = false, json = false;
};

nlohmann::ordered_json ledger_json(const std::vector<importer::Ledger::Entry>& entries) {
  using State = importer::Ledger::State;
  nlohmann::ordered_json json{{"used", std::ranges::count(entries, State::used, &importer::Ledger::Entry::state)},
                              {"skipped", nlohmann::ordered_json::array()},
                              {"unaccounted", nlohmann::ordered_json::array()}};
  for (const importer::Ledger::Entry& entry : entries) {
    if (entry.state == State::open) json["unaccounted"].push_back(entry.item);
    if (entry.state == State::skipped) json["skipped"].push_back({{"item", entry.item}, {"reason", entry.reason}});
  }
  return json;
}

void print_import(const ImportCommand& command, const importer::Imported& imported) {
  if (command.json) {
    std::cout << nlohmann::ordered_json{{"hosts", imported.hosts},
                                        {"vms", imported.vms},
                                        {"links", imported.links},
                                        {"memory_bytes", imported.memory.value},
                                        {"notes", imported.notes},
                                        {"yaml", imported.yaml},
                                        {"ledger", ledger_json(imported.ledger)}}
                     .dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace)
              << '\n';
  } else if (command.out.empty()) {
    std::cout << imported.yaml;
  } else {
    std::cout << "wrote " << printable(command.out.string()) << ": " << imported.hosts << " hosts, " << imported.vms
              << (imported.vms == 1 ? " VM" : " VMs") << " with " << to_string(imported.memory) << '\n';
    for (const std::string& note : imported.notes) std::cout << "  " << note << '\n';
    const std::string file = printable(scenarios::shell_quoted(command.out.string()));
    std::cout << "run it: dwcp run " << file << "\nsee what to change: dwcp advise " << file << '\n';
  }
}

ExitCode run_import(ImportCommand command) {
  check_output(command.out, command.force);
  importer::Options& options = command.options;
  if (!command.out.empty()) options.name = "imported/" + importer::identifier(command.out.stem().string());
  if (!command.name.empty()) options.name = command.name;
  const importer::Imported imported = importer::write_scenario(read_fleet(command, command.out), options);
  if (!command.out.empty()) write_output(command.out, imported.yaml);
  print_import(command, imported);
  return ExitCode::passed;
}

}  // namespace

Run setup_scenario_import(CLI::App& app) {
  const auto command = std::make_shared<ImportCommand>();
  importer::Options& options = command->options;
  add_fleet_options(app, *command);
  const auto out = app.add_option("-o,--out", command->out, "the scenario file; standard output by default");
  app.add_flag("--force", command->force, "overwrite the scenario file")->needs(out);
  app.add_option("--name", command->name, "the scenario's suite/name");
  app.add_option("--evacuate", options.evacuate, "the host, rack or site to evacuate; the fullest host by default");
  app.add_flag("--json", command->json, "print counts, notes and the scenario as JSON");
  return [command] { return run_import(*command); };
}

}  // namespace dwcp::cli
