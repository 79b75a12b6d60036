// The outcomes of this host's latest manual failovers, for the clients that wait for them. Each guest has a state file,
// replication/job-index/ID. No failover depends on it, so errors of that file are only logged.
#pragma once

#include "engine/node/state/cluster_replication.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::node {

// `guest` is a UUID. A guest has at most one running job.
class FailoverJobs {
 public:
  using Jobs = std::vector<ClusterFailoverJob>;  // oldest first

  explicit FailoverJobs(platform::Platform& platform)
      : platform_(platform), writing_(std::make_shared<platform::Mutex>(platform, platform.control())) {}

  // Before the other tasks. A running job fails unless it `continues`. `storage` outlives this object.
  Task<void> load(platform::Storage& storage, std::function<bool(const std::string& guest)> continues);
  const std::map<std::string, Jobs>& all() const { return jobs_; }
  // Its ID; empty: none.
  std::string running(const std::string& guest) const;

  // Starts a job, or joins the running one unless that has another point. Without a `point`, it is not chosen yet.
  Task<void> begin(std::string guest, std::optional<CalendarTime> point);
  // Ends the running job, if there is one. An empty `error` is a success.
  Task<void> end(std::string guest, std::string error);
  Task<void> forget(std::string guest);

 private:
  void set_outcome(const std::string& guest, const std::string& error);
  Task<void> store(std::string guest);

  platform::Platform& platform_;
  platform::Storage* storage_ = nullptr;
  std::shared_ptr<platform::Mutex> writing_;
  std::map<std::string, Jobs> jobs_;
};

}  // namespace dwcp::node
