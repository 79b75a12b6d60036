#include "engine/node/replication/failover_jobs.hpp"

#include "engine/replication/messages.hpp"

namespace dwcp::node {
namespace {

struct FailoverDetails {
  FailoverJobs::Action action = FailoverJobs::Action::failover;
  std::optional<CalendarTime> point;
};
auto fields_of(FailoverDetails& details) { return std::tie(details.action, details.point); }

FailoverDetails details_of(const DurableJob& job) {
  const auto details = replication::deserialize<FailoverDetails>(job.details);
  return details ? *details : FailoverDetails();
}

}  // namespace

std::map<std::string, std::vector<ClusterFailoverJob>> FailoverJobs::all() const {
  std::map<std::string, std::vector<ClusterFailoverJob>> all;
  for (const auto& [guest, jobs] : jobs_.all())
    for (const DurableJob& job : jobs) {
      const FailoverDetails details = details_of(job);
      all[guest].push_back({job.id, job.state, details.point, job.error, details.action});
    }
  return all;
}

std::string FailoverJobs::running(const std::string& guest) const {
  const DurableJob* job = jobs_.running(guest);
  return job ? job->id : "";
}

Task<void> FailoverJobs::begin(const std::string& guest, Action action, std::optional<CalendarTime> point) {
  if (const DurableJob* job = jobs_.running(guest)) {
    const FailoverDetails known = details_of(*job);
    const bool same_kind = (known.action == Action::commit) == (action == Action::commit);
    if (same_kind && (!point || !known.point || known.point == point))
      return jobs_.update(guest, replication::serialize(FailoverDetails{known.action, point ? point : known.point}));
  }
  DurableJob job{replication::hex_id(replication::random_id(platform_))};
  job.details = replication::serialize(FailoverDetails{action, point});
  return jobs_.begin(guest, std::move(job), "a failover to another point has replaced it");
}

}  // namespace dwcp::node
