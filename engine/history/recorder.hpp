// Observes a node: its guests, migrations, replicas, peers, rules and health. It changes nothing.
#pragma once

#include "engine/history/writer.hpp"
#include "engine/node/ha/local_guests.hpp"
#include "engine/node/health/host_health.hpp"
#include "engine/node/view/cluster.hpp"

namespace dwcp::history {

class Recorder {
 public:
  // The references outlive this object.
  Recorder(node::Cluster& cluster, node::HostHealth& health, Writer& writer);
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  // The tasks are separate, so that a hung hypervisor or disk does not stop the other observations.
  void start(platform::Scope& scope);
  // Records everything that is known without waiting.
  void sample();

 private:
  Task<void> watch_cluster();
  Task<void> watch_guests();
  Task<void> watch_health();
  void record_guests(const node::LocalSurvey& survey);
  std::string state_of(const std::string& uuid, const migration::SurveyedGuest& guest, bool host_stops);
  void record_registry();
  void record_replicas();
  void record_archives();
  void record_bucket_drills();
  void record_job(const node::Job& job);
  void record_problems(const node::Findings& findings, Duration since_last_check);
  Duration time_without_quorum();
  TimePoint now() { return node_.platform().now(); }

  node::Cluster& cluster_;
  node::Node& node_;
  node::HostHealth& health_;
  Writer& writer_;
  node::LocalGuests guests_;
  std::shared_ptr<node::SurveyObserver> on_survey_;
  std::shared_ptr<node::JobBoard> jobs_;
  node::JobSubscription watch_;
  TimePoint surveyed_;
  std::string survey_error_;
  std::string last_recovery_;                                    // the id of the newest bucket job that was seen
  std::map<node::JobId, std::optional<TimePoint>> switchovers_;  // of running migrations
  std::map<std::string, Time> last_drills_;                      // by guest
};

}  // namespace dwcp::history
