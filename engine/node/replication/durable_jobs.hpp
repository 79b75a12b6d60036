// Jobs that outlive their agent: failovers, undos and commits, and the checks and prunings of buckets.
//
// A job is stored before its first step, and its outcome after the last. Each step can be repeated, so after a restart
// the job's owner either continues it under the same ID or ends it. No data depends on these files, and a full disk
// must not prevent a job that frees space, so their errors are only logged.
#pragma once

#include "engine/node/state/cluster_replication.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::node {

struct DurableJob {
  using State = ClusterFailoverJob::State;
  std::string id;
  State state = State::running;
  std::string error = {};
  ByteVector details = {};  // the request and the results, as the job's owner encodes them
};

// A subject, such as a guest, has one file, and at most one running job.
class DurableJobs {
 public:
  using Jobs = std::vector<DurableJob>;  // oldest first

  DurableJobs(platform::Platform& platform, std::string directory)
      : platform_(platform),
        directory_(std::move(directory)),
        writing_(std::make_shared<platform::Mutex>(platform, platform.control())) {}

  // Before any other call. `storage` outlives this object.
  Task<void> load(platform::Storage& storage);
  const std::map<std::string, Jobs>& all() const { return jobs_; }
  // Null: none.
  const DurableJob* running(const std::string& subject) const;

  // These change all() at once, and their tasks store the change.
  // A running job of the subject fails with `replaced`.
  Task<void> begin(const std::string& subject, DurableJob job, const std::string& replaced = {});
  // The next two do nothing unless a job is running. An empty `error` is a success.
  Task<void> update(const std::string& subject, ByteVector details);
  Task<void> end(const std::string& subject, const std::string& error, std::optional<ByteVector> details = {});
  Task<void> forget(const std::string& subject);

 private:
  Task<void> store(std::string subject, bool has_changed);

  platform::Platform& platform_;
  const std::string directory_;
  platform::Storage* storage_ = nullptr;
  std::shared_ptr<platform::Mutex> writing_;
  std::map<std::string, Jobs> jobs_;
};

}  // namespace dwcp::node
