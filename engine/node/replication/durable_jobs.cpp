#include "engine/node/replication/durable_jobs.hpp"

#include "engine/platform/state_file.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::node {

static auto fields_of(DurableJob& job) { return std::tie(job.id, job.state, job.error, job.details); }

namespace {

constexpr std::uint8_t durable_jobs_format = 1;
constexpr std::size_t jobs_kept_per_subject = 4;

struct StoredJobs {
  std::string subject;
  DurableJobs::Jobs jobs;
};
auto fields_of(StoredJobs& stored) { return std::tie(stored.subject, stored.jobs); }

void set_outcome(DurableJob& job, const std::string& error) {
  job.state = error.empty() ? DurableJob::State::succeeded : DurableJob::State::failed;
  job.error = error;
}

}  // namespace

Task<void> DurableJobs::load(platform::Storage& storage) {
  storage_ = &storage;
  const std::vector<std::string> names = co_await storage.list(directory_);
  for (const std::string& name : names) {
    if (name.ends_with(".new")) continue;
    try {
      const auto bytes = co_await platform::read_state_file(storage, directory_ + "/" + name, durable_jobs_format);
      const auto stored = replication::deserialize<StoredJobs>(bytes.value_or(ByteVector())).value();
      if (!stored.jobs.empty()) jobs_[stored.subject] = stored.jobs;
    } catch (const Error& error) {
      platform_.record("replication.failed", {{"vm", ""}, {"reason", error.detail()}});
    }
  }
}

const DurableJob* DurableJobs::running(const std::string& subject) const {
  const auto found = jobs_.find(subject);
  return found != jobs_.end() && found->second.back().state == DurableJob::State::running ? &found->second.back()
                                                                                          : nullptr;
}

Task<void> DurableJobs::begin(const std::string& subject, DurableJob job, const std::string& replaced) {
  if (running(subject)) set_outcome(jobs_[subject].back(), replaced.empty() ? "another job has replaced it" : replaced);
  Jobs& jobs = jobs_[subject];
  jobs.push_back(std::move(job));
  if (jobs.size() > jobs_kept_per_subject) jobs.erase(jobs.begin());
  return store(subject, true);
}

Task<void> DurableJobs::update(const std::string& subject, ByteVector details) {
  if (!running(subject)) return store(subject, false);
  jobs_[subject].back().details = std::move(details);
  return store(subject, true);
}

Task<void> DurableJobs::end(const std::string& subject, const std::string& error, std::optional<ByteVector> details) {
  if (!running(subject)) return store(subject, false);
  DurableJob& job = jobs_[subject].back();
  set_outcome(job, error);
  if (details) job.details = std::move(*details);
  return store(subject, true);
}

Task<void> DurableJobs::forget(const std::string& subject) {
  std::string forgotten = subject;  // which may refer to the key
  const bool existed = jobs_.erase(forgotten) > 0;
  return store(std::move(forgotten), existed);
}

Task<void> DurableJobs::store(std::string subject, bool has_changed) {
  if (!has_changed) co_return;
  const auto mutex = writing_;  // a kill destroys frames in any order
  const auto turn = co_await mutex->lock();
  const std::string file = directory_ + "/" + replication::hex_id(hash64(as_bytes(subject)));
  try {
    if (!jobs_.contains(subject)) co_return co_await storage_->remove(file);
    const StoredJobs stored{subject, jobs_.at(subject)};
    co_await platform::write_state_file(*storage_, file, durable_jobs_format, replication::serialize(stored));
  } catch (const Error& error) {
    platform_.record("replication.failed", {{"vm", subject}, {"reason", error.detail()}});
  }
}

}  // namespace dwcp::node
