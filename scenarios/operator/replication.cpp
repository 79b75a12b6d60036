#include "scenarios/operator/replication.hpp"

#include "engine/archive/url.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/view/calendar.hpp"

namespace dwcp::scenarios {
namespace {

Json replication_body(const ReplicationKeys& keys) {
  Json body{{"to", keys.to}};
  if (keys.rpo) body["rpo_s"] = to_seconds(*keys.rpo);
  if (keys.keep) body["keep_s"] = to_seconds(*keys.keep);
  if (keys.keep_space) body["keep_space_bytes"] = keys.keep_space->value;
  if (keys.quiesce) body["quiesce"] = *keys.quiesce;
  if (keys.max_data_loss) body["max_data_loss_s"] = to_seconds(*keys.max_data_loss);
  if (keys.start_order) body["start_order"] = *keys.start_order;
  if (keys.hook) body["hook"] = *keys.hook;
  return body;
}

}  // namespace

void ReplicationEvents::request(Client::Target target, const Call& call, Client::Retry retry, const Done& done,
                                const OnReply& on_success) {
  client_.send(std::move(target), call, retry, [this, call, done, on_success](const Reply& reply) {
    if (reply.ok()) return on_success(reply);
    refused(call.method + " " + call.target + " failed: " + reply.reason());
    done();
  });
}

void ReplicationEvents::wait_for(const std::string& path, const Client::Target& target,
                                 const std::function<bool(const Json&)>& ended, const Done& done) {
  request(target, {"GET", path}, Client::Retry::transient, done, [=, this](const Reply& reply) {
    if (ended(reply.body)) return done();
    stage_.world.at(stage_.world.now() + std::chrono::seconds(1), [=, this] { wait_for(path, target, ended, done); });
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
  const bool to_bucket = archive::is_url(event.to);
  const std::string path = to_bucket ? archive_path(event.vm) : path_of(event.vm);
  request(target, {"PUT", path, replication_body(event).dump()}, retry, done, [=, this](const Reply& reply) {
    if (to_bucket) {
      buckets_[event.vm] = event.to;
    } else {
      with_replica_.insert(event.vm);
      const Duration limit = from_seconds(reply.body.at("max_data_loss_s").get<double>());
      stage_.experiment.replication().configured(event.vm, from_seconds(reply.body.at("rpo_s").get<double>()), limit);
      if (limit > Duration(0))
        stage_.experiment.protected_vms().insert(event.vm);
      else
        stage_.experiment.protected_vms().erase(event.vm);
    }
    if (!event.wait) return done();
    const auto has_point = [](const Json& status) {
      return (status.at("state") == "replicating" || status.at("state") == "guest_off") &&
             !status.at("lag_s").is_null();
    };
    wait_for(path, target, has_point, done);
  });
}

void ReplicationEvents::play(const ReplicateEvent& event, const std::string& via, const Done& done) {
  replicate(event, via, Client::Retry::transient, done);
}

void ReplicationEvents::play(const UnreplicateEvent& event, const std::string& via, const Done& done) {
  if (has_only_bucket(event.vm))
    return client_.require(client_.any_host(via), {"DELETE", archive_path(event.vm)}, Client::Retry::transient, done);
  with_replica_.erase(event.vm);
  client_.require(client_.any_host(via), {"DELETE", path_of(event.vm)}, Client::Retry::transient, done,
                  [this, &event](const Reply&) {
                    stage_.experiment.replication().configured(event.vm, Duration(0), Duration(0));
                    stage_.experiment.protected_vms().erase(event.vm);
                  });
}

void ReplicationEvents::play(const VerifyEvent& event, const std::string& via, const Done& done) {
  const Client::Target target = client_.host_of(via, event.vm);
  if (has_only_bucket(event.vm))
    return read_bucket({event.vm, {}, {}, buckets_.at(event.vm), {}}, {{"action", "verify"}}, target, done);
  const auto ended = [](const Json& status) { return !status.at("verifying").get<bool>(); };
  request(target, {"POST", path_of(event.vm) + "/verify"}, Client::Retry::transient, done,
          [=, this](const Reply&) { wait_for(path_of(event.vm), target, ended, done); });
}

void ReplicationEvents::play(const SyncEvent& event, const std::string& via, const Done& done) {
  const Client::Target target = client_.any_host(via);
  const std::string path = "/v1/guests/" + stage_.ids.uuid.at(event.vm) + "/syncs";
  const auto ended = [this, vm = event.vm](const Json& sync) {
    if (sync.at("state") == "failed")
      refused("the sync of " + vm + " failed: " + sync.at("problem").get<std::string>());
    return sync.at("state") != "running";
  };
  request(target, {"POST", path, Json{{"bucket", has_only_bucket(event.vm)}}.dump()}, Client::Retry::transient, done,
          [=, this](const Reply& reply) {
            wait_for(path + "/" + reply.body.at("id").get<std::string>(), target, ended, done);
          });
}

void ReplicationEvents::play(const DiscardEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via), {"POST", path_of(event.vm) + "/discard"}, Client::Retry::transient, done);
}

void ReplicationEvents::play(const ScrubEvent& event, const std::string& via, const Done& done) {
  const Client::Target target = client_.any_host(via);
  const auto ended = [](const Json& status) { return !status.at("checking").get<bool>(); };
  request(target, {"POST", path_of(event.vm) + "/scrub"}, Client::Retry::transient, done,
          [=, this](const Reply&) { wait_for(path_of(event.vm), target, ended, done); });
}

void ReplicationEvents::play(const CommitEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via), {"POST", path_of(event.vm) + "/commit"}, Client::Retry::transient, done);
}

Json ReplicationEvents::with_selection(Json body, const RecoveryKeys& keys) const {
  if (keys.vm.empty())
    body["site"] = keys.site;
  else
    body["guest"] = stage_.ids.uuid.at(keys.vm);
  if (keys.sequence) body["sequence"] = *keys.sequence;
  if (keys.point)
    body["point"] = node::to_text(std::chrono::floor<std::chrono::milliseconds>(stage_.start + *keys.point));
  return body;
}

void ReplicationEvents::read_bucket(const RecoveryKeys& keys, Json body, const Client::Target& target,
                                    const Done& done) {
  body["url"] = keys.from;
  const auto ended = [this, vm = keys.vm](const Json& job) {
    if (job.at("state") == "failed")
      refused("reading " + vm + " from its bucket failed: " + job.at("detail").get<std::string>());
    return job.at("state") == "failed" || job.at("state") == "succeeded";
  };
  request(target, {"POST", "/v1/recoveries", with_selection(std::move(body), keys).dump()}, Client::Retry::transient,
          done, [=, this](const Reply& reply) {
            wait_for("/v1/recoveries/" + percent_encoded(reply.body.at("id").get<std::string>()),
                     Client::host(reply.body.at("host")), ended, done);
          });
}

void ReplicationEvents::recover(const std::string& path, const RecoveryKeys& keys, Json body, const std::string& via,
                                const Done& done, const FollowUp& follow_up) {
  request(client_.any_host(via), {"POST", path, with_selection(std::move(body), keys).dump()}, Client::Retry::transient,
          done, [=, this](const Reply& reply) {
            const Json& guests = reply.body.at("guests");
            const Done one_done = after_all(guests.size(), done);
            for (const Json& guest : guests) {
              const std::string& vm = stage_.ids.vm.at(guest.at("uuid"));
              if (const std::string error = guest.at("error"); error.empty()) {
                follow_up(vm, guest, one_done);
              } else {
                refused("POST " + path + " failed for " + vm + ": " + error);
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
    return read_bucket(event, {{"start", true}, {"confirm_lost", event.confirm_lost}}, client_.any_host(via), ended);
  const Json body{
      {"confirm_lost", event.confirm_lost}, {"accept_damage", event.accept_damage}, {"no_undo", event.no_undo}};
  recover("/v1/failovers", event, body, via, ended,
          [this, &event](const std::string& vm, const Json& guest, const Done& one_done) {
            if (event.confirm_lost) stage_.experiment.lost_hosts().insert(guest.at("from").get<std::string>());
            const std::string to = guest.at("to");
            const bool replaces = guest.at("from") == to;  // the VM was on that host before the request
            client_.when(
                [this, vm, to, replaces] {
                  return (replaces ? stage_.experiment.host_of(vm) : stage_.experiment.replication().last_host(vm)) ==
                         to;
                },
                one_done);
          });
}

void ReplicationEvents::play(const DrillEvent& event, const std::string& via, const Done& done) {
  Json body = Json::object();
  if (!event.check.empty()) body["check"] = event.check;
  if (event.timeout) body["timeout_s"] = to_seconds(*event.timeout);
  if (!event.from.empty()) {
    body["action"] = "drill";
    return read_bucket(event, std::move(body), client_.any_host(via), done);
  }
  recover("/v1/drills", event, body, via, done, [this](const std::string& vm, const Json& guest, const Done& one_done) {
    const auto ended = [this, vm, id = guest.at("drill").at("id").get<std::uint64_t>()](const Json& status) {
      std::string problem = "it was interrupted";
      for (const Json& drill : status.at("drills")) {
        if (drill.at("id") != id) continue;
        if (drill.at("state") != "failed") return drill.at("state") == "passed";
        problem = drill.at("detail").get<std::string>();
      }
      refused("the drill of " + vm + " failed: " + problem);
      return true;
    };
    wait_for(path_of(vm), Client::host(guest.at("to")), ended, one_done);
  });
}

}  // namespace dwcp::scenarios
