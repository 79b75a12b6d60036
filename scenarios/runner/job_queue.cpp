#include "scenarios/runner/job_queue.hpp"

#include <poll.h>
#include <sched.h>

namespace dwcp::scenarios {
namespace {

unsigned usable_cpus() {
  cpu_set_t cpus;
  return sched_getaffinity(0, sizeof cpus, &cpus) == 0 ? static_cast<unsigned>(CPU_COUNT(&cpus)) : 1;
}

}  // namespace

JobQueue::JobQueue(unsigned at_once, std::filesystem::path scratch)
    : at_once_(at_once > 0 ? at_once : usable_cpus()), scratch_(std::move(scratch)) {}

JobQueue::~JobQueue() {
  entries_.clear();
  std::error_code ignored;
  std::filesystem::remove_all(scratch_, ignored);
}

std::size_t JobQueue::add(Job job, RunWorld run) {
  job.partial = true;
  if (job.folder.empty()) job.folder = scratch_ / std::to_string(entries_.size());
  std::error_code error;
  std::filesystem::create_directories(job.folder, error);
  if (error) throw Error(Errc::storage_failed, "cannot create '" + job.folder.string() + "': " + error.message());
  entries_.push_back({std::move(job), std::move(run)});
  return entries_.size() - 1;
}

const reports::Result& JobQueue::wait(std::size_t job, const OnProgress& on_progress) {
  constexpr int poll_ms = 100;
  const Entry& awaited = entries_.at(job);
  while (!awaited.result) {
    std::vector<pollfd> running;
    for (Entry& entry : entries_) {
      if (entry.result || running.size() == at_once_) continue;
      if (!entry.process) entry.process = std::make_unique<JobProcess>(std::move(entry.job), std::move(entry.run));
      running.push_back({entry.process->descriptor(), POLLIN, 0});
    }
    poll(running.data(), running.size(), poll_ms);
    on_progress(awaited.process ? awaited.process->progress() : reports::RunProgress());
    for (Entry& entry : entries_) {
      if (!entry.process || entry.process->take_progress()) continue;
      entry.result = entry.process->result();
      entry.process.reset();
    }
  }
  return *awaited.result;
}

}  // namespace dwcp::scenarios
