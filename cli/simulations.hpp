// Simulations whose results only go into a command's own answer.
#pragma once

#include "reports/progress_line.hpp"
#include "scenarios/runner/interrupt.hpp"
#include "scenarios/runner/job_queue.hpp"
#include "scenarios/runner/simulated.hpp"

namespace dwcp::cli {

// `jobs` 0: one for each CPU. Throws Error(cancelled) if the caller's InterruptGuard sees a signal.
inline std::vector<reports::Result> simulate_all(const std::vector<scenarios::Scenario>& batch, unsigned jobs,
                                                 bool quiet, std::optional<std::uint64_t> seed = {}) {
  if (batch.empty()) return {};
  std::string scratch = std::filesystem::temp_directory_path() / "dwcp-runs-XXXXXX";
  if (!mkdtemp(scratch.data())) throw Error(Errc::storage_failed, "cannot create " + scratch + "; set TMPDIR");
  scenarios::JobQueue queue(jobs, scratch);
  for (const scenarios::Scenario& scenario : batch) {
    scenarios::Job job;
    job.scenario = scenario;
    job.seed = seed.value_or(scenario.seed);
    queue.add(std::move(job), scenarios::run_simulated);
  }
  reports::ProgressLine progress(quiet);
  std::vector<reports::Result> results;
  results.reserve(batch.size());
  for (std::size_t i = 0; i < batch.size(); ++i)
    results.push_back(queue.wait(i, [&](const reports::RunProgress& now) {
      if (scenarios::interrupted()) throw Error(Errc::cancelled, "interrupted");
      const std::string name = "run " + std::to_string(i + 1) + " of " + std::to_string(batch.size());
      progress.show([&](const reports::Style& style) { return reports::render_progress(now, name, style); });
    }));
  return results;
}

}  // namespace dwcp::cli
