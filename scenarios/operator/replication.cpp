#include "scenarios/operator/replication.hpp"

#include "engine/archive/url.hpp"

namespace dwcp::scenarios {

template <class Invocation, class OnSuccess>
void ReplicationEvents::request(Client::Target target, const Invocation& call, Client::Retry retry, const Done& done,
                                OnSuccess on_success) {
  client_.ask(std::move(target), call, retry, [=, this](const Reply& reply, const typename Invocation::Reply& message) {
    if (reply.ok()) return on_success(message);
    refused(call.method + " " + call.target + " failed: " + reply.reason());
    done();
  });
}

template <class Invocation, class Ended>
void ReplicationEvents::wait_for(const Invocation& poll, const Client::Target& target, Ended ended, const Done& done) {
  request(target, poll, Client::Retry::transient, done, [=, this](const typename Invocation::Reply& status) {
    if (ended(status)) return done();
    stage_.world.at(stage_.world.now() + std::chrono::seconds(1), [=, this] { wait_for(poll, target, ended, done); });
  });
}

void ReplicationEvents::set_up(const Done& done) {
  const Done one_done = after_all(stage_.scenario.vms.size(), done);
  for (const auto& [name, vm] : stage_.scenario.vms) {
    if (vm.replicate)
      replicate({*vm.replicate, name}, "", Client::Retry::any, one_done);
    else
      one_done();
  }
}

void ReplicationEvents::replicate(const ReplicateEvent& event, const std::string& via, Client::Retry retry,
                                  const Done& done) {
  const Client::Target target = client_.host_of(via, event.vm);
  const std::string& uuid = uuid_of(event.vm);
  const auto is_in_sync = [](const std::string& state) { return state == "replicating" || state == "guest_off"; };
  if (archive::is_url(event.to)) {
    const auto call = v1::archive_guest(uuid).with({event.to, event.rpo, event.keep, event.quiesce});
    const auto has_point = [=](const v1::Archive& status) { return is_in_sync(status.state) && status.lag; };
    return request(target, call, retry, done, [=, this](const v1::Archive&) {
      buckets_[event.vm] = event.to;
      if (!event.wait) return done();
      wait_for(v1::get_archive(uuid), target, has_point, done);
    });
  }
  const v1::ReplicationRequest wanted{event.to,      event.rpo,           event.keep,        event.keep_space,
                                      event.quiesce, event.max_data_loss, event.start_order, event.hook};
  const auto has_point = [=](const node::ClusterReplication& status) {
    return is_in_sync(fields::word(status.state)) && status.lag;
  };
  request(target, v1::replicate_guest(uuid).with(wanted), retry, done, [=, this](const node::ClusterReplication& now) {
    with_replica_.insert(event.vm);
    stage_.experiment.replication().configured(event.vm, now.settings.rpo, now.settings.max_data_loss);
    if (now.settings.max_data_loss > Duration(0))
      stage_.experiment.protected_vms().insert(event.vm);
    else
      stage_.experiment.protected_vms().erase(event.vm);
    if (!event.wait) return done();
    wait_for(v1::get_replication(uuid), target, has_point, done);
  });
}

void ReplicationEvents::play(const ReplicateEvent& event, const std::string& via, const Done& done) {
  replicate(event, via, Client::Retry::transient, done);
}

void ReplicationEvents::play(const UnreplicateEvent& event, const std::string& via, const Done& done) {
  if (has_only_bucket(event.vm))
    return client_.require(client_.any_host(via), v1::stop_archive(uuid_of(event.vm)), Client::Retry::transient, done);
  with_replica_.erase(event.vm);
  client_.require(client_.any_host(via), v1::stop_replication(uuid_of(event.vm)), Client::Retry::transient, done,
                  [this, &event](const Reply&) {
                    stage_.experiment.replication().configured(event.vm, Duration(0), Duration(0));
                    stage_.experiment.protected_vms().erase(event.vm);
                  });
}

void ReplicationEvents::play(const VerifyEvent& event, const std::string& via, const Done& done) {
  const Client::Target target = client_.host_of(via, event.vm);
  if (has_only_bucket(event.vm))
    return read_bucket({event.vm, {}, {}, buckets_.at(event.vm), {}}, {.action = v1::RecoveryAction::verify}, target,
                       done);
  const auto ended = [](const node::ClusterReplication& status) { return !status.source.verifying; };
  request(
      target, v1::verify_replica(uuid_of(event.vm)), Client::Retry::transient, done,
      [=, this](const node::ClusterReplication& now) { wait_for(v1::get_replication(now.uuid), target, ended, done); });
}

void ReplicationEvents::play(const SyncEvent& event, const std::string& via, const Done& done) {
  const Client::Target target = client_.any_host(via);
  const std::string& uuid = uuid_of(event.vm);
  const auto ended = [this, vm = event.vm](const v1::Sync& sync) {
    if (sync.state == v1::TaskState::failed) refused("the sync of " + vm + " failed: " + sync.problem);
    return sync.state != v1::TaskState::running;
  };
  request(target, v1::create_sync(uuid).with({.bucket = has_only_bucket(event.vm)}), Client::Retry::transient, done,
          [=, this](const v1::Sync& sync) { wait_for(v1::get_sync(uuid, sync.id), target, ended, done); });
}

void ReplicationEvents::play(const DiscardEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via), v1::discard_preserved_disks(uuid_of(event.vm)), Client::Retry::transient,
                  done);
}

void ReplicationEvents::play(const ScrubEvent& event, const std::string& via, const Done& done) {
  const Client::Target target = client_.any_host(via);
  const auto ended = [](const node::ClusterReplication& status) { return !status.replica.checking; };
  request(
      target, v1::scrub_replica(uuid_of(event.vm)), Client::Retry::transient, done,
      [=, this](const node::ClusterReplication& now) { wait_for(v1::get_replication(now.uuid), target, ended, done); });
}

void ReplicationEvents::play(const CommitEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via), v1::commit_failover(uuid_of(event.vm)), Client::Retry::transient, done);
}

v1::RecoveryTarget ReplicationEvents::target_of(const RecoveryKeys& keys) const {
  v1::RecoveryTarget target{.sequence = keys.sequence};
  if (keys.vm.empty())
    target.site = keys.site;
  else
    target.guest = uuid_of(keys.vm);
  if (keys.point) target.point = std::chrono::floor<std::chrono::milliseconds>(stage_.start + *keys.point);
  return target;
}

void ReplicationEvents::read_bucket(const RecoveryKeys& keys, v1::BucketRecoveryRequest body,
                                    const Client::Target& target, const Done& done) {
  const v1::RecoveryTarget selected = target_of(keys);
  body.url = keys.from;
  body.guest = selected.guest.value_or("");
  body.point = selected.point;
  body.sequence = selected.sequence;
  const auto ended = [this, vm = keys.vm](const v1::BucketRecovery& job) {
    if (job.state == v1::RecoveryState::failed) refused("reading " + vm + " from its bucket failed: " + job.detail);
    return job.state == v1::RecoveryState::failed || job.state == v1::RecoveryState::succeeded;
  };
  request(target, v1::create_bucket_recovery().with(body), Client::Retry::transient, done,
          [=, this](const v1::BucketRecovery& job) {
            wait_for(v1::get_bucket_recovery(job.id), Client::host(job.host), ended, done);
          });
}

template <class Invocation, class FollowUp>
void ReplicationEvents::recover(const Invocation& call, const std::string& via, const Done& done, FollowUp follow_up) {
  request(client_.any_host(via), call, Client::Retry::transient, done,
          [=, this](const typename Invocation::Reply& started) {
            const Done one_done = after_all(started.guests.size(), done);
            for (const auto& guest : started.guests) {
              const std::string& vm = stage_.ids.vm.at(guest.uuid);
              if (guest.error.empty()) {
                follow_up(vm, guest, one_done);
              } else {
                refused("POST " + call.target + " failed for " + vm + ": " + guest.error);
                one_done();
              }
            }
          });
}

void ReplicationEvents::play(const FailoverEvent& event, const std::string& via, const Done& done) {
  Experiment& experiment = stage_.experiment;
  std::vector<std::string> vms;
  for (const auto& [vm, ignored] : stage_.scenario.vms) {
    if (!experiment.replication().follows(vm)) continue;
    const std::string& site = stage_.scenario.topology.hosts.at(experiment.replication().last_host(vm)).site;
    if (event.vm.empty() ? site != event.site : vm != event.vm) continue;
    vms.push_back(vm);
    experiment.replication().set_manual_failover(vm, true);
    if (event.confirm_lost && event.from.empty() && !experiment.host_of(vm).empty()) experiment.expect_double(vm);
  }
  const Done ended = [&experiment, vms, done] {
    for (const std::string& vm : vms) experiment.replication().set_manual_failover(vm, false);
    done();
  };
  if (!event.from.empty())
    return read_bucket(event, {.start = true, .confirm_lost = event.confirm_lost}, client_.any_host(via), ended);
  const v1::FailoverRequest body{target_of(event), event.confirm_lost, event.accept_damage, event.no_undo,
                                 event.power_off};
  recover(v1::create_failover().with(body), via, ended,
          [this, &event](const std::string& vm, const v1::GuestFailover& guest, const Done& one_done) {
            if (event.confirm_lost) stage_.experiment.lost_hosts().insert(guest.from);
            const std::string to = guest.to;
            const bool replaces = guest.from == to;  // the VM was on that host before the request
            client_.when(
                [this, vm, to, replaces] {
                  return (replaces ? stage_.experiment.host_of(vm) : stage_.experiment.replication().last_host(vm)) ==
                         to;
                },
                one_done);
          });
}

void ReplicationEvents::play(const DrillEvent& event, const std::string& via, const Done& done) {
  if (!event.from.empty())
    return read_bucket(event, {.action = v1::RecoveryAction::drill, .check = event.check, .timeout = event.timeout},
                       client_.any_host(via), done);
  const auto call = v1::create_drill().with({target_of(event), event.check, event.timeout});
  recover(call, via, done, [this](const std::string& vm, const v1::GuestDrill& guest, const Done& one_done) {
    const auto ended = [this, vm, id = guest.drill.value().id](const node::ClusterReplication& status) {
      std::string problem = "it was interrupted";
      for (const node::ClusterDrill& drill : status.replica.drills) {
        if (drill.id != id) continue;
        if (drill.state != "failed") return drill.state == "passed";
        problem = drill.detail;
      }
      refused("the drill of " + vm + " failed: " + problem);
      return true;
    };
    wait_for(v1::get_replication(uuid_of(vm)), Client::host(guest.to), ended, one_done);
  });
}

}  // namespace dwcp::scenarios
