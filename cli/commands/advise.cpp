// dwcp advise: what limits a scenario, and which changes make it faster.
#include <unistd.h>

#include <iostream>
#include <nlohmann/json.hpp>

#include "cli/command.hpp"
#include "cli/import/files.hpp"
#include "cli/simulations.hpp"
#include "scenarios/advise/advice_text.hpp"
#include "scenarios/format/load.hpp"

namespace dwcp::cli {
namespace {

struct AdviseCommand {
  std::filesystem::path file, results;
  std::vector<std::string> overrides;
  std::optional<std::uint64_t> seed;
  std::string deadline;
  unsigned jobs = 0;
  bool json = false, quiet = false;
};

// With --results the caller simulates, as dwcp.advise does on Dask. The file lists pairs of overrides and the path of
// their result.json. If some are missing, the output is {"needs": [OVERRIDES...]}, and the caller asks again.
struct MissingRuns : std::exception {
  std::vector<std::vector<std::string>> overrides;
};

std::vector<reports::Result> look_up_results(const std::filesystem::path& file,
                                             const std::vector<scenarios::Scenario>& batch) {
  const auto read = [](const std::filesystem::path& path) {
    return read_input(path, MiB(1024), "advise a smaller scenario");
  };
  std::map<std::vector<std::string>, std::string> known;
  try {
    nlohmann::json::parse(read(file)).get_to(known);
  } catch (const nlohmann::json::exception& error) {
    throw Error(Errc::bad_value, file.string() + ": " + error.what());
  }
  MissingRuns missing;
  std::vector<reports::Result> results;
  for (const scenarios::Scenario& scenario : batch) {
    const auto found = known.find(scenario.overrides);
    if (found == known.end()) {
      missing.overrides.push_back(scenario.overrides);
      continue;
    }
    results.push_back(reports::parse_result(read(found->second)).value());
    results.back().file = scenario.file;
    results.back().overrides = scenario.overrides;
  }
  if (!missing.overrides.empty()) throw std::move(missing);
  return results;
}

ExitCode run_advise(const AdviseCommand& command) {
  std::optional<Duration> deadline;
  if (!command.deadline.empty()) deadline = parse_duration(command.deadline).value();
  const std::vector<scenarios::Scenario> points = scenarios::load_sweep(command.file, command.overrides).value();
  if (!points.front().swept.empty())
    throw Error(Errc::bad_value,
                "advice is for one scenario, and this one has a sweep; choose a point, as with --set " +
                    points.front().swept.front());
  if (points.front().world != scenarios::WorldKind::sim)
    throw Error(Errc::bad_value, "advice needs a simulated world; pass --set world=sim");
  const scenarios::InterruptGuard guard;
  try {
    const advice::Advice advice = advice::advise(points.front(), deadline, [&](const auto& batch) {
      return command.results.empty() ? simulate_all(batch, command.jobs, command.quiet || command.json, command.seed)
                                     : look_up_results(command.results, batch);
    });
    std::cout << (command.json ? advice_json(advice) : advice_text(advice, reports::style_of(STDOUT_FILENO)));
    return !deadline || advice.meets_deadline || advice.smallest ? ExitCode::passed : ExitCode::threshold_failed;
  } catch (const MissingRuns& missing) {
    std::cout << nlohmann::json{{"needs", missing.overrides}} << '\n';
    return ExitCode::passed;
  }
}

}  // namespace

Run setup_advise(CLI::App& app) {
  const auto command = std::make_shared<AdviseCommand>();
  app.add_option("FILE", command->file, "the scenario")->required();
  app.add_option("--deadline", command->deadline,
                 "name the smallest change that finishes within this time, such as 10min");
  app.add_option("--set", command->overrides, "override a value of the scenario: key=value")
      ->allow_extra_args(false)
      ->take_all();
  app.add_option("--seed", command->seed, "run with this seed instead of the scenario's");
  app.add_option("--jobs", command->jobs, "parallel runs; default: one for each CPU")->check(CLI::Range(1, 1024));
  app.add_flag("--json", command->json, "print the limits and the changes as JSON");
  app.add_flag("--quiet", command->quiet, "do not show progress");
  app.add_option("--results", command->results)->group("");
  return [command] { return run_advise(*command); };
}

}  // namespace dwcp::cli
