#include "scenarios/runner/runner.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <fstream>
#include <iostream>
#include <list>
#include <set>

#include "engine/api/span.hpp"
#include "reports/perfetto.hpp"
#include "reports/progress_line.hpp"
#include "reports/report.hpp"
#include "scenarios/format/load.hpp"
#include "scenarios/runner/interrupt.hpp"
#include "scenarios/runner/job.hpp"
#include "scenarios/runner/result_folder.hpp"
#include "scenarios/runner/shell_words.hpp"

namespace dwcp::scenarios {
namespace {

using Clock = std::chrono::steady_clock;
using reports::Verdict;

constexpr auto redraw_interval = std::chrono::milliseconds(100);

std::string reproduce_line(const RunOptions& options, const Scenario& scenario, std::uint64_t seed) {
  std::string line = "dwcp run " + shell_quoted(scenario.file.string()) + " --seed " + std::to_string(seed);
  for (const auto* assignments : {&options.overrides, &scenario.swept})
    for (const std::string& assignment : *assignments) line += " --set " + shell_quoted(assignment);
  if (options.network_namespaces) line += " --netns";
  if (!options.forecaster.empty()) line += " --forecaster " + shell_quoted(options.forecaster.string());
  return line;
}

void write_trace(const std::filesystem::path& folder, const std::filesystem::path& file) {
  std::ifstream events(folder / "events.jsonl");
  std::ofstream trace(file, std::ios::binary | std::ios::trunc);
  reports::write_perfetto(events, trace);
  trace.close();
  if (!trace) throw Error(Errc::storage_failed, "'" + file.string() + "' could not be written");
}

void write_spans(const std::filesystem::path& folder, const RunOptions& options) {
  std::ifstream events(folder / "events.jsonl");
  std::vector<api::Span> spans;
  for (std::string line; std::getline(events, line);)
    if (auto span = api::span_in_event(line)) spans.push_back(std::move(*span));
  std::ofstream file(options.spans, std::ios::binary | std::ios::trunc);
  file << (options.spans_format == "zipkin" ? api::zipkin_json(spans) : api::otlp_json(spans)) << '\n';
  file.close();
  if (!file) throw Error(Errc::storage_failed, "'" + options.spans.string() + "' could not be written");
}

// Throws Error(bad_value) when what is asked for needs one run, and there are several.
void check_single(const RunOptions& options, const std::vector<std::vector<Scenario>>& loaded) {
  if (options.trace.empty() && options.captures.empty() && options.spans.empty()) return;
  std::uint64_t runs = 0;
  for (const auto& scenarios : loaded)
    for (const Scenario& scenario : scenarios)
      runs +=
          options.seeds ? options.seeds->second - options.seeds->first + 1 : options.repeat.value_or(scenario.repeat);
  if (runs != 1)
    throw Error(Errc::bad_value, std::string(!options.spans.empty()  ? "--spans"
                                             : options.trace.empty() ? "--pcap"
                                                                     : "--trace") +
                                     " requires a single run, got " + std::to_string(runs) +
                                     "; name one file, with --seed and --set for one point of a sweep");
  if (!options.captures.empty() && loaded.front().front().world == WorldKind::live)
    throw Error(Errc::bad_value, "--pcap is for simulated worlds; capture a live one with tcpdump");
  if (!options.captures.empty() && loaded.front().front().fidelity != Fidelity::packet)
    throw Error(Errc::bad_value, "--pcap needs packets: --set fidelity=packet");
  if (!options.captures.empty()) std::filesystem::create_directories(options.captures);
}

// All runs of one scenario. `alone`: it is the only one, and shows them in full.
class Batch {
 public:
  Batch(const RunOptions& options, const RunWorld& run_world, Scenario scenario, bool alone)
      : options_(options),
        run_world_(run_world),
        alone_(alone),
        scenario_(std::move(scenario)),
        out_(reports::style_of(STDOUT_FILENO)) {
    const std::uint64_t first = options.seeds ? options.seeds->first : options.seed.value_or(scenario_.seed);
    const std::uint64_t count =
        options.seeds ? options.seeds->second - first + 1 : options.repeat.value_or(scenario_.repeat);
    for (std::uint64_t i = 0; i < count; ++i) seeds_.push_back(first + i);
  }

  const Scenario& scenario() const { return scenario_; }
  bool has_begun() const { return started_ > 0; }
  bool has_more() const { return started_ < seeds_.size(); }
  std::size_t running() const { return running_.size(); }
  bool is_live() const { return scenario_.world == WorldKind::live; }

  void start_next() {
    if (started_ == 0) {
      began_ = Clock::now();
      time_ = folder_time();
    }
    const std::uint64_t seed = seeds_[started_++];
    Job job{scenario_,
            seed,
            make_result_folder(options_.out, scenario_.name, time_, seed),
            reproduce_line(options_, scenario_, seed),
            options_.network_namespaces,
            options_.captures,
            true,
            options_.report,
            options_.forecaster};
    const bool single = alone_ && seeds_.size() == 1;
    job.range = options_.range.value_or(single && options_.report);
    job.side_jobs = single ? options_.side_jobs : 1;
    running_.emplace_back(std::move(job), run_world_);
  }

  void add_to(std::vector<pollfd>& descriptors) const {
    for (const JobProcess& process : running_) descriptors.push_back({process.descriptor(), POLLIN, 0});
  }

  void take_progress() {
    for (auto it = running_.begin(); it != running_.end();) {
      if (it->take_progress()) {
        ++it;
        continue;
      }
      finished_.push_back({it->job().folder, it->result()});
      if (finished_.back().result.verdict != Verdict::passed) ++failed_;
      it = running_.erase(it);
    }
  }

  double wall_s() const { return std::chrono::duration<double>(Clock::now() - began_).count(); }

  std::string progress_text(const reports::Style& style) const {
    if (seeds_.size() == 1)
      return running_.empty() ? "" : reports::render_progress(running_.front().progress(), scenario_.name, style);
    double partly_done = 0;
    for (const JobProcess& process : running_) partly_done += process.progress().migrated;
    return reports::render_progress(finished_.size(), failed_, seeds_.size(), wall_s(), scenario_.name, style,
                                    partly_done);
  }

  // What finished, by seed; not empty unless interrupted.
  std::vector<reports::FinishedRun> finish() {
    running_.clear();
    std::sort(finished_.begin(), finished_.end(),
              [](const auto& a, const auto& b) { return a.result.seed < b.result.seed; });
    std::vector<reports::Result> results;
    for (const reports::FinishedRun& finished : finished_) {
      results.push_back(finished.result);
      if (options_.json) std::cout << reports::to_json(finished.result);
      if (!options_.trace.empty()) write_trace(finished.folder, options_.trace);
      if (!options_.spans.empty()) write_spans(finished.folder, options_);
    }
    if (!options_.json && alone_) {
      if (seeds_.size() == 1 && !finished_.empty())
        std::cout << reports::render_result(results.front(), out_, finished_.front().folder.string());
      else
        std::cout << reports::render_summary(results, out_);
    }
    std::cout << std::flush;
    if (interrupted())
      std::cerr << "dwcp: interrupted; " << finished_.size() << " of " << seeds_.size() << " runs were finished"
                << (alone_ ? "" : " (" + scenario_.name + ")") << "\n";
    return std::move(finished_);
  }

 private:
  const RunOptions& options_;
  const RunWorld& run_world_;
  const bool alone_;
  Scenario scenario_;
  reports::Style out_;
  std::vector<std::uint64_t> seeds_;
  std::size_t started_ = 0;
  std::string time_;  // in the names of its folders
  std::list<JobProcess> running_;
  std::vector<reports::FinishedRun> finished_;
  std::size_t failed_ = 0;
  Clock::time_point began_ = Clock::now();
};

// Until the first of them is over. Those behind it take the jobs that it leaves, but a world that runs in real time has
// no other scenario beside it.
void run_first(std::list<Batch>& batches, const RunOptions& options) {
  reports::ProgressLine progress(options.quiet);
  const Batch& first = batches.front();
  while ((first.has_more() || first.running() > 0) && !interrupted()) {
    std::size_t running = 0;
    for (const Batch& batch : batches) running += batch.running();
    for (Batch& batch : batches) {
      if (&batch != &first && (batch.is_live() || first.is_live())) break;
      for (; batch.has_more() && running < options.jobs; ++running) batch.start_next();
    }
    std::vector<pollfd> descriptors;
    for (const Batch& batch : batches) batch.add_to(descriptors);
    poll(descriptors.data(), descriptors.size(), static_cast<int>(redraw_interval.count()));
    for (Batch& batch : batches) batch.take_progress();
    if (first.running() > 0) progress.show([&](const reports::Style& style) { return first.progress_text(style); });
  }
  progress.clear();
}

RunOutcome worst(const std::vector<reports::Result>& results) {
  RunOutcome outcome = RunOutcome::passed;
  for (const reports::Result& result : results) {
    RunOutcome one = RunOutcome::passed;
    if (result.verdict == Verdict::aborted) one = RunOutcome::aborted;
    if (result.verdict == Verdict::failed)
      one = result.violations.empty() ? RunOutcome::threshold_failed : RunOutcome::failed;
    outcome = std::max(outcome, one);
  }
  return outcome;
}

// Scenarios that belong together: those of one sweep, or all that were named, in one table.
struct Group {
  std::vector<std::string> headers;
  std::vector<Scenario> scenarios;
};

std::vector<std::string> labels_of(const Scenario& scenario) {
  std::vector<std::string> labels;
  for (const std::string& assignment : scenario.swept) labels.push_back(assignment.substr(assignment.find('=') + 1));
  if (labels.empty()) labels.push_back(scenario.name);
  return labels;
}

// The last steps of the keys where they tell them apart, the whole keys where they do not.
std::vector<std::string> headers_of(const std::vector<std::string>& swept) {
  std::vector<std::string> keys, last;
  for (const std::string& assignment : swept) {
    keys.push_back(assignment.substr(0, assignment.find('=')));
    last.push_back(keys.back().substr(keys.back().rfind('.') + 1));
  }
  const std::set<std::string> different(last.begin(), last.end());
  return different.size() == last.size() ? last : keys;
}

std::vector<Group> groups_of(std::vector<std::vector<Scenario>> files) {
  std::vector<Group> groups;
  Group single{{"scenario"}, {}};
  for (auto& scenarios : files) {
    if (scenarios.size() == 1 && scenarios.front().swept.empty())
      single.scenarios.push_back(std::move(scenarios.front()));
    else
      groups.push_back({headers_of(scenarios.front().swept), std::move(scenarios)});
  }
  if (!single.scenarios.empty()) groups.insert(groups.begin(), std::move(single));
  return groups;
}

// The report of all, where they are several. Standard output is the JSON's alone.
void report_all(const RunOptions& options, const std::vector<reports::FinishedRun>& runs) {
  if (!options.report || runs.size() < 2) return;
  const auto file = options.out / reports::report_file;
  reports::write_report(file, reports::runs_report(runs, options.out, 0));
  if (!options.json) std::cout << "    " << file.string() << "\n\n" << std::flush;
}

// Adds to `finished`.
RunOutcome run_group(const RunOptions& options, const RunWorld& run_world, Group group,
                     std::vector<reports::FinishedRun>& finished) {
  const bool alone = group.scenarios.size() == 1;
  std::vector<reports::RowOfRuns> rows;
  RunOutcome outcome = RunOutcome::passed;
  std::list<Batch> batches;
  for (Scenario& scenario : group.scenarios) batches.emplace_back(options, run_world, std::move(scenario), alone);
  for (; !batches.empty() && (!interrupted() || batches.front().has_begun()); batches.pop_front()) {
    const auto labels = labels_of(batches.front().scenario());
    run_first(batches, options);
    auto runs = batches.front().finish();
    std::vector<reports::Result> results;
    for (const reports::FinishedRun& run : runs) results.push_back(run.result);
    std::ranges::move(runs, std::back_inserter(finished));
    outcome = std::max(outcome, worst(results));
    if (!results.empty()) rows.push_back({labels, std::move(results)});
  }
  if (!alone && !options.json && !rows.empty())
    std::cout << reports::render_rows(group.headers, rows, reports::style_of(STDOUT_FILENO)) << std::flush;
  if (!options.json && !rows.empty() && (!alone || rows.front().results.size() > 1))
    std::cout << reports::render_not_verified(rows, reports::style_of(STDOUT_FILENO)) << std::flush;
  return interrupted() ? RunOutcome::aborted : outcome;
}

}  // namespace

Result<std::pair<std::uint64_t, std::uint64_t>> parse_seeds(std::string_view text) {
  const auto bad = [&](const std::string& why) {
    return Failure(Errc::bad_value, "seeds '" + std::string(text) + "' " + why + "; expected a range such as 1..100");
  };
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return bad("are not a range");
  const auto number = [](std::string_view digits) -> std::optional<std::uint64_t> {
    std::uint64_t value = 0;
    const auto [rest, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error != std::errc() || rest != digits.data() + digits.size()) return std::nullopt;
    return value;
  };
  const auto from = number(text.substr(0, dots)), to = number(text.substr(dots + 2));
  if (!from || !to) return bad("are not integers");
  if (*to < *from) return bad("end before they begin");
  if (*to - *from >= seeds_max) return bad("are more than " + std::to_string(seeds_max));
  return std::pair(*from, *to);
}

RunOutcome run_scenarios(const RunOptions& options, const Worlds& worlds) {
  std::vector<std::filesystem::path> files = options.files;
  for (const std::string& suite : options.suites)
    for (auto& file : files_of_suite(options.library, suite)) files.push_back(std::move(file));
  std::vector<std::vector<Scenario>> loaded = load_sweeps(files, options.overrides).value();
  for (const std::vector<Scenario>& points : loaded) {
    for (const Scenario& scenario : points) {
      worlds.check(scenario);
      if (!options.forecaster.empty() && scenario.world == WorldKind::live)
        throw Error(Errc::bad_value, "--forecaster is for simulated worlds, and " + scenario.name + " is a live one");
    }
  }
  check_single(options, loaded);
  const InterruptGuard guard;
  RunOutcome outcome = RunOutcome::passed;
  std::vector<reports::FinishedRun> finished;
  for (Group& group : groups_of(std::move(loaded))) {
    if (interrupted()) break;
    outcome = std::max(outcome, run_group(options, worlds.run, std::move(group), finished));
  }
  report_all(options, finished);
  return outcome;
}

}  // namespace dwcp::scenarios
