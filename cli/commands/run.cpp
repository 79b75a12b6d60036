// dwcp run: scenarios, in virtual time or live.
#include <memory>

#include "cli/command.hpp"
#include "scenarios/runner/runner.hpp"

namespace dwcp::cli {
namespace {

struct RunCommand {
  scenarios::RunOptions run;
  std::string seeds, versus;
  bool range = false;
};

ExitCode exit_code_of(scenarios::RunOutcome outcome) {
  switch (outcome) {
    case scenarios::RunOutcome::passed:
      return ExitCode::passed;
    case scenarios::RunOutcome::threshold_failed:
      return ExitCode::threshold_failed;
    case scenarios::RunOutcome::aborted:
      return ExitCode::aborted;
    case scenarios::RunOutcome::failed:
      break;
  }
  return ExitCode::failed;
}

}  // namespace

Run setup_run(CLI::App& app) {
  auto options = std::make_shared<RunCommand>();
  scenarios::RunOptions& run = options->run;
  app.add_option("FILE", run.files, "scenario files (docs/reference/scenario.md)");
  app.add_option("--suite", run.suites, "every scenario of a suite, such as internet (dwcp scenario list)")
      ->allow_extra_args(false)
      ->take_all();
  app.add_option("--scenarios", run.library, "directory of the suites")->capture_default_str();
  auto* seed = app.add_option("--seed", run.seed, "run with this seed instead of the scenario's");
  auto* seeds = app.add_option("--seeds", options->seeds, "run once with each seed of a range A..B")->excludes(seed);
  app.add_option("--repeat", run.repeat, "number of runs, with successive seeds")
      ->check(CLI::Range(1, 1'000'000))
      ->excludes(seeds);
  app.add_option("--set", run.overrides, "override a value of the scenario: key=value, such as engine.streams=4")
      ->allow_extra_args(false)
      ->take_all();
  const auto* jobs = app.add_option("--jobs", run.jobs, "parallel runs, across seeds and simulated scenarios")
                         ->check(CLI::Range(1, 1024))
                         ->capture_default_str();
  app.add_option("--out", run.out, "directory for results")->capture_default_str();
  app.add_flag("--json", run.json, "print result.json");
  app.add_flag("--quiet", run.quiet, "do not show progress");
  app.add_flag("!--no-report", run.report, "do not write any report.html");
  app.add_option("--versus", options->versus, "also simulate the same migrations with virsh migrate")
      ->check(CLI::IsMember({"qemu"}));
  const auto* range =
      app.add_flag("--range,!--no-range", options->range,
                   "also run the variants of the scenario's range; by default in a single run with a report");
  app.add_flag("--netns", run.network_namespaces, "live worlds: a network namespace for each host (needs root)");
  app.add_option("--trace", run.trace, "single run: write a trace for Perfetto (ui.perfetto.dev), in virtual time");
  auto* spans = app.add_option("--spans", run.spans, "single run: write the agents' distributed traces, for Jaeger");
  app.add_option("--spans-format", run.spans_format, "format of that file")
      ->check(CLI::IsMember({"otlp", "zipkin"}))
      ->needs(spans)
      ->capture_default_str();
  app.add_option("--pcap", run.captures, "single simulated run: directory for per-link packet captures, for Wireshark");
  app.add_option("--forecaster", run.forecaster,
                 "UNIX socket of your own bandwidth forecasting model (docs/forecasts.md)");
  return [options, jobs, range] {
    if (options->run.files.empty() && options->run.suites.empty())
      throw Error(Errc::bad_value, "nothing to run: name scenario files, or a suite with --suite");
    if (!options->seeds.empty()) options->run.seeds = scenarios::parse_seeds(options->seeds).value();
    if (!options->run.spans.empty()) options->run.overrides.emplace_back("agent.tracing.log=true");
    if (!options->versus.empty()) options->run.overrides.push_back("versus=" + options->versus);
    if (*range) options->run.range = options->range;
    if (*jobs) options->run.side_jobs = options->run.jobs;
    if (options->run.json) options->run.quiet = true;
    return exit_code_of(scenarios::run_scenarios(options->run));
  };
}

}  // namespace dwcp::cli
