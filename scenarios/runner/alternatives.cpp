#include "scenarios/runner/alternatives.hpp"

#include "reports/answer.hpp"
#include "scenarios/format/load.hpp"
#include "scenarios/runner/job_queue.hpp"
#include "scenarios/runner/simulated.hpp"

namespace dwcp::scenarios {
namespace {

constexpr std::array qemu_methods{QemuMethod{"default", "QEMU, default", 1, false},
                                  QemuMethod{"multifd_zstd", "QEMU, multifd + zstd", 8, true}};

Job side_job(Scenario scenario, std::uint64_t seed) {
  Job job;
  job.scenario = std::move(scenario);
  job.seed = seed;
  return job;
}

void add_qemu(reports::Result& ours, const reports::Result& theirs, const QemuMethod& method) {
  const reports::Alternative& added =
      ours.alternatives.emplace_back(reports::alternative_of(theirs, "qemu", method.name, method.about));
  for (std::size_t i = 0; i < theirs.migrations.size(); ++i)
    if (const reports::MigrationResult& m = theirs.migrations[i]; m.outcome != "not_begun")
      ours.migrations.at(i).qemu[method.name] = {m.outcome == "completed", m.total_time, m.downtime, m.bytes_wire};
  const reports::Answer own = reports::answer_of(ours);
  if (!added.problem.empty() || !own.problem.empty() || own.time == Duration(0)) return;
  const double speedup = to_seconds(added.time) / to_seconds(own.time);
  ours.metrics["qemu.speedup"] = std::min(speedup, ours.metric("qemu.speedup").value_or(speedup));
}

}  // namespace

bool has_alternatives(const Job& job) {
  return job.scenario.versus == Versus::qemu || (job.range && !job.scenario.range.empty());
}

reports::Result run_with_alternatives(const Job& job, const OnProgress& on_progress) {
  JobQueue queue(job.side_jobs, job.folder / "alternatives");
  Job own = job;
  own.report = false;
  queue.add(std::move(own), run_simulated);
  std::vector<std::tuple<std::size_t, std::string, std::string>> variants;  // job, name and overrides
  for (const auto& [name, values] : job.scenario.range) {
    const std::vector<std::string> overrides = overrides_of_variant(job.scenario, name);
    if (!job.range || overrides.empty()) continue;
    std::string about;
    for (const std::string& one : overrides) about += (about.empty() ? "" : " ") + one;
    variants.emplace_back(queue.add(side_job(with_overrides(job.scenario, overrides).value(), job.seed), run_simulated),
                          name, about);
  }
  const reports::Result& first = queue.wait(0, on_progress);
  reports::Result result = first;
  const auto wait = [&](std::size_t number, const std::string& name) -> const reports::Result& {
    return queue.wait(number, [&](reports::RunProgress progress) {
      progress.phase = name;
      on_progress(progress);
    });
  };
  std::vector<std::size_t> peers;
  if (job.scenario.versus == Versus::qemu)
    for (const QemuMethod& method : qemu_methods)
      peers.push_back(queue.add(side_job(job.scenario, job.seed), [&first, &method](const Job& its, const OnProgress&) {
        return run_with_qemu(its, first, method);
      }));
  for (const auto& [number, name, about] : variants)
    result.alternatives.push_back(reports::alternative_of(wait(number, name), "range", name, about));
  std::ranges::stable_sort(result.alternatives, {}, &reports::Alternative::time);
  for (std::size_t i = 0; i < peers.size(); ++i)
    add_qemu(result, wait(peers[i], qemu_methods.at(i).about), qemu_methods.at(i));
  return result;
}

}  // namespace dwcp::scenarios
