// dwcp calibrate: a host profile for scenarios, from past migrations.
#include <unistd.h>

#include <iostream>
#include <thread>

#include "cli/agent/api_client.hpp"
#include "cli/command.hpp"
#include "cli/import/files.hpp"
#include "config/yaml.hpp"
#include "engine/api/messages/cluster.hpp"
#include "engine/base/printable.hpp"
#include "reports/text.hpp"
#include "scenarios/calibrate/profile_text.hpp"
#include "scenarios/calibrate/replay.hpp"

namespace dwcp::cli {
namespace {

struct CalibrateCommand {
  calibration::HistoryOptions history;
  std::vector<std::filesystem::path> files;
  std::filesystem::path out;
  std::string socket = default_control_socket;
  unsigned jobs = std::clamp(std::thread::hardware_concurrency() / 2, 1U, 4U);  // the host may be running guests
  bool force = false, json = false;
};

std::vector<calibration::HistoryFile> history_files(const CalibrateCommand& command) {
  if (command.files.empty()) return {{"the cluster", ApiClient(command.socket).send(v1::get_state())}};
  std::vector<calibration::HistoryFile> files;
  for (const auto& file : command.files) {
    check_not_output(file, command.out);
    files.push_back({file.string(), read_input(file, calibration::history_size_max, "pass only recent migrations")});
  }
  return files;
}

ExitCode run_calibration(const CalibrateCommand& command) {
  check_output(command.out, command.force);
  const calibration::History history = calibration::read_history(history_files(command), command.history);
  unsigned pass = 0;
  const auto result = calibration::calibrate(history, [&](const auto& migrations, const auto& profile) {
    if (reports::is_terminal(STDERR_FILENO)) std::cerr << "simulating: pass " << ++pass << " of about 10\n";
    return calibration::replay(migrations, profile, command.jobs);
  });
  if (!command.out.empty()) write_output(command.out, calibration::profile_file(result));
  if (command.json)
    std::cout << calibration::calibration_json(result);
  else if (command.out.empty())
    std::cout << calibration::profile_file(result);
  else
    std::cout << calibration::calibration_table(result) << "\nwrote the profile; use it in a scenario with\n  include: "
              << config::yaml_scalar(printable(command.out.string())) << '\n';
  return ExitCode::passed;
}

}  // namespace

Run setup_calibrate(CLI::App& app) {
  const auto command = std::make_shared<CalibrateCommand>();
  const auto files = app.add_option(
      "FILE", command->files,
      "saved output of dwcp status --cluster --json or dwcp migrate --json; default: ask this host's cluster");
  app.add_option("--socket", command->socket, "control socket of this host's agent")
      ->capture_default_str()
      ->excludes(files);
  const auto out = app.add_option("-o,--out", command->out, "the profile's file; standard output by default");
  app.add_flag("--force", command->force, "overwrite the profile's file")->needs(out);
  app.add_option("--host", command->history.hosts, "use only migrations among these hosts: a,b,c")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->take_all();
  app.add_option("--last", command->history.last, "use this many of the newest usable migrations")
      ->capture_default_str()
      ->check(CLI::Range(3, 1000));
  app.add_option("--cores", command->history.cores, "cores of each host; default: as the cluster reports")
      ->check(CLI::Range(1, 1024));
  app.add_option_function<std::string>(
      "--port-rate",
      [command](const std::string& text) {
        const auto rate = parse_bit_rate(text);
        if (!rate || rate->value == 0)
          throw CLI::ValidationError("--port-rate", rate ? "must be above 0" : rate.error().detail);
        command->history.port_rate = *rate;
      },
      "rate of LAN links that a migration did not fill, such as 25Gbps; default: as the cluster reports");
  app.add_option("--jobs", command->jobs, "simulations at once; default: half the CPUs, at most 4")
      ->check(CLI::Range(1, 256));
  app.add_flag("--json", command->json, "print the profile, its errors and the held-out migrations as JSON");
  return [command] { return run_calibration(*command); };
}

}  // namespace dwcp::cli
