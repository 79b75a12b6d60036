// One migration out of this host, as a client asked for it and as it stands.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "engine/migration/agent.hpp"
#include "engine/pba/migration_forecast.hpp"

namespace dwcp::node {

using JobId = Quantity<struct JobIdTag>;  // from 1, within one life of the agent

struct Order {
  VmId vm;
  std::string to;  // a peer's name, or ADDRESS:PORT
  migration::Movement movement = migration::Movement::pre_copy;
  bool copy_disks = false;
  // What differs from the node's own policy.
  std::optional<Duration> downtime_max, timeout;
  std::optional<migration::OnTimeout> on_timeout;
  std::optional<unsigned> throttle_max;
  migration::DiskChoice disks = {};
  migration::Encoding encoding = migration::Encoding::by_path;
  std::optional<mode::Mode> mode = {};  // what the path is taken for
  std::string asked_by = {};            // a person's name, as far as it is known
  std::string uuid = {};                // which guest of this name is meant; empty: whichever has it
  std::optional<Duration> within = {};  // Policy::within
  std::optional<unsigned> priority = {};
  std::optional<unsigned> rounds_max = {};
  std::optional<migration::WhenNotConverging> not_converging = {};
  std::optional<Duration> switchover_timeout = {};
  std::optional<Duration> downtime_cap = {};
  std::optional<BitRate> bandwidth_max = {};
  bool allow_post_copy = false, offline = false;
  std::vector<std::string> map = {};
  std::string traceparent = {};  // W3C Trace Context of the requester; empty: none
  bool stage = false;
  // Of a staged migration, both from the request.
  std::optional<Duration> stage_limit = {}, switchover_in = {};
  std::string switchover_at = {};  // a time of day in RFC 3339, instead of `switchover_in`; empty: none
  // When its requester stops waiting for the answer. The migration is refused from then on. Never sent or stored.
  std::optional<TimePoint> accept_by = {};
};

enum class JobState { waiting, running, ended };
std::string_view name_of(JobState state);  // as clients read it

struct Job {
  JobId id;
  Order order;
  migration::Policy policy;  // the node's, with what the order changes
  JobState state = JobState::waiting;
  bool cancel_asked = false;
  TimePoint asked{}, began{}, ended{};
  migration::Progress progress;
  // Of an ended one: its report; or what ended it before there was any.
  std::optional<migration::Report> report;
  Failure failure;
  std::optional<pba::MigrationForecast> foretold = {};  // at its begin; none: too little was known
  Duration foretold_after{0};                           // so long after that: the path had to be seen first
};
// A staged job before its switchover.
inline bool is_staged(const Job& job) { return job.state != JobState::ended && job.progress.staging; }
// A staged job whose guest no hypervisor is migrating at present.
inline bool is_dormant(const Job& job) { return is_staged(job) && !job.progress.staging->is_active; }
using JobPtr = std::shared_ptr<const Job>;

}  // namespace dwcp::node
