// The durable jobs of this host's latest manual failovers, undos and commits.
#pragma once

#include "engine/node/replication/durable_jobs.hpp"

namespace dwcp::node {

// `guest` is a UUID.
class FailoverJobs {
 public:
  using Action = ClusterFailoverJob::Action;

  explicit FailoverJobs(platform::Platform& platform)
      : platform_(platform), jobs_(platform, "replication/jobs-index") {}

  // Before the other tasks. `storage` outlives this object.
  Task<void> load(platform::Storage& storage) { return jobs_.load(storage); }
  // By guest, oldest first.
  std::map<std::string, std::vector<ClusterFailoverJob>> all() const;
  // Its ID; empty: none.
  std::string running(const std::string& guest) const;

  // Starts a job, or joins the running one if that is the same. Without a `point`, it is not chosen yet.
  Task<void> begin(const std::string& guest, Action action, std::optional<CalendarTime> point);
  // Ends the running job, if there is one. An empty `error` is a success.
  Task<void> end(const std::string& guest, const std::string& error) { return jobs_.end(guest, error); }
  Task<void> forget(const std::string& guest) { return jobs_.forget(guest); }

 private:
  platform::Platform& platform_;
  DurableJobs jobs_;
};

}  // namespace dwcp::node
