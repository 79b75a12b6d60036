#include "engine/node/replication/failover_jobs.hpp"

#include "engine/platform/state_file.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::node {

static auto fields_of(ClusterFailoverJob& job) { return std::tie(job.id, job.state, job.point, job.error); }

namespace {

constexpr std::uint8_t failover_jobs_format = 1;
constexpr std::size_t failover_jobs_kept = 4;
constexpr const char* failover_jobs_directory = "replication/job-index";

struct StoredFailoverJobs {
  std::string guest;
  FailoverJobs::Jobs jobs;
};
auto fields_of(StoredFailoverJobs& stored) { return std::tie(stored.guest, stored.jobs); }

std::string failover_jobs_file(const std::string& name) { return failover_jobs_directory + ("/" + name); }

}  // namespace

Task<void> FailoverJobs::load(platform::Storage& storage, std::function<bool(const std::string&)> continues) {
  storage_ = &storage;
  const std::vector<std::string> names = co_await storage.list(failover_jobs_directory);
  for (const std::string& name : names) {
    if (name.ends_with(".new")) continue;
    try {
      const auto bytes = co_await platform::read_state_file(storage, failover_jobs_file(name), failover_jobs_format);
      const auto stored = replication::deserialize<StoredFailoverJobs>(bytes.value_or(ByteVector())).value();
      jobs_[stored.guest] = stored.jobs;
      if (!continues(stored.guest))
        co_await end(stored.guest, "the agent has restarted, and nothing is pending; check the guest before you retry");
    } catch (const Error& error) {
      platform_.record("replication.failed", {{"vm", ""}, {"reason", error.detail()}});
    }
  }
}

std::string FailoverJobs::running(const std::string& guest) const {
  const auto found = jobs_.find(guest);
  if (found == jobs_.end() || found->second.empty()) return {};
  const ClusterFailoverJob& job = found->second.back();
  return job.state == ClusterFailoverJob::State::running ? job.id : "";
}

Task<void> FailoverJobs::begin(std::string guest, std::optional<CalendarTime> point) {
  Jobs& jobs = jobs_[guest];
  if (!running(guest).empty() && point && jobs.back().point.value_or(*point) != *point)
    set_outcome(guest, "a failover to another point has replaced it");
  if (running(guest).empty()) jobs.push_back({replication::hex_id(replication::random_id(platform_))});
  if (point) jobs.back().point = point;
  if (jobs.size() > failover_jobs_kept) jobs.erase(jobs.begin());
  co_await store(std::move(guest));
}

void FailoverJobs::set_outcome(const std::string& guest, const std::string& error) {
  ClusterFailoverJob& job = jobs_.at(guest).back();
  job.state = error.empty() ? ClusterFailoverJob::State::succeeded : ClusterFailoverJob::State::failed;
  job.error = error;
}

Task<void> FailoverJobs::end(std::string guest, std::string error) {
  if (running(guest).empty()) co_return;
  set_outcome(guest, error);
  co_await store(std::move(guest));
}

Task<void> FailoverJobs::forget(std::string guest) {
  if (jobs_.erase(guest) > 0) co_await store(std::move(guest));
}

Task<void> FailoverJobs::store(std::string guest) {
  const auto mutex = writing_;  // a kill destroys frames in any order
  const auto turn = co_await mutex->lock();
  const std::string file = failover_jobs_file(replication::hex_id(hash64(as_bytes(guest))));
  try {
    if (!jobs_.contains(guest)) co_return co_await storage_->remove(file);
    const StoredFailoverJobs stored{guest, jobs_.at(guest)};
    co_await platform::write_state_file(*storage_, file, failover_jobs_format, replication::serialize(stored));
  } catch (const Error& error) {
    platform_.record("replication.failed", {{"vm", guest}, {"reason", error.detail()}});
  }
}

}  // namespace dwcp::node
