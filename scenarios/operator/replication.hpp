// Plays the events of replication, failover and drills.
#pragma once

#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class ReplicationEvents {
 public:
  ReplicationEvents(const Stage& stage, Client& client) : stage_(stage), client_(client) {}

  // Requests the replication that VMs have from the start.
  void set_up(const Done& done);

  void play(const ReplicateEvent& event, const std::string& via, const Done& done);
  void play(const UnreplicateEvent& event, const std::string& via, const Done& done);
  void play(const VerifyEvent& event, const std::string& via, const Done& done);
  void play(const SyncEvent& event, const std::string& via, const Done& done);
  void play(const DiscardEvent& event, const std::string& via, const Done& done);
  void play(const ScrubEvent& event, const std::string& via, const Done& done);
  void play(const CommitEvent& event, const std::string& via, const Done& done);
  void play(const FailoverEvent& event, const std::string& via, const Done& done);
  void play(const DrillEvent& event, const std::string& via, const Done& done);

 private:
  // Gets a VM, and its entry in the reply.
  using FollowUp = std::function<void(const std::string&, const Json&, const Done&)>;

  std::string path_of(const std::string& vm) const { return "/v1/guests/" + stage_.ids.uuid.at(vm) + "/replication"; }
  std::string archive_path(const std::string& vm) const { return "/v1/guests/" + stage_.ids.uuid.at(vm) + "/archive"; }
  bool has_only_bucket(const std::string& vm) const { return buckets_.contains(vm) && !with_replica_.contains(vm); }
  Json with_selection(Json body, const RecoveryKeys& keys) const;
  void read_bucket(const RecoveryKeys& keys, Json body, const Client::Target& target, const Done& done);
  void replicate(const ReplicateEvent& event, const std::string& via, Client::Retry retry, const Done& done);
  // Calls `on_success`, or counts a refused request and calls `done`.
  void request(Client::Target target, const Call& call, Client::Retry retry, const Done& done,
               const OnReply& on_success);
  void recover(const std::string& path, const RecoveryKeys& keys, Json body, const std::string& via, const Done& done,
               const FollowUp& follow_up);
  // Polls `path` until `ended` returns true.
  void wait_for(const std::string& path, const Client::Target& target, const std::function<bool(const Json&)>& ended,
                const Done& done);
  void refused(const std::string& what) { stage_.experiment.requests().refused(stage_.world.now(), what); }

  Stage stage_;
  Client& client_;
  std::map<std::string, std::string> buckets_;  // by VM
  std::set<std::string> with_replica_;
};

}  // namespace dwcp::scenarios
