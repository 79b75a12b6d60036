#include "engine/history/recorder.hpp"

#include <algorithm>

#include "engine/node/archives/recoveries.hpp"
#include "engine/node/messages/control_reply.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/state/guest_rules.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::history {
namespace {

using migration::StopCause;

constexpr Duration health_interval = std::chrono::seconds(15);  // a check writes to the disk
constexpr Duration election_allowance = std::chrono::seconds(5);
constexpr Duration hypervisor_timeout = std::chrono::seconds(10);
constexpr std::size_t message_size_max = 512;

std::string millis_text(Duration duration) { return std::to_string(std::chrono::ceil<Millis>(duration).count()); }

// An agent with a certificate accepts and opens nothing else.
std::string configured_security(const node::Node& node) {
  return node.config().agent.credentials ? "TLSv1.3" : "none: plain text";
}

State host_state(const node::Node& node) {
  const node::HostPlace& place = node.config().place;
  State state{"recording", {{"site", place.site}, {"rack", place.rack}, {"version", node.config().version}}};
  state.details["security"] = configured_security(node);
  for (const std::string& label : place.has) state.details["has:" + label] = label;
  return state;
}

// A refused migration has sent only its offer.
bool sent_guest_data(const node::Job& job) {
  return job.report &&
         (job.report->outcome == migration::Outcome::completed || job.progress.phase != migration::Phase::starting ||
          job.report->bytes_wire > Bytes(migration::GuestOffer::description_max));
}

void record_drill(Writer& writer, const std::string& uuid, const VmId& vm, const replication::DrillResult& drill) {
  writer.event("drill", uuid + "/" + millis_text(drill.started.time_since_epoch()),
               {drill.state == replication::DrillResult::State::passed ? "passed" : "failed",
                {{"name", vm.text},
                 {"uuid", uuid},
                 {"started", millis_text(drill.started.time_since_epoch())},
                 {"recovery", millis_text(drill.recovery_time)},
                 {"data_age", millis_text(drill.data_age)},
                 {"detail", drill.detail.substr(0, message_size_max)}}});
}

std::string stop_state(StopCause cause) {
  switch (cause) {
    case StopCause::host_boot:
      return "host_boot";
    case StopCause::shut_down:
      return "shut_down";
    case StopCause::crashed:
      return "crashed";
    case StopCause::fenced:
      return "fenced";
    case StopCause::departed:
      return "";
    case StopCause::unknown:
      break;
  }
  return "off";
}

}  // namespace

Recorder::Recorder(node::Cluster& cluster, node::HostHealth& health, Writer& writer)
    : cluster_(cluster),
      node_(cluster.node()),
      health_(health),
      writer_(writer),
      guests_(node_.hypervisor()),
      jobs_(node_.jobs()),
      watch_(jobs_, [this](const node::Job& job) { record_job(job); }),
      surveyed_(now() - sample_interval) {
  if (!node_.has_registry()) return;
  // Failover may restart a crashed guest between two samples, but not without a survey of its own.
  on_survey_ =
      std::make_shared<node::SurveyObserver>([this](const node::LocalSurvey& survey) { record_guests(survey); });
  node_.registry().restarts().local_guests().observe(on_survey_);
}

Recorder::~Recorder() = default;

void Recorder::start(platform::Scope& scope) {
  writer_.set("host", {{cluster_.name(), host_state(node_)}});
  scope.spawn(watch_guests());
  scope.spawn(watch_cluster());
  scope.spawn(watch_health());
}

Task<void> Recorder::watch_cluster() {
  for (;;) {
    sample();
    co_await platform::sleep_for(node_.platform(), sample_interval);
  }
}

void Recorder::sample() {
  if (const Duration age = now() - surveyed_; age > observation_lifetime) {
    States guests = writer_.states("guest");
    for (auto& [uuid, state] : guests) state.name = "unknown";
    writer_.set("guest", std::move(guests), age);
  }
  writer_.advance();
  States unreachable;
  for (const std::string& host : node_.neighbours().names())
    if (const auto member = node_.neighbours().member(host);
        member && member->state == ass::State::dead && !member->left)
      unreachable[host] = {"dead"};
  writer_.set("unreachable", std::move(unreachable));
  if (!node_.has_registry()) return;
  record_registry();
  record_replicas();
  if (node_.config().buckets.empty()) return;
  record_archives();
  record_bucket_drills();
}

void Recorder::record_registry() {
  node::Registry& registry = node_.registry();
  States lost, removed, rules;
  for (const NodeId& host : registry.known().dead()) {
    lost[host.text] = {"confirmed"};
    if (registry.members().is_removed(host.text)) removed[host.text] = {"confirmed"};
  }
  for (const node::GuestRule& rule : node::rules_in(registry.known()))
    if (rule.text.starts_with("keep ")) rules[rule.text] = {"active"};
  writer_.set("lost", std::move(lost));
  writer_.set("removed", std::move(removed));
  writer_.set("rule", std::move(rules));
}

void Recorder::record_replicas() {
  using Result = replication::DrillResult;
  node::ReplicationService& service = node_.replication();
  States replicas, preserved;
  for (const auto& [uuid, replica] : service.replicas()) {
    const node::ReplicationPolicy* policy = service.policies().active(uuid);
    replicas[uuid] = {"stored",
                      {{"name", replica.vm.text},
                       {"from", policy ? policy->primary.text : ""},
                       {"security", configured_security(node_)}}};
    for (const Result& drill : replica.drills) {
      if (drill.state == Result::State::running || drill.started <= last_drills_[uuid]) continue;
      last_drills_[uuid] = drill.started;
      record_drill(writer_, uuid, replica.vm, drill);
    }
  }
  std::erase_if(last_drills_, [&](const auto& entry) { return !replicas.contains(entry.first); });
  for (const replication::PreservedDisks& disks : service.preserved())
    preserved[disks.uuid] = {"stored", {{"name", disks.vm.text}}};
  writer_.set("replica", std::move(replicas));
  writer_.set("preserved", std::move(preserved));
}

void Recorder::record_archives() {
  States archives;
  for (const auto& [uuid, policy] : node_.replication().archives().policies().all()) {
    if (policy.stopped || !writer_.states("guest").contains(uuid)) continue;
    State& state = archives[uuid] = {"stored", {{"name", policy.vm.text}, {"url", policy.replica.text}}};
    try {
      const auto bucket = archive::find_bucket(node_.config().buckets, policy.replica.text, node_.config().agent.node);
      for (const std::string& label : bucket->place) state.details["has:" + label] = label;
    } catch (const Error&) {
      state.name = "unlocated";  // this host's configuration lacks the bucket
    }
  }
  writer_.set("archive", std::move(archives));
}

void Recorder::record_bucket_drills() {
  using Outcome = replication::DrillResult::State;
  std::deque<node::BucketRecoveryPtr> jobs;
  try {
    jobs = node_.replication().recoveries().ended();
  } catch (const Error&) {
    return;  // replication is not ready, so no job has run
  }
  const auto seen = std::ranges::find(jobs, last_recovery_, &node::BucketRecovery::id);
  if (seen != jobs.end()) jobs.erase(jobs.begin(), std::next(seen));
  for (const node::BucketRecoveryPtr& job : jobs) {
    last_recovery_ = job->id;
    if (job->request.action != node::BucketRecoveryRequest::Action::drill || job->cancelled) continue;
    const Outcome outcome = job->state == node::BucketRecovery::State::succeeded ? Outcome::passed : Outcome::failed;
    const Time started = writer_.advance() - std::chrono::ceil<Millis>(job->took);
    record_drill(writer_, job->uuid, job->vm,
                 {0, outcome, started, job->took, job->data_age, job->request.url + ": " + job->detail});
  }
}

Task<void> Recorder::watch_guests() {
  for (;;) {
    try {
      const node::LocalSurvey survey = co_await guests_.survey();
      record_guests(survey);
    } catch (const Error& error) {
      survey_error_ = error.detail();
    }
    co_await platform::sleep_for(node_.platform(), sample_interval);
    while (now() < surveyed_ + sample_interval)  // failover's surveys count too
      co_await platform::sleep_until(node_.platform(), surveyed_ + sample_interval);
  }
}

std::string Recorder::state_of(const std::string& uuid, const migration::SurveyedGuest& guest, bool host_stops) {
  const auto known = writer_.states("guest").find(uuid);
  const std::string before = known == writer_.states("guest").end() ? "" : known->second.name;
  if (guest.state == migration::GuestState::running) return "running";
  if (guest.state == migration::GuestState::absent)
    return host_stops && guest.cause == StopCause::shut_down ? "host_shutdown" : stop_state(guest.cause);
  if (guest.quarantined) return "quarantined";
  if (!node_.ready()) return "unknown";  // the journal will tell whether a migration has paused it
  if (std::ranges::contains(node_.moving_in(), guest.vm)) return "incoming";
  const bool leaves = guest.awaits_hand_over || jobs_->under_way(guest.vm) ||
                      std::ranges::contains(node_.agent().unsettled(), guest.vm, &migration::HandOver::vm);
  return leaves && before != "paused" ? "switchover" : "paused";
}

void Recorder::record_guests(const node::LocalSurvey& survey) {
  sample();  // a confirmed loss must precede the restarts that it allows
  surveyed_ = now();
  survey_error_.clear();
  States guests;
  for (const auto& [uuid, guest] : survey.guests) {
    State state{state_of(uuid, guest, survey.shutting_down), {{"name", guest.vm.text}}};
    if (node_.has_registry() && node_.registry().restarts().is_protected(uuid)) state.details["protected"] = "yes";
    if (!state.name.empty()) guests[uuid] = std::move(state);
  }
  writer_.set("guest", std::move(guests));
}

// The start is recorded too, in case the agent does not live to see the end.
void Recorder::record_job(const node::Job& job) {
  const bool ended = job.state == node::JobState::ended;
  if (job.state == node::JobState::waiting || (ended && !switchovers_.contains(job.id))) return;
  const auto [running, is_new] = switchovers_.try_emplace(job.id);
  std::optional<TimePoint>& switchover = running->second;
  switchover =
      job.progress.phase < migration::Phase::switching_over ? std::nullopt : std::optional(switchover.value_or(now()));
  if (!is_new && !ended) return;
  sample();  // a rule may be younger than the last sample
  State state{ended ? std::string(node::outcome_of(job)) : "started",
              {{"name", job.order.vm.text},
               {"uuid", job.order.uuid},
               {"to", job.order.to},
               {"by", job.order.asked_by.substr(0, message_size_max)},
               {"security", ended ? "" : configured_security(node_)}}};
  for (const auto& [uuid, guest] : writer_.states("guest"))
    if (job.order.uuid.empty() && guest.details.at("name") == job.order.vm.text) state.details["uuid"] = uuid;
  if (job.report) {
    state.details["security"] = job.report->security;
    state.details["downtime"] = millis_text(job.report->downtime);
    state.details["paused_ago"] = millis_text(std::max(job.report->downtime, now() - switchover.value_or(now())));
  }
  if (ended && !sent_guest_data(job)) state.details["no_data"] = "yes";
  writer_.event("migration", cluster_.id_of(job.id), state);
  if (ended) switchovers_.erase(running);
}

Duration Recorder::time_without_quorum() {
  const TimePoint time = now();
  return node_.has_registry() ? time - node_.registry().status().no_majority_since.value_or(time) : Duration(0);
}

Task<void> Recorder::watch_health() {
  for (TimePoint checked = now();;) {
    co_await platform::sleep_for(node_.platform(), sample_interval);
    const bool urgent = !writer_.states("problem").empty() || time_without_quorum() >= election_allowance;
    if (!urgent && now() - checked < health_interval) continue;
    // Cluster::here() would wait for a hung hypervisor.
    node::ClusterHost host{cluster_.name()};
    if (now() - surveyed_ > hypervisor_timeout) host.text = survey_error_.empty() ? "timeout" : survey_error_;
    const auto here = std::make_shared<node::ClusterState>();
    here->hosts = node::share(std::vector(1, host));
    const node::Findings findings = co_await health_.check(here);
    record_problems(findings, now() - checked);
    checked = now();
  }
}

// Where its start is not known, a problem dates from the last check that did not find it.
void Recorder::record_problems(const node::Findings& findings, Duration since_last_check) {
  using Check = node::Finding::Check;
  const States& known = writer_.states("problem");
  States problems;
  for (const node::Finding& finding : findings) {
    const bool quorum = finding.check == Check::quorum;
    Duration age = quorum ? time_without_quorum() : since_last_check;
    if (finding.check == Check::hypervisor) age = now() - surveyed_;
    if (finding.severity != node::Finding::Severity::error || (quorum && age < election_allowance)) continue;
    const std::string check = node::Finding::check_names.at(static_cast<std::size_t>(finding.check));
    const State found{"error", {{"message", finding.message.substr(0, message_size_max)}, {"age", millis_text(age)}}};
    problems.emplace(check, known.contains(check) ? known.at(check) : found);
  }
  writer_.set("problem", std::move(problems));
}

}  // namespace dwcp::history
