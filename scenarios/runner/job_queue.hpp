// Runs whose results are only of use to another one, several at once.
#pragma once

#include <deque>

#include "scenarios/runner/job.hpp"

namespace dwcp::scenarios {

class JobQueue {
 public:
  // `at_once` 0: one for each CPU. Jobs without a folder get one in `scratch`, which is made and removed.
  JobQueue(unsigned at_once, std::filesystem::path scratch);
  ~JobQueue();
  JobQueue(const JobQueue&) = delete;
  JobQueue& operator=(const JobQueue&) = delete;

  // Returns the job's number.
  std::size_t add(Job job, RunWorld run);
  // Runs jobs in their order until this one has ended. `on_progress` hears of it, and may throw.
  const reports::Result& wait(std::size_t job, const OnProgress& on_progress);

 private:
  struct Entry {
    Job job;
    RunWorld run;
    std::unique_ptr<JobProcess> process = {};
    std::optional<reports::Result> result = {};
  };

  const unsigned at_once_;
  const std::filesystem::path scratch_;
  std::deque<Entry> entries_;
};

}  // namespace dwcp::scenarios
