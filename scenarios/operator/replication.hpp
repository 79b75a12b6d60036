// Plays the events of replication, failover and drills.
#pragma once

#include "engine/api/messages/archives.hpp"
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
  const std::string& uuid_of(const std::string& vm) const { return stage_.ids.uuid.at(vm); }
  bool has_only_bucket(const std::string& vm) const { return buckets_.contains(vm) && !with_replica_.contains(vm); }
  v1::RecoveryTarget target_of(const RecoveryKeys& keys) const;
  void read_bucket(const RecoveryKeys& keys, v1::BucketRecoveryRequest body, const Client::Target& target,
                   const Done& done);
  void replicate(const ReplicateEvent& event, const std::string& via, Client::Retry retry, const Done& done);
  // Calls `on_success` with the reply, or counts a refused request and calls `done`.
  template <class Invocation, class OnSuccess>
  void request(Client::Target target, const Invocation& call, Client::Retry retry, const Done& done,
               OnSuccess on_success);
  // `follow_up` gets each VM that the reply lists without an error, its entry, and what to call at its end.
  template <class Invocation, class FollowUp>
  void recover(const Invocation& call, const std::string& via, const Done& done, FollowUp follow_up);
  // Repeats `poll` until `ended` returns true for its reply.
  template <class Invocation, class Ended>
  void wait_for(const Invocation& poll, const Client::Target& target, Ended ended, const Done& done);
  void refused(const std::string& what) { stage_.experiment.requests().refused(stage_.world.now(), what); }

  Stage stage_;
  Client& client_;
  std::map<std::string, std::string> buckets_;  // by VM
  std::set<std::string> with_replica_;
};

}  // namespace dwcp::scenarios
